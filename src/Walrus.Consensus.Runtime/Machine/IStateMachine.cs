using System.Buffers;

namespace Walrus.Consensus.Runtime;

/// <summary>
/// What is replicated: the same commands in the same order give the same state and the same answers on every node, whatever the commands hold.
/// Called by one host, one call at a time, never concurrently. An exception out of any member stops the host.
/// </summary>
public interface IStateMachine
{
    /// <summary>
    /// Applies a committed command, and returns what its proposer on this node gets. Commands come in order, each once in the life of this object; after a
    /// restart those behind the newest snapshot come again.
    /// </summary>
    /// <param name="position">Its place in the log; rises from command to command, not always by one.</param>
    /// <param name="command">What was proposed. Stays valid and unchanged.</param>
    object? Apply(LogPosition position, ReadOnlyMemory<byte> command);

    /// <summary>
    /// Writes the whole state, at most <see cref="Limits.SnapshotBytesMax"/> bytes. Equal states should give equal bytes. Runs between two
    /// commands, which wait meanwhile.
    /// </summary>
    void TakeSnapshot(IBufferWriter<byte> into);

    /// <summary>
    /// Replaces the state by that of <paramref name="snapshot"/>, taken when <paramref name="position"/> had been applied. The bytes have passed their
    /// checksum and are valid during the call only.
    /// </summary>
    void Restore(LogPosition position, ReadOnlyMemory<byte> snapshot);
}

/// <summary>
/// The state machine threw, so this node can no longer tell what its state is: the host stops. <see cref="Exception.InnerException"/> is the cause.
/// </summary>
public sealed class MachineFailedException(string during, Exception cause)
    : Exception($"The state machine failed during {during}: {cause?.Message} This node has left the metadata group; fix the cause and restart the node.", cause);
