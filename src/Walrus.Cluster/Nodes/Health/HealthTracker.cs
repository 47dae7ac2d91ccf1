using System.Collections.Immutable;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Derives the health of the cluster from the nodes' reports. Each node assesses itself, by comparison with the others, and the others
/// adopt its result. All nodes therefore agree without Raft, which a hung disk would block. No I/O; not thread-safe.
/// </summary>
internal sealed class HealthTracker(NodeIncarnation own, ClusterTimeouts timeouts)
{
    /// <summary>How many times faster the other disks must be for a disk to count as slow.</summary>
    private const int SlowFactor = 4;

    private readonly Dictionary<NodeId, (HealthReport Report, TimeSpan At)> _reports = [];
    private readonly Dictionary<NodeId, (NodeIncarnation Leader, TimeSpan At)> _failovers = [];
    private readonly RecoveryTimer _recovery = new(timeouts.Recovery);
    private Dictionary<NodeLink, TimeSpan> _downSince = [];
    private ImmutableArray<NodeLink> _brokenLinks = [];
    private TimeSpan? _slowSince;
    private TimeSpan? _assessedAt;
    private long _sequence;
    private bool _hadDiskFault;

    /// <summary>True during a graceful stop. The node then reports itself as recovering, so that it gets no new leaderships.</summary>
    public bool IsStopping { get; set; }

    /// <summary>Stores a peer's report. Returns false if it is outdated.</summary>
    public bool Receive(HealthReport report, TimeSpan now)
    {
        NodeId node = report.From.Node;
        if (node == own.Node || (_reports.TryGetValue(node, out (HealthReport Report, TimeSpan) last) && !report.IsNewerThan(last.Report)))
        {
            return false;
        }

        _reports[node] = (report, now);
        return true;
    }

    /// <summary>
    /// Records that a failover has replaced a leader. For a node that still reaches it, that is the first sign of a broken link. For the
    /// leader, it can be the only sign of a short outage. Returns false if no report of that incarnation is known.
    /// </summary>
    public bool RecordFailover(NodeIncarnation leader, TimeSpan now)
    {
        if (_reports.GetValueOrDefault(leader.Node).Report?.From != leader)
        {
            return false;
        }

        if (leader == own)
        {
            _recovery.Restart(now);
        }

        _failovers[leader.Node] = (leader, now);
        return true;
    }

    /// <summary>Assesses this node and returns its next report. Call once per <see cref="ClusterTimeouts.ReportInterval"/>.</summary>
    public HealthReport Assess(IReadOnlyList<MemberConnection> members, DiskHealth disk, TimeSpan now)
    {
        DiscardObsoleteReports(members);
        ImmutableArray<NodeId> unreachable = [.. members.Where(static member => member.Incarnation is null).Select(member => member.Node)];
        HealthReport report = new(own, ++_sequence, NodeCondition.Healthy, disk, unreachable) { IsStopping = IsStopping };
        HealthReport[] peers = [.. ValidReports(now).Where(peer => peer.From != own)];
        TrackLinks([report, .. peers], now);

        NodeCondition? fault = FindDiskFault(disk.Delay, peers, now)
            ?? (IsCauseOfBrokenLink(own.Node, now - timeouts.Confirmation) ? NodeCondition.BrokenLinks : null);

        // A fault needs confirmation. During the recovery from one, a single stall shows that the disk is not healthy yet.
        _hadDiskFault = fault is NodeCondition.DiskSlow or NodeCondition.DiskHung || (_hadDiskFault && _recovery.IsRunning(now));
        if (members.Count > 1 && (fault is not null || (_hadDiskFault && _slowSince is not null) || WasAbsent(members.Count, now)))
        {
            _recovery.Restart(now);
        }

        bool avoidsLeadership = IsStopping || _recovery.IsRunning(now);
        report = report with { Condition = fault ?? (avoidsLeadership ? NodeCondition.Recovering : NodeCondition.Healthy) };
        _reports[own.Node] = (report, now);
        _assessedAt = now;
        return report;
    }

    public ClusterHealth Describe(IReadOnlyList<MemberConnection> members, TimeSpan now)
    {
        DiscardObsoleteReports(members);
        HealthReport[] reports = [.. ValidReports(now).OrderBy(static report => report.Disk.Delay)];
        return new ClusterHealth
        {
            Conditions = members.Select(member => KeyValuePair.Create(member.Node, ConditionOf(member, now)))
                .Where(static pair => pair.Value != NodeCondition.Healthy)
                .ToImmutableSortedDictionary(),
            BrokenLinks = _brokenLinks,
            Stopping = [.. reports.Where(static report => report.IsStopping).Select(static report => report.From.Node).Order()],
            Disks = reports.ToImmutableSortedDictionary(static report => report.From.Node, static report => report.Disk),
            MajorityDiskDelay = reports.ElementAtOrDefault(members.Count / 2)?.Disk.Delay ?? TimeSpan.Zero,
        };
    }

    private bool HasExpired(TimeSpan? at, TimeSpan now) => now - at >= timeouts.ReportExpiry;

    private IEnumerable<HealthReport> ValidReports(TimeSpan now) =>
        _reports.Values.Where(last => !HasExpired(last.At, now)).Select(static last => last.Report);

    /// <summary>Discards the reports of nodes that have restarted or were removed.</summary>
    private void DiscardObsoleteReports(IReadOnlyList<MemberConnection> members)
    {
        Dictionary<NodeId, Incarnation?> connected = members.ToDictionary(static member => member.Node, member => member.Incarnation);
        foreach ((NodeId node, (HealthReport report, _)) in _reports)
        {
            if (!connected.TryGetValue(node, out Incarnation? incarnation) || incarnation > report.From.Incarnation)
            {
                _ = _reports.Remove(node);
                _ = _failovers.Remove(node);
            }
        }
    }

    private NodeCondition ConditionOf(MemberConnection member, TimeSpan now)
    {
        if (member.Incarnation is null && !_brokenLinks.Contains(NodeLink.Between(own.Node, member.Node)))
        {
            return NodeCondition.Unreachable;
        }

        if (!_reports.TryGetValue(member.Node, out (HealthReport Report, TimeSpan At) last))
        {
            return NodeCondition.Healthy;
        }

        // A node must not get leaderships just before it reports a fault. It may have reconnected a moment ago, or it confirms a broken
        // link slightly later than the other end does. After a failover it is also the least loaded node, which balancing prefers.
        bool isSuspect = (member.Node != own.Node && HasExpired(last.At, now))
            || IsCauseOfBrokenLink(member.Node, now - timeouts.Failure)
            || HasRecentFailover(last.Report.From, now);
        return last.Report.Condition == NodeCondition.Healthy && isSuspect ? NodeCondition.Recovering : last.Report.Condition;
    }

    private bool HasRecentFailover(NodeIncarnation leader, TimeSpan now) =>
        _failovers.TryGetValue(leader.Node, out (NodeIncarnation Leader, TimeSpan At) last)
        && last.Leader == leader
        && now - last.At < timeouts.Confirmation;

    /// <summary>True if this process was paused, or no longer hears from a majority that it heard from before.</summary>
    private bool WasAbsent(int members, TimeSpan now) =>
        HasExpired(_assessedAt, now) || 2 * _reports.Values.Count(last => HasExpired(last.At, now)) > members;

    private NodeCondition? FindDiskFault(TimeSpan delay, HealthReport[] peers, TimeSpan now)
    {
        int faster = peers.Count(peer => peer.Disk.Delay * SlowFactor <= delay);
        bool isSlow = delay >= timeouts.SlowDisk && 2 * faster > peers.Length;
        _slowSince = isSlow ? _slowSince ?? now : null;
        if (now - _slowSince >= timeouts.Confirmation)
        {
            return delay >= timeouts.HungDisk ? NodeCondition.DiskHung : NodeCondition.DiskSlow;
        }

        return delay >= timeouts.HungDiskInAnyCase ? NodeCondition.DiskHung : null;
    }

    /// <summary>A link is down if both of its nodes report, and one of them cannot reach the other.</summary>
    private void TrackLinks(HealthReport[] reports, TimeSpan now)
    {
        HashSet<NodeId> running = [.. reports.Select(static report => report.From.Node)];
        _downSince = reports
            .SelectMany(report => report.Unreachable.Where(running.Contains).Select(peer => NodeLink.Between(report.From.Node, peer)))
            .Distinct()
            .ToDictionary(static link => link, link => _downSince.GetValueOrDefault(link, now));
        _brokenLinks =
        [
            .. from down in _downSince
               where now - down.Value >= timeouts.Confirmation
               orderby down.Key.First, down.Key.Second
               select down.Key,
        ];
    }

    /// <summary>
    /// Blames a broken link on the end that has lost more links, or on both ends if they are equal. The nodes that stay healthy then all
    /// reach each other, which coordinators and forwarded requests need.
    /// </summary>
    private bool IsCauseOfBrokenLink(NodeId node, TimeSpan downBy)
    {
        return _downSince.Any(down =>
            down.Value <= downBy && down.Key.Contains(node) && LostLinks(node) >= LostLinks(down.Key.PeerOf(node)));

        int LostLinks(NodeId end) => _downSince.Keys.Count(link => link.Contains(end));
    }
}

/// <summary>A member of the cluster, and the incarnation to which this node is connected, or null. A node is connected to itself.</summary>
internal readonly record struct MemberConnection(NodeId Node, Incarnation? Incarnation);
