using System.Buffers;
using System.Collections.Immutable;

namespace Walrus.Cluster.Metadata;

/// <summary>
/// The metadata state machine of one node. Commands are applied sequentially, and any thread may read <see cref="State"/> without a lock.
/// <paramref name="listener"/> runs on the applying thread and must not block or throw.
/// </summary>
public sealed class MetadataMachine(IMetadataListener? listener = null)
{
    private ClusterMetadata _state = ClusterMetadata.Empty;

    /// <summary>An immutable snapshot of the latest metadata.</summary>
    public ClusterMetadata State => Volatile.Read(ref _state);

    /// <summary>Applies the command at a Raft log index. Invalid commands are rejected deterministically.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The index was already applied.</exception>
    /// <exception cref="MetadataLevelException">The command activates an unsupported format level. The state is unchanged.</exception>
    public MetadataResult Apply(long index, ReadOnlySpan<byte> command)
    {
        ClusterMetadata before = _state;
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(index, before.Version.Value);
        MetadataError unreadable = CommandCodec.Decode(command, out MetadataCommand? decoded);
        if (decoded is not null && CommandLevels.Brings(decoded) > FormatLevel.Newest)
        {
            throw new MetadataLevelException(CommandLevels.Brings(decoded));
        }

        MetadataTransition transition = decoded is null
            ? MetadataTransition.Rejected(before, unreadable)
            : MetadataRules.Apply(before, decoded);
        ClusterMetadata after = transition.State with { Version = new MetadataVersion(index) };
        Volatile.Write(ref _state, after);
        listener?.Applied(before, after, transition.Events);
        return transition.Result;
    }

    /// <summary>Serializes the current state.</summary>
    public void TakeSnapshot(IBufferWriter<byte> into) => SnapshotCodec.Write(_state, into);

    /// <summary>Replaces the state with a snapshot taken at <paramref name="index"/>. On failure, the state is unchanged.</summary>
    /// <exception cref="MetadataLevelException">The snapshot has an unsupported format level.</exception>
    /// <exception cref="MetadataSnapshotException">The snapshot is malformed or inconsistent.</exception>
    public void Restore(long index, ReadOnlySpan<byte> snapshot)
    {
        if (SnapshotCodec.LevelOf(snapshot) is var level && level > FormatLevel.Newest)
        {
            throw new MetadataLevelException(level);
        }

        ClusterMetadata? state = SnapshotCodec.Read(snapshot);
        if (state is null || state.Version.Value > index)
        {
            throw new MetadataSnapshotException(
                $"The snapshot of the metadata at log index {index}, {snapshot.Length} bytes, is malformed or inconsistent.");
        }

        // The snapshot's metadata version may be below its Raft index, because not every Raft entry is a metadata command.
        Volatile.Write(ref _state, state);
        listener?.Restored(state);
    }
}

/// <summary>Observes metadata changes. Used for tracing, routing, leases and waiting for a metadata version.</summary>
public interface IMetadataListener
{
    /// <summary>
    /// Called after a command was applied. <paramref name="events"/> is empty if the command changed nothing but the metadata version.
    /// </summary>
    void Applied(ClusterMetadata before, ClusterMetadata after, ImmutableArray<MetadataEvent> events);

    /// <summary>Called after a snapshot replaced the state. No events are emitted for the skipped changes.</summary>
    void Restored(ClusterMetadata state);
}

/// <summary>The cluster's format level is newer than this build supports, so the node stops applying metadata.</summary>
public sealed class MetadataLevelException(FormatLevel level) : Exception(
    $"The cluster is at format level {level}, but this build supports at most level {FormatLevel.Newest}. "
        + $"Start the node with the build that the other nodes run.");

/// <summary>A metadata snapshot is unreadable. The node must stop applying metadata instead of treating it as empty.</summary>
public sealed class MetadataSnapshotException(string message) : Exception(message);
