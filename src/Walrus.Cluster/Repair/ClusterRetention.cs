using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Walrus.Cluster;

/// <summary>
/// Gives up entries by age and bytes, as the topics' settings say, also those of open segments. Every node has one; it acts while its node leads Raft. Internal
/// topics are left alone: their owners know what is still needed.
/// </summary>
/// <param name="view">What the node knows of the cluster.</param>
/// <param name="proposer">Where it proposes.</param>
/// <param name="peers">Asks replicas for the size and age of their copies.</param>
/// <param name="leads">Whether this node leads Raft now: quick, any thread.</param>
/// <param name="time">The clock.</param>
/// <param name="loggers">Where logs go.</param>
internal sealed class ClusterRetention(IClusterView view, IMetadataProposer proposer, ISegmentPeers peers, Func<bool> leads, TimeProvider time, ILoggerFactory loggers) : IDisposable
{
    private readonly RetentionLook _look = new(view, peers, time);
    private readonly RepairLog _log = new(loggers.CreateLogger<ClusterRetention>(), view.Own.Node, "walrus.retention.segments", "Partitions that retention tried to trim.");

    /// <summary>How often it looks.</summary>
    internal TimeSpan Interval { get; init; } = Limits.ClusterRetentionInterval;

    /// <summary>Runs until the token is cancelled; once.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    /// <exception cref="Exception">A defect; logged.</exception>
    public Task RunAsync(CancellationToken cancellationToken) => new TriggeredLoop(Interval, time)
        .RunAsync(LookAsync, Limits.FailoverLookPause, cancellationToken)
        .ReportingDefectsAsync(defect => _log.Died("Retention", defect), cancellationToken);

    /// <summary>Releases its instruments. After <see cref="RunAsync"/> has ended.</summary>
    public void Dispose() => _log.Dispose();

    private async ValueTask LookAsync(CancellationToken cancellationToken)
    {
        if (!leads())
        {
            _look.Forget();
            return;
        }

        ClusterMetadata state = view.State;
        ConcurrentBag<PartitionStart> starts = [];
        ParallelOptions options = new() { MaxDegreeOfParallelism = Limits.SegmentSizeQuestionsMax, CancellationToken = cancellationToken, TaskScheduler = TaskScheduler.Current };
        await Parallel.ForEachAsync(
            state.Partitions().Where(item => !item.Topic.IsInternal && state.SettingsOf(item.Topic).Retention != RetentionBounds.Keep),
            options,
            async (item, stop) =>
            {
                Offset start = await _look.StartOfAsync(item.Id, item.Partition, state.SettingsOf(item.Topic).Retention, stop);
                if (start > item.Partition.Start)
                {
                    starts.Add(new PartitionStart(item.Id, start));
                }
            });
        foreach (PartitionStart[] some in starts.OrderBy(static start => start.Partition).Chunk(Limits.StartsAtOnceMax))
        {
            if (leads())
            {
                await GiveUpAsync(state, some, cancellationToken);
            }
        }
    }

    /// <summary>One command for many partitions. At the first level only whole segments go, partition by partition.</summary>
    private async ValueTask GiveUpAsync(ClusterMetadata state, PartitionStart[] starts, CancellationToken cancellationToken)
    {
        AdvanceStarts all = new([.. starts]);
        if (CommandLevels.LevelOf(all) <= state.Level)
        {
            _log.Trimmed(starts, await proposer.ProposeAsync(all, cancellationToken));
            return;
        }

        foreach (PartitionStart start in starts)
        {
            if (state.FindPartition(start.Partition)?.Segments.LastOrDefault(segment => segment.SealedEnd <= start.Start) is { } through)
            {
                _log.Trimmed([start], await proposer.ProposeAsync(new TrimSegments(start.Partition, through.Number), cancellationToken));
            }
        }
    }
}
