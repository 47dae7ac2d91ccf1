using Microsoft.Extensions.Logging;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Re-replicates under-replicated sealed segments, and moves them off draining and removed nodes. Active only on the Raft leader. Data is
/// copied before the metadata changes, so a new replica is always complete.
/// </summary>
internal sealed class ReplicaRepair(
    IClusterView view, IMetadataProposer proposer, ISegmentPeers peers, Func<bool> leads, TimeProvider time, ILoggerFactory loggers)
    : IDisposable
{
    /// <summary>Maximum concurrent re-replications in the cluster.</summary>
    private const int RepairsAtOnceMax = 16;

    /// <summary>Maximum replica reassignments that one scan of the cluster's segments schedules.</summary>
    private const int MovesPerLookMax = 1_024;

    /// <summary>How long a node may be down before its replicas are replaced. Longer than a restart.</summary>
    public static readonly TimeSpan AwayMax = TimeSpan.FromMinutes(10);

    private readonly RepairLog _log = new(
        loggers.CreateLogger<ReplicaRepair>(),
        view.Meters,
        "walrus.repair.moves",
        "Attempts to change the replicas of sealed segments, by outcome.");
    private readonly FailureDetector _silence = new(view, time);
    private readonly Queue<ReplicaMove> _waiting = new();
    private readonly TriggeredLoop _loop = new(GapFiller.RepairInterval, time);
    private long? _looked;
    private bool _hasBegun;

    /// <summary>The progress counters for reassignments.</summary>
    public RepairProgress Progress { get; init; } = new();

    /// <summary>Runs until cancelled, then waits for all reassignments to stop. Unexpected exceptions are logged and rethrown.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using SegmentJobs runs = new(RepairsAtOnceMax, GapFiller.RepairRest, time) { Ended = _loop.Trigger, Failed = _log.Failed };
        await runs.RunAsync(_loop, _ => LookAsync(runs), defect => _log.Died("Repairing replicas", defect), cancellationToken);
    }

    /// <summary>Releases the metrics. Call only after <see cref="RunAsync"/> has completed.</summary>
    public void Dispose() => _log.Dispose();

    private async ValueTask LookAsync(SegmentJobs runs)
    {
        // Collect finished jobs before reading the metadata, so that they are not planned again.
        await runs.SweepAsync();
        ClusterMetadata state = view.State;
        _silence.Look(state);
        if (!leads())
        {
            _waiting.Clear();
            Progress.Planned(0);
            await runs.StopAsync();
            return;
        }

        while (runs.HasRoom && Next(state, runs) is { } move)
        {
            _hasBegun |= runs.TryBegin(
                move.Segment,
                stop => Progress.CountAsync(() => new ReassignmentOperation(view, proposer, peers, _log, time).RunAsync(move, stop)));
        }

        Progress.Planned(_waiting.Count);
    }

    /// <summary>
    /// Returns the next planned replica reassignment, or null. When the plan is used up, a new plan is made immediately if the previous
    /// plan made progress. Otherwise a new plan is made once per repair interval.
    /// </summary>
    private ReplicaMove? Next(ClusterMetadata state, SegmentJobs runs)
    {
        if (_waiting.Count == 0
            && runs.Count == 0
            && (_hasBegun || _looked is not { } last || time.GetElapsedTime(last) >= GapFiller.RepairInterval))
        {
            _looked = time.GetTimestamp();
            _hasBegun = false;
            foreach (ReplicaMove move in RepairPolicy.Decide(
                state, _silence.Of, AwayMax, MovesPerLookMax, view.IsFull, view.Health))
            {
                _waiting.Enqueue(move);
            }
        }

        return _waiting.TryDequeue(out ReplicaMove? next) ? next : null;
    }
}
