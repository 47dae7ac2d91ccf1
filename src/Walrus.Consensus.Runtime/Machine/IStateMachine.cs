using System.Buffers;

namespace Walrus.Consensus.Runtime;

/// <summary>
/// The replicated state machine. It must be deterministic for any command bytes. Calls are never concurrent, and any exception stops the
/// host.
/// </summary>
public interface IStateMachine
{
    /// <summary>
    /// Applies a committed command and returns the result for its proposer. Commands arrive once and in order; after a restart, those after
    /// the latest snapshot are replayed.
    /// </summary>
    /// <param name="position">The log position. Increasing, possibly with gaps.</param>
    /// <param name="command">The payload. Remains valid after the call.</param>
    object? Apply(LogPosition position, ReadOnlyMemory<byte> command);

    /// <summary>
    /// Serializes the whole state, up to <see cref="MessageRules.SnapshotBytesMax"/> bytes. Equal states should produce equal bytes. No
    /// command is applied during the call.
    /// </summary>
    void TakeSnapshot(IBufferWriter<byte> into);

    /// <summary>
    /// Replaces the whole state with <paramref name="snapshot"/>, which includes all commands up to <paramref name="position"/>. The
    /// snapshot's checksum has been verified. Its bytes are valid only during the call.
    /// </summary>
    void Restore(LogPosition position, ReadOnlyMemory<byte> snapshot);
}

/// <summary>
/// The state machine threw, so its state is undefined and the host stops. <see cref="Exception.InnerException"/> is the cause.
/// </summary>
public sealed class MachineFailedException(string during, Exception cause)
    : Exception(
        $"The state machine failed during {during}: {cause?.Message} This node has left the metadata group; "
            + $"fix the cause and restart the node.",
        cause);
