using System.Buffers;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Storage;

namespace Walrus.Simulation.Cluster;

/// <summary>An injected bug in work queues. It counts as found only by a violation of <paramref name="rule"/>.</summary>
internal abstract class QueueMistake(string rule) : Mistake
{
    public override int FirstSeed => CombinedPlan.FirstSeed;

    public override bool CanShowIn(ClusterPlan plan) => plan is { Features: { Queues: true, KeyOrder: false }, HasGroups: false };

    public override bool IsFoundBy(Exception? failure) => failure is ClusterViolationException violation && violation.Rule == rule;
}

/// <summary>The brokers use a much shorter lock duration than the consumers expect.</summary>
internal sealed class ExpiresLocksEarly() : QueueMistake(QueueOracle.OneHolder);

internal sealed class StoresNoAccepts() : QueueMistake(QueueOracle.FinishedStaysFinished)
{
    public override IPartitionAppender CursorAppender(IPartitionAppender right, NodeSetting node) =>
        new GroupRecordsInFront(right, static record => record is QueueAcknowledged some ? some with { Parts = [] } : record);
}

internal sealed class StoresNoDeliveryCounts() : QueueMistake(QueueOracle.CountsNeverDecrease)
{
    public override IPartitionAppender CursorAppender(IPartitionAppender right, NodeSetting node) => new GroupRecordsInFront(
        right,
        static record => record is QueueFailed some
            ? some with { Failures = some.Failures.RemoveAll(static failure => failure.Kind == FailureKind.Retry) }
            : record);
}

internal sealed class LosesDeadLetters() : QueueMistake(QueueOracle.AcceptedOrArchived)
{
    public override IPartitionAppender Appender(IPartitionAppender right, NodeSetting node) => new Front(right);

    private sealed class Front(IPartitionAppender right) : AppenderInFront(right)
    {
        public override ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in BatchAppend append) =>
            append.Batch.Bytes.Span.IndexOf("__dlq."u8) >= 0
                ? new(new AppendOutcome(AppendStatus.Acknowledged))
                : Right.AppendAsync(partition, append);
    }
}

internal sealed class LosesRepublishedRecords() : QueueMistake(LetterOperator.RetriedOrDiscarded)
{
    public override IPartitionAppender Appender(IPartitionAppender right, NodeSetting node) => new Front(right);

    private sealed class Front(IPartitionAppender right) : AppenderInFront(right)
    {
        public override ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in BatchAppend append) =>
            append.Batch.Bytes.Span.IndexOf("walrus-only-group"u8) >= 0 && append.Batch.Bytes.Span.IndexOf("__dlq."u8) < 0
                ? new(new AppendOutcome(AppendStatus.Acknowledged))
                : Right.AppendAsync(partition, append);
    }
}

/// <summary>A retry's batch has no producer, and the response to its first append is lost.</summary>
internal sealed class RepublishesWithoutAStamp() : QueueMistake(LetterOperator.RetriedOnce)
{
    public override IPartitionAppender Appender(IPartitionAppender right, NodeSetting node) => new Front(right);

    private sealed class Front(IPartitionAppender right) : AppenderInFront(right)
    {
        private bool _hasLost;

        public override ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in BatchAppend append)
        {
            if (_hasLost || append.Batch.Bytes.Span.IndexOf("walrus-visible-only-to"u8) < 0)
            {
                return Right.AppendAsync(partition, append);
            }

            _hasLost = true;
            using BatchFilter filter = new();
            ArrayBufferWriter<byte> unstamped = new();
            filter.Filter(append.Batch.Bytes.Span, static (in _) => true, unstamped);
            ReadyBatch.TryTrust(unstamped.WrittenMemory, out ReadyBatch batch).ShouldBeTrue();
            _ = Right.AppendAsync(partition, append with { Batch = batch }).AsTask();
            return new(new AppendOutcome(AppendStatus.Unknown));
        }
    }
}

/// <summary>The topic's metadata does not say that it has gained partitions.</summary>
internal sealed class IgnoresAddedPartitions() : QueueMistake(KeyOrderOracle.PredecessorsFinishFirst)
{
    public override bool CanShowIn(ClusterPlan plan) => !plan.HasGroups && QueueWorkload.MovesKeys(plan);
}

internal sealed class StoresNoClosedLetters() : QueueMistake(LetterOperator.ClosedStaysClosed)
{
    public override IPartitionAppender CursorAppender(IPartitionAppender right, NodeSetting node) => new GroupRecordsInFront(
        right,
        static record => record is QueueAcknowledged some && LetterGroups.Contains(some.Key.Name) ? some with { Parts = [] } : record);
}

internal sealed class StoresNoBackoff() : QueueMistake(BackoffConsumer.BackoffSurvivesMoves)
{
    public override IPartitionAppender CursorAppender(IPartitionAppender right, NodeSetting node) => new GroupRecordsInFront(
        right,
        static record => record is QueueFailed some
            ? some with { Failures = [.. some.Failures.Select(static failure => failure with { Backoff = default })] }
            : record);
}

internal sealed class DeliversAbortedRecords() : QueueMistake(QueueOracle.OnlyCommittedDelivered)
{
    public override bool CanShowIn(ClusterPlan plan) => base.CanShowIn(plan) && plan.Workloads.HasFlag(Workloads.Transactions);

    public override IPartitionReader CursorReader(IPartitionReader right, NodeSetting node) => new Front(right, node);

    private sealed class Front(IPartitionReader right, NodeSetting node) : ReaderInFront(right)
    {
        public override ValueTask<PartitionRead> LendAsync(
            PartitionId partition, Offset from, int bytesMax, CancellationToken cancellationToken) =>
            node.World.Up[(int)node.Life.Node.Value].Data.Reader.LendAsync(partition, from, bytesMax, cancellationToken);
    }
}

/// <summary>The coordinator's log ends with a record that it does not know, so it reloads its state at a rollover.</summary>
internal sealed class DropsLocksAtRollover() : QueueMistake(QueueOracle.RolloverKeepsLocks)
{
    public override IPartitionAppender CursorAppender(IPartitionAppender right, NodeSetting node) => new Front(right);

    private sealed class Front(IPartitionAppender right) : AppenderInFront(right)
    {
        public override ValueTask<AppendOutcome> AppendAsync(PartitionId partition, in ReadOnlySequence<byte> value)
        {
            ValueTask<AppendOutcome> first = Right.AppendAsync(partition, value);
            if (CursorRecordCodec.Decode(value.ToArray()) is QueueAcknowledged)
            {
                _ = Right.AppendAsync(partition, value).AsTask();
            }

            return first;
        }
    }
}
