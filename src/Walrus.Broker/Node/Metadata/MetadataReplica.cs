using System.Buffers;
using Walrus.Cluster.Metadata;
using Walrus.Consensus;
using Walrus.Consensus.Runtime;

namespace Walrus.Broker.Node.Metadata;

/// <summary>Adapts the metadata state machine to Raft. Applying a command returns a <see cref="MetadataResult"/>.</summary>
internal sealed class MetadataReplica(MetadataMachine machine) : IStateMachine
{
    /// <inheritdoc/>
    public object? Apply(LogPosition position, ReadOnlyMemory<byte> command) => machine.Apply(position.Index.Value, command.Span);

    /// <inheritdoc/>
    public void TakeSnapshot(IBufferWriter<byte> into) => machine.TakeSnapshot(into);

    /// <inheritdoc/>
    public void Restore(LogPosition position, ReadOnlyMemory<byte> snapshot) => machine.Restore(position.Index.Value, snapshot.Span);
}
