using System.Buffers;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Simulation.Cluster;

/// <summary>GET responds before the cursor's new position is acknowledged.</summary>
internal sealed class AnswersBeforeTheMove : Mistake
{
    public override IPartitionAppender CursorAppender(IPartitionAppender right, NodeSetting node) => new Front(right);

    private sealed class Front(IPartitionAppender right) : AppenderInFront(right)
    {
        public override ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in ReadOnlySequence<byte> value)
        {
            ValueTask<AppendOutcome> moving = Right.AppendAsync(partition, value);
            return moving.IsCompleted ? moving : LetAsync(moving.AsTask());
        }

        private static ValueTask<AppendOutcome> LetAsync(Task<AppendOutcome> moving)
        {
            _ = moving;
            return ValueTask.FromResult(new AppendOutcome(AppendStatus.Acknowledged));
        }
    }
}

/// <summary>Every fourth update of a cursor's position is not stored.</summary>
internal sealed class KeepsMovesInMemory : Mistake
{
    public override IPartitionAppender CursorAppender(IPartitionAppender right, NodeSetting node) => new Front(right);

    private sealed class Front(IPartitionAppender right) : AppenderInFront(right)
    {
        private int _moves;

        public override ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in ReadOnlySequence<byte> value) =>
            ++_moves % 4 != 0 ? Right.AppendAsync(partition, value) : ValueTask.FromResult(new AppendOutcome(AppendStatus.Acknowledged));
    }
}

/// <summary>A cursor sometimes skips a record without delivering it.</summary>
internal sealed class LeavesEntriesOut : Mistake
{
    public override IPartitionReader CursorReader(IPartitionReader right, NodeSetting node) => new Front(right);

    private sealed class Front(IPartitionReader right) : ReaderInFront(right)
    {
        public override async ValueTask<PartitionRead> ReadAsync(
            PartitionId partition, Offset from, int bytesMax, CancellationToken cancellationToken)
        {
            PartitionRead read = await base.ReadAsync(partition, from, bytesMax, cancellationToken);
            return read is { Status: PartitionReadStatus.Entries, Entries.Count: > 2 }
                ? read with { Entries = [.. read.Entries.Skip(1)] }
                : read;
        }
    }
}

/// <summary>A cursor's new owner does not load its predecessor's last positions.</summary>
internal sealed class LoadsTooFewMoves : Mistake
{
    public override IPartitionReader CursorReader(IPartitionReader right, NodeSetting node) => new Front(right);

    private sealed class Front(IPartitionReader right) : ReaderInFront(right)
    {
        public override async ValueTask<PartitionRead> ReadSegmentAsync(
            SegmentId segment, Offset from, int bytesMax, CancellationToken cancellationToken)
        {
            PartitionRead read = await base.ReadSegmentAsync(segment, from, bytesMax, cancellationToken);
            return read is { Status: PartitionReadStatus.Entries, Entries.Count: > 1 } ? read with { Entries = Blank(read.Entries) } : read;
        }

        /// <summary>Replaces the last record's value with the previous one, which hides the last position.</summary>
        private static Entry[] Blank(IReadOnlyList<Entry> entries) =>
            [.. entries.Take(entries.Count - 1), entries[^1] with { Value = entries[^2].Value }];
    }
}
