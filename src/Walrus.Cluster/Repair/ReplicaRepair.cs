using Microsoft.Extensions.Logging;

namespace Walrus.Cluster;

/// <summary>
/// Gives sealed segments the replicas that they lack, and takes them from draining and removed nodes. Every node has one; it acts while its node leads Raft. A
/// node copies first, and only then the metadata names it, so that no set ever names a node without data.
/// </summary>
/// <param name="view">What the node knows of the cluster.</param>
/// <param name="proposer">Where it proposes.</param>
/// <param name="peers">Asks nodes to copy.</param>
/// <param name="leads">Whether this node leads Raft now: quick, any thread.</param>
/// <param name="time">The clock.</param>
/// <param name="loggers">Where logs go.</param>
internal sealed class ReplicaRepair(IClusterView view, IMetadataProposer proposer, ISegmentPeers peers, Func<bool> leads, TimeProvider time, ILoggerFactory loggers) : IDisposable
{
    private readonly RepairLog _log = new(loggers.CreateLogger<ReplicaRepair>(), view.Own.Node, "walrus.repair.moves", "Attempts to change the replicas of sealed segments, by outcome.");
    private readonly NodeSilence _silence = new(view, time);
    private readonly Queue<ReplicaMove> _waiting = new();
    private readonly TriggeredLoop _loop = new(Limits.RepairInterval, time);
    private long? _looked;
    private bool _hasBegun;

    /// <summary>Where moves are counted.</summary>
    public RepairProgress Progress { get; init; } = new();

    /// <summary>Runs until the token is cancelled; once. Ends only when all that it began has ended.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    /// <exception cref="Exception">A defect; logged.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using SegmentRuns runs = new(Limits.RepairsAtOnceMax, Limits.RepairRest, time) { Ended = _loop.Trigger, Failed = _log.Failed };
        await runs.RunAsync(_loop, _ => LookAsync(runs), defect => _log.Died("Repairing replicas", defect), cancellationToken);
    }

    /// <summary>Releases its instruments. After <see cref="RunAsync"/> has ended.</summary>
    public void Dispose() => _log.Dispose();

    private async ValueTask LookAsync(SegmentRuns runs)
    {
        // What has ended first, then the state: what ended shows in it, and is not planned again.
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
            _hasBegun |= runs.TryBegin(move.Segment, stop => Progress.CountAsync(() => new MoveRun(view, proposer, peers, _log, time).RunAsync(move, stop)));
        }

        Progress.Planned(_waiting.Count);
    }

    /// <summary>
    /// The next move; null when there is none at present. All segments are walked for many moves at a time, and at the interval only while nothing comes of it.
    /// </summary>
    private ReplicaMove? Next(ClusterMetadata state, SegmentRuns runs)
    {
        if (_waiting.Count == 0 && runs.Count == 0 && (_hasBegun || _looked is not { } last || time.GetElapsedTime(last) >= Limits.RepairInterval))
        {
            _looked = time.GetTimestamp();
            _hasBegun = false;
            foreach (ReplicaMove move in RepairPolicy.Decide(state, _silence.Of, Limits.ReplicaAwayMax, Limits.RepairMovesPerLookMax, view.IsFull))
            {
                _waiting.Enqueue(move);
            }
        }

        return _waiting.TryDequeue(out ReplicaMove? next) ? next : null;
    }
}
