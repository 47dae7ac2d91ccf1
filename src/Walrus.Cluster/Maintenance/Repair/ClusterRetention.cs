using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Enforces time and size retention, including in open segments. Active only on the Raft leader. Skips internal topics, which their
/// coordinators trim.
/// </summary>
internal sealed class ClusterRetention(
    IClusterView view, IMetadataProposer proposer, ISegmentPeers peers, Func<bool> leads, TimeProvider time, ILoggerFactory loggers)
    : IDisposable
{
    /// <summary>Maximum requests for segment size and age in flight.</summary>
    private const int SegmentSizeQuestionsMax = 64;

    /// <summary>Interval between retention checks on the Raft leader.</summary>
    public static readonly TimeSpan RetentionInterval = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan SkewWarningInterval = TimeSpan.FromMinutes(10);

    private readonly RetentionScan _look = new(view, peers, time);
    private readonly RepairLog _log = new(
        loggers.CreateLogger<ClusterRetention>(), view.Meters, "walrus.retention.segments", "Partitions that retention tried to trim.");

    private TimeSpan _nextSkewWarning = TimeSpan.MinValue;

    /// <summary>Waits until this node has applied all committed metadata changes. Returns false if that fails.</summary>
    internal required Func<CancellationToken, ValueTask<bool>> CatchUp { get; init; }

    /// <summary>The time between retention scans.</summary>
    internal TimeSpan Interval { get; init; } = RetentionInterval;

    /// <summary>The clock by which segments that exist only in the object store expire. If null, they never expire by age.</summary>
    internal ClusterClock? Clock { get; init; }

    /// <summary>Runs until cancelled. Unexpected exceptions are logged and rethrown.</summary>
    public Task RunAsync(CancellationToken cancellationToken) => new TriggeredLoop(Interval, time)
        .RunAsync(LookAsync, TriggeredLoop.FailoverLookPause, cancellationToken)
        .ReportingDefectsAsync(defect => _log.Died("Retention", defect), cancellationToken);

    /// <summary>Returns the log start offsets that <paramref name="bounds"/> would leave, or null if a replica did not respond.</summary>
    public async Task<Offset[]?> PreviewAsync(TopicMetadata topic, RetentionBounds bounds, CancellationToken cancellationToken)
    {
        RetentionScan scan = new(view, peers, time) { ClusterTime = await ReadClockAsync(view.State, cancellationToken) };
        Offset[] starts = new Offset[topic.Partitions.Length];
        for (int number = 0; number < starts.Length && !scan.HasMissedReplicas; number++)
        {
            starts[number] = await scan.StartOfAsync(topic.PartitionId(number), topic.Partitions[number], bounds, cancellationToken);
        }

        return scan.HasMissedReplicas ? null : starts;
    }

    /// <summary>Releases the metrics. Call only after <see cref="RunAsync"/> has completed.</summary>
    public void Dispose() => _log.Dispose();

    private async ValueTask LookAsync(CancellationToken cancellationToken)
    {
        if (!leads())
        {
            _look.Forget();
            return;
        }

        ClusterMetadata state = view.State;
        _look.ClusterTime = await ReadClockAsync(state, cancellationToken);
        ConcurrentBag<PartitionStart> starts = [];
        ParallelOptions options = new()
        {
            MaxDegreeOfParallelism = SegmentSizeQuestionsMax,
            CancellationToken = cancellationToken,
            TaskScheduler = TaskScheduler.Current,
        };
        await Parallel.ForEachAsync(
            state.Partitions().Where(item => RetentionOf(state, item.Topic) != RetentionBounds.Keep),
            options,
            async (item, stop) =>
            {
                Offset start = await _look.StartOfAsync(item.Id, item.Partition, RetentionOf(state, item.Topic), stop);
                if (start > item.Partition.Start)
                {
                    starts.Add(new PartitionStart(item.Id, start));
                }
            });
        await ReportFutureArrivalsAsync(cancellationToken);
        foreach (PartitionStart[] some in starts.OrderBy(static start => start.Partition).Chunk(StartTransition.StartsAtOnceMax))
        {
            // A new Raft leader may still be replaying its log, so the scan can have used a retention that was replaced long ago.
            if (!leads() || !await CatchUp(cancellationToken))
            {
                _look.Forget();
                return;
            }

            ClusterMetadata current = view.State;
            PartitionStart[] confirmed = [.. some.Where(start => RetentionOf(current, start) == RetentionOf(state, start))];
            if (confirmed.Length > 0)
            {
                _log.Trimmed(confirmed, await proposer.ProposeAsync(new AdvanceStarts([.. confirmed]), cancellationToken));
            }
        }
    }

    /// <summary>Confirms the time first: the cluster time is too early if one node is down and another's clock is behind.</summary>
    private async ValueTask ReportFutureArrivalsAsync(CancellationToken cancellationToken)
    {
        if (!_look.FutureArrivals.IsEmpty && await Clock!.ReadConfirmedAsync(cancellationToken) is { } now)
        {
            foreach ((SegmentId segment, EntryTimestamp arrival) in _look.FutureArrivals.Where(future => future.Arrival > now))
            {
                _log.FutureArrival(segment, (arrival.UnixMilliseconds - now.UnixMilliseconds) / TimeSpan.MillisecondsPerHour);
            }
        }

        _look.FutureArrivals.Clear();
    }

    private async ValueTask<EntryTimestamp?> ReadClockAsync(ClusterMetadata state, CancellationToken cancellationToken)
    {
        if (Clock is null || state.TierId == Guid.Empty)
        {
            return null;
        }

        (EntryTimestamp? now, ClockSkew? skew) = await Clock.CompareAsync(cancellationToken);
        if (skew is { } found && time.GetElapsedTime(0) >= _nextSkewWarning)
        {
            _nextSkewWarning = time.GetElapsedTime(0) + SkewWarningInterval;
            _log.ClocksDiffer(found.Behind, found.Ahead, (long)found.Difference.TotalHours);
        }

        return now;
    }

    private static RetentionBounds? RetentionOf(ClusterMetadata state, PartitionStart start) =>
        state.FindTopic(start.Partition.Topic) is { } topic ? RetentionOf(state, topic) : null;

    private static RetentionBounds RetentionOf(ClusterMetadata state, TopicMetadata topic) =>
        topic.IsInternal || topic.Configuration.Extra.Mirror is { FollowsStart: true }
            ? RetentionBounds.Keep
            : state.SettingsOf(topic).Retention;
}
