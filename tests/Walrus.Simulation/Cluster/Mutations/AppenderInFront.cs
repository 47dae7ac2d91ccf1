using System.Buffers;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>Wraps a node's appender, and forwards every call that an injected bug does not override.</summary>
internal class AppenderInFront(IPartitionAppender right) : IPartitionAppender
{
    protected IPartitionAppender Right => right;

    public virtual ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in ReadOnlySequence<byte> value) =>
        right.AppendAsync(partition, value);

    public virtual ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in SequencedEntries entries) =>
        right.AppendAsync(partition, entries);

    public virtual ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in BatchAppend append) =>
        right.AppendAsync(partition, append);
}
