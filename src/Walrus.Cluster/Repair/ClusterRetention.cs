using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Walrus.Cluster;

/// <summary>
/// Gives up entries by age and bytes, as the topics' settings say, also those of open segments. Every node has one; it acts while its node leads Raft. Internal topics are
/// left alone: their owners know what is still needed.
/// </summary>
public sealed class ClusterRetention : IDisposable
{
    private readonly IClusterView _view;
    private readonly IMetadataProposer _proposer;
    private readonly RetentionLook _look;
    private readonly Func<bool> _leads;
    private readonly TimeProvider _time;
    private readonly RepairCounter _counter;
    private readonly RepairLog _log;

    /// <summary>A retention that does nothing before <see cref="RunAsync"/>.</summary>
    /// <param name="view">What the node knows of the cluster.</param>
    /// <param name="proposer">Where it proposes.</param>
    /// <param name="peers">Asks replicas for the size and age of their copies.</param>
    /// <param name="leads">Whether this node leads Raft now: quick, any thread.</param>
    /// <param name="time">The clock.</param>
    /// <param name="loggers">Where logs go.</param>
    public ClusterRetention(
        IClusterView view, IMetadataProposer proposer, SegmentPeers peers, Func<bool> leads, TimeProvider time, ILoggerFactory loggers)
        : this(view, proposer, (ISegmentPeers)peers, leads, time, loggers)
    {
    }

    internal ClusterRetention(
        IClusterView view, IMetadataProposer proposer, ISegmentPeers peers, Func<bool> leads, TimeProvider time, ILoggerFactory loggers)
    {
        ArgumentNullException.ThrowIfNull(view);
        _view = view;
        _proposer = proposer;
        _look = new RetentionLook(view, peers, time);
        _leads = leads;
        _time = time;
        _counter = new RepairCounter(view.Own.Node, "walrus.retention.segments", "Partitions that retention tried to trim.");
        _log = new RepairLog(loggers.CreateLogger<ClusterRetention>(), _counter);
    }

    /// <summary>How often it looks.</summary>
    internal TimeSpan Interval { get; init; } = Limits.ClusterRetentionInterval;

    /// <summary>Runs until the token is cancelled; once.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    /// <exception cref="Exception">A defect; logged.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await new TriggeredLoop(Interval, _time).RunAsync(LookAsync, Limits.FailoverLookPause, cancellationToken);
        }
        catch (Exception defect) when (defect is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
        {
            _log.Died("Retention", defect);
            throw;
        }
    }

    /// <summary>Releases its instruments. After <see cref="RunAsync"/> has ended.</summary>
    public void Dispose() => _counter.Dispose();

    private async ValueTask LookAsync(CancellationToken cancellationToken)
    {
        if (!_leads())
        {
            _look.Forget();
            return;
        }

        ClusterMetadata state = _view.State;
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
            if (_leads())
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
            _log.Trimmed(starts, await _proposer.ProposeAsync(all, cancellationToken));
            return;
        }

        foreach (PartitionStart start in starts)
        {
            if (state.FindPartition(start.Partition)?.Segments.LastOrDefault(segment => segment.SealedEnd <= start.Start) is { } through)
            {
                _log.Trimmed([start], await _proposer.ProposeAsync(new TrimSegments(start.Partition, through.Number), cancellationToken));
            }
        }
    }
}
