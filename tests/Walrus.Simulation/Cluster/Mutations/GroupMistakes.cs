using System.Buffers;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;

namespace Walrus.Simulation.Cluster;

/// <summary>Changes the state records that a group's owner writes. A null result is acknowledged without being written.</summary>
internal sealed class GroupRecordsInFront(IPartitionAppender right, Func<CursorRecord, CursorRecord?> change) : AppenderInFront(right)
{
    public override ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in ReadOnlySequence<byte> value)
    {
        CursorRecord record = CursorRecordCodec.Decode(value.ToArray())!;
        return change(record) is { } changed
            ? base.AppendAsync(
                partition, ReferenceEquals(changed, record) ? value : new ReadOnlySequence<byte>(CursorRecordCodec.Encode(changed)))
            : ValueTask.FromResult(new AppendOutcome(AppendStatus.Acknowledged));
    }
}

/// <summary>Consumer acknowledgements are not stored.</summary>
internal sealed class KeepsAcknowledgementsInMemory : Mistake
{
    public override IPartitionAppender CursorAppender(IPartitionAppender right, NodeSetting node) =>
        new GroupRecordsInFront(right, static record => record is QueueAcknowledged ? null : record);
}

/// <summary>The stored acknowledgement of a record also covers all earlier records.</summary>
internal sealed class AcknowledgesAllBefore : Mistake
{
    public override IPartitionAppender CursorAppender(IPartitionAppender right, NodeSetting node) =>
        new GroupRecordsInFront(right, static record =>
            record is QueueAcknowledged some
                ? some with { Parts = [.. some.Parts.Select(part => part with { Position = part.Ranges[^1].To, Ranges = [] })] }
                : record);
}

/// <summary>A snapshot omits the acknowledgements above a group's position.</summary>
internal sealed class ForgetsWhatIsDoneAhead : Mistake
{
    public override bool CanShowIn(ClusterPlan plan) => plan.HasGroups;

    public override IPartitionAppender CursorAppender(IPartitionAppender right, NodeSetting node) =>
        new GroupRecordsInFront(right, static record =>
            record is QueuesPiece piece
                ? piece with
                {
                    Items = [.. piece.Items.Select(item => item with { Part = item.Part is { } part ? part with { Ranges = [] } : null })],
                }
                : record);
}

/// <summary>A group's owner releases a read buffer while its records are still being delivered.</summary>
internal sealed class LetsGoOfValuesTooEarly : Mistake
{
    public override IPartitionReader CursorReader(IPartitionReader right, NodeSetting node) => new Front(right);

    private sealed class Front(IPartitionReader right) : ReaderInFront(right)
    {
        public override async ValueTask<PartitionRead> LendAsync(
            PartitionId partition, Offset from, int bytesMax, CancellationToken cancellationToken)
        {
            PartitionRead read = await base.LendAsync(partition, from, bytesMax, cancellationToken);
            read.Buffer?.Release();
            return read with { Buffer = null };
        }
    }
}
