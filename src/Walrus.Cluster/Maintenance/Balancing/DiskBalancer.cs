using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>Performs the moves of <see cref="BalancePolicy"/>, one at a time, while this node is the metadata leader.</summary>
internal sealed class DiskBalancer : IDisposable
{
    /// <summary>How many checks in a row must find an imbalance. Full nodes seal their open segments meanwhile.</summary>
    private const int ImbalancedChecksMin = 3;

    /// <summary>How long a relieved disk is not refilled. Outlasts the cycle of a nightly job that fills the volume.</summary>
    private static readonly TimeSpan ReliefMemory = TimeSpan.FromHours(36);

    private readonly BalanceDependencies _context;
    private readonly RepairLog _log;
    private readonly ReassignmentOperation _reassignment;
    private readonly RepairThrottle _throttle;
    private readonly Dictionary<NodeId, long> _relievedAt = [];
    private volatile BalanceProgress? _progress;
    private long _imbalancedChecks;
    private long? _roundEndedAt;
    private (long At, int Disks, long Segments)? _lastPlan;

    public DiskBalancer(BalanceDependencies context, IMetadataProposer proposer, ISegmentPeers peers, ILoggerFactory loggers)
    {
        _context = context;
        _log = new RepairLog(
            loggers.CreateLogger<DiskBalancer>(), context.View.Meters, "walrus.balance.moves",
            "Attempts to change the replicas of sealed segments for disk balancing, by outcome.");
        _reassignment = new ReassignmentOperation(context.View, proposer, peers, _log, context.Time) { RequiresAllReplicas = true };
        _throttle = new RepairThrottle(Math.Max(context.Options.BytesPerSecond, 1), context.Time);
    }

    /// <summary>The progress of the round that this node is running, or null. Thread-safe.</summary>
    public BalanceProgress? Progress => _progress;

    /// <summary>Runs until cancelled. Unexpected exceptions are logged and rethrown.</summary>
    public Task RunAsync(CancellationToken cancellationToken) => new TriggeredLoop(_context.Options.Interval, _context.Time)
        .RunAsync(CheckAsync, TimeSpan.Zero, cancellationToken)
        .ReportingDefectsAsync(defect => _log.Died("Disk balancing", defect), cancellationToken);

    public void Dispose() => _log.Dispose();

    private async ValueTask CheckAsync(CancellationToken cancellationToken)
    {
        if (_context.Options.BytesPerSecond == 0)
        {
            return;
        }

        if (_context.View.IsFull(_context.View.Own.Node))
        {
            await SealOpenSegmentsAsync(cancellationToken);
        }

        if (!_context.IsLeader() || (_roundEndedAt is { } ended && _context.Time.GetElapsedTime(ended) < _context.Options.MinPause))
        {
            return;
        }

        (ClusterMetadata state, List<DiskUsage> disks) = (_context.View.State, Disks());
        _imbalancedChecks = BalancePolicy.IsImbalanced(disks) ? _imbalancedChecks + 1 : 0;
        if (_imbalancedChecks >= ImbalancedChecksMin && IsWorthPlanning(state, disks))
        {
            DiskUsage?[] reported = await Task.WhenAll(disks.Select(disk => WithIncompleteReplicasAsync(disk, cancellationToken)));
            ImmutableArray<BalanceMove> moves = BalancePolicy.Plan(state, [.. reported.OfType<DiskUsage>()]);
            RememberRelieved(disks, moves);
            await RunRoundAsync(moves, cancellationToken);
            _lastPlan = (_context.Time.GetTimestamp(), disks.Count, state.SegmentCount);
        }
    }

    /// <summary>
    /// Planning sorts all segments, and some imbalances last, as with three replicas on three unequal disks. A plan is therefore
    /// repeated early only for another number of nodes, or for newly sealed segments while a disk is full.
    /// </summary>
    private bool IsWorthPlanning(ClusterMetadata state, List<DiskUsage> disks) =>
        _lastPlan is not { } last
        || _context.Time.GetElapsedTime(last.At) >= _context.Options.SettleTime
        || last.Disks != disks.Count
        || (last.Segments != state.SegmentCount && disks.Exists(static disk => disk.IsFull));

    /// <summary>Returns null if the node does not respond.</summary>
    private async Task<DiskUsage?> WithIncompleteReplicasAsync(DiskUsage disk, CancellationToken cancellationToken) =>
        await _context.RepairReport(disk.Node, cancellationToken) is { } report ? disk with { Incomplete = [.. report.Segments] } : null;

    private void RememberRelieved(List<DiskUsage> disks, ImmutableArray<BalanceMove> moves)
    {
        foreach (DiskUsage disk in disks.Where(disk => BalancePolicy.IsNearlyFull(disk) && moves.Any(move => move.Source == disk.Node)))
        {
            _relievedAt[disk.Node] = _context.Time.GetTimestamp();
        }
    }

    private async Task RunRoundAsync(ImmutableArray<BalanceMove> moves, CancellationToken cancellationToken)
    {
        BalanceProgress progress = new(0, 0, moves.Length, moves.Sum(static move => move.Bytes));
        foreach (BalanceMove move in moves.TakeWhile(_ => _context.IsLeader()))
        {
            _progress = progress;
            progress = progress.After(move, await TryMoveAsync(move, cancellationToken));
        }

        _progress = null;
        if (progress.MovedReplicas > 0)
        {
            _log.Balanced(progress.MovedReplicas, moves.Length, progress.MovedBytes);
            _roundEndedAt = _context.Time.GetTimestamp();
        }
    }

    private async Task<bool> TryMoveAsync(BalanceMove move, CancellationToken cancellationToken)
    {
        if (!IsWanted(move))
        {
            return false;
        }

        await _throttle.WaitAsync(move.Bytes, cancellationToken);
        while (IsWanted(move) && await IsRepairingAsync(move.Target, cancellationToken))
        {
            await Task.Delay(_context.Options.Interval, _context.Time, cancellationToken);
        }

        if (!IsWanted(move))
        {
            return false;
        }

        foreach (ReplicaMove step in move.Steps())
        {
            if (!await _reassignment.RunAsync(step, cancellationToken))
            {
                return false;
            }
        }

        return true;
    }

    private bool IsWanted(BalanceMove move) => _context.IsLeader() && BalancePolicy.IsStillUseful(move, _context.View.State, Disks());

    /// <summary>
    /// True if this node is reassigning replicas, or the target is fetching missing ones or does not respond. A repair that only waits
    /// does not count, because it may need the space that balancing frees.
    /// </summary>
    private async ValueTask<bool> IsRepairingAsync(NodeId target, CancellationToken cancellationToken) =>
        await _context.RepairReport(_context.View.Own.Node, cancellationToken) is not { UnderWay: 0 }
        || await _context.RepairReport(target, cancellationToken) is not { UnderWay: 0 };

    /// <summary>
    /// Seals this full node's open segments if a disk outside their replica set could take them. Only sealed segments move, and the
    /// ordinary rollover waits until a majority of disks has space.
    /// </summary>
    private Task SealOpenSegmentsAsync(CancellationToken cancellationToken)
    {
        List<DiskUsage> disks = Disks();
        if (disks.Find(disk => disk.Node == _context.View.Own.Node) is not { } own)
        {
            return Task.CompletedTask;
        }

        NodeId[] targets = [.. disks.Where(disk => BalancePolicy.IsImbalanced(own, disk)).Select(static disk => disk.Node)];
        OpenSegmentFacts[] movable =
        [
            .. _context.Led.Open.Where(open => open is { Entries: > 0, IsStuck: false }
                && _context.View.State.FindPartition(open.Partition) is { } partition
                && !targets.All(partition.Last.Replicas.Contains)),
        ];
        return _context.Rollover.RollInPlaceAsync(movable, RolloverReason.LeaderFull, cancellationToken);
    }

    /// <summary>Returns the disks of the active, healthy nodes that have reported their space.</summary>
    private List<DiskUsage> Disks()
    {
        (IClusterView view, long reserved) = (_context.View, _context.Options.ReservedBytes);
        List<DiskUsage> disks = [];
        foreach ((NodeId node, _) in view.State.Nodes.Where(static pair => pair.Value.Status == NodeStatus.Alive))
        {
            if (view.CanLead(node) && view.Health.IsHealthy(node)
                && _context.Options.DiskOf(node) is { } space && space.TotalBytes > reserved)
            {
                disks.Add(new DiskUsage(node, space.TotalBytes - space.FreeBytes, space.TotalBytes - reserved)
                {
                    IsFull = view.IsFull(node),
                    WasRelieved = _relievedAt.TryGetValue(node, out long at) && _context.Time.GetElapsedTime(at) < ReliefMemory,
                });
            }
        }

        return disks;
    }
}
