using System.Buffers;
using System.Collections.Immutable;

namespace Walrus.Cluster;

/// <summary>
/// The metadata of one node, as far as its log is applied. Commands come one at a time, never concurrently; <see cref="State"/> may be read at any time from
/// any thread, without a lock.
/// </summary>
/// <param name="listener">Hears of every state in order, on the thread that applies; must not throw and must be quick.</param>
public sealed class MetadataMachine(IMetadataListener? listener = null)
{
    private ClusterMetadata _state = ClusterMetadata.Empty;

    /// <summary>The newest state. Never changes itself; read it again for a newer one.</summary>
    public ClusterMetadata State => Volatile.Read(ref _state);

    /// <summary>
    /// Applies the command at <paramref name="index"/> of the log, whatever its bytes are: what is no command is refused, the same on every node.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The index does not rise: the log gave a command twice.</exception>
    /// <exception cref="MetadataLevelException">
    /// The command brings a level that this build does not know: no answer would be right from here on. The state stays as it was.
    /// </exception>
    public MetadataResult Apply(long index, ReadOnlySpan<byte> command)
    {
        ClusterMetadata before = _state;
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(index, before.Version.Value);
        MetadataRefusal unreadable = CommandCodec.Decode(command, out MetadataCommand? decoded);
        if (decoded is not null && CommandLevels.Brings(decoded) > FormatLevel.Newest)
        {
            throw new MetadataLevelException(CommandLevels.Brings(decoded));
        }

        MetadataTransition transition = decoded is null ? MetadataTransition.Refused(before, unreadable) : MetadataRules.Apply(before, decoded);
        ClusterMetadata after = transition.State with { Version = new MetadataVersion(index) };
        Volatile.Write(ref _state, after);
        listener?.Applied(before, after, transition.Events);
        return transition.Result;
    }

    /// <summary>Writes the whole state.</summary>
    public void TakeSnapshot(IBufferWriter<byte> into) => SnapshotCodec.Write(_state, into);

    /// <summary>Replaces the state by that of a snapshot, taken when the log had been applied up to <paramref name="index"/>.</summary>
    /// <exception cref="MetadataLevelException">The snapshot is of a level that this build does not know. The state stays as it was.</exception>
    /// <exception cref="MetadataSnapshotException">
    /// The bytes are no snapshot that this version knows, or say what cannot be. The state stays as it was.
    /// </exception>
    public void Restore(long index, ReadOnlySpan<byte> snapshot)
    {
        if (SnapshotCodec.LevelOf(snapshot) is var level && level > FormatLevel.Newest)
        {
            throw new MetadataLevelException(level);
        }

        ClusterMetadata? state = SnapshotCodec.Read(snapshot);
        if (state is null || state.Version.Value > index)
        {
            throw new MetadataSnapshotException($"The snapshot of the metadata at log index {index}, {snapshot.Length} bytes, cannot be read or contradicts itself.");
        }

        // What the log held between the last command and the snapshot changed nothing here.
        Volatile.Write(ref _state, state);
        listener?.Restored(state);
    }
}

/// <summary>Observes changes of the metadata: for traces, routing, leases, and waits for a version.</summary>
public interface IMetadataListener
{
    /// <summary>A command was applied. <paramref name="events"/> are empty when it changed nothing but the version.</summary>
    void Applied(ClusterMetadata before, ClusterMetadata after, ImmutableArray<MetadataEvent> events);

    /// <summary>A snapshot replaced the state: anything may have changed, and what happened in between is not told.</summary>
    void Restored(ClusterMetadata state);
}

/// <summary>
/// The cluster was raised to a level that this build does not know, so it cannot tell any more what the cluster agrees on: the node stops taking part.
/// </summary>
public sealed class MetadataLevelException(FormatLevel level) : Exception(
    $"The cluster is at format level {level}, but this build supports at most level {FormatLevel.Newest}. Start the node with the build that the other nodes run.");

/// <summary>
/// A snapshot of the metadata cannot be restored. This must not be read as "the topics are gone": the node stops taking part until it gets another.
/// </summary>
public sealed class MetadataSnapshotException(string message) : Exception(message);
