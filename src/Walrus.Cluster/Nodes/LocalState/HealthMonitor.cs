using Microsoft.Extensions.Logging;
using Walrus.Cluster.Metadata;
using Walrus.Peers;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>Probes the local disk, exchanges reports with the peers, and publishes what <see cref="HealthTracker"/> derives.</summary>
/// <remarks>Call <see cref="RegisterWith"/> and <see cref="Join"/> before the network starts.</remarks>
internal sealed partial class HealthMonitor : IPeerMessageHandler
{
    private static readonly MessageKind Kind = new(4);

    private readonly Lock _gate = new();
    private readonly NodeIncarnation _own;
    private readonly Func<ClusterMetadata> _metadata;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly HealthTracker _tracker;
    private readonly DiskProbe _disk;
    private readonly TriggeredLoop _reports;
    private readonly long _startedAt;
    private volatile ClusterHealth _current = ClusterHealth.AllHealthy;
    private PeerNetwork? _network;
    private bool _hadDiskFault;

    public HealthMonitor(
        NodeIncarnation own,
        Func<ClusterMetadata> metadata,
        LogEngine engine,
        ClusterTimeouts timeouts,
        TimeProvider time,
        ILoggerFactory loggers)
    {
        _own = own;
        _metadata = metadata;
        _time = time;
        _log = loggers.CreateLogger<HealthMonitor>();
        _tracker = new HealthTracker(own, timeouts);
        _disk = new DiskProbe(engine, timeouts, time);
        _reports = new TriggeredLoop(ClusterTimeouts.ReportInterval, time);
        _startedAt = time.GetTimestamp();
        Timeouts = timeouts;
        FullDisks = new FullDisks(engine, own.Node, time);
        FullDisks.Changed += (_, _) => Changed?.Invoke(this, EventArgs.Empty);
        Liveness.Changed += (_, _) => Publish(isChanged: true);
    }

    /// <summary>Raised when a connection, a node's condition, a link or a disk-full status changes. Handlers must not block.</summary>
    public event EventHandler? Changed;

    public ClusterHealth Current => _current;

    public ClusterTimeouts Timeouts { get; }

    public PeerLiveness Liveness { get; } = new();

    public FullDisks FullDisks { get; }

    private TimeSpan Now => _time.GetElapsedTime(_startedAt);

    /// <summary>
    /// Returns how many times longer Raft's election timeout must be at the moment. An election needs two flushes in a row, so with slow
    /// disks it would never finish within the normal timeout.
    /// </summary>
    public int GetElectionSlowdown() => 1 + (int)(3 * Current.MajorityDiskDelay / Timeouts.Election);

    public void RegisterWith(PeerServices services)
    {
        FullDisks.RegisterWith(services);
        _ = services.OnMessage(ClusterChannels.Notices, Kind, this).Observe(Liveness);
    }

    public void Join(PeerNetwork network)
    {
        FullDisks.Join(network);
        _network = network;
    }

    /// <summary>Sends reports until cancelled.</summary>
    public Task RunAsync(CancellationToken cancellationToken) => _reports.RunAsync(_ => ReportAsync(), TimeSpan.Zero, cancellationToken);

    /// <summary>Tells the other nodes to assign no more leaderships to this one.</summary>
    public void AnnounceStop()
    {
        lock (_gate)
        {
            _tracker.IsStopping = true;
        }

        _reports.Trigger();
    }

    /// <inheritdoc/>
    public ValueTask HandleAsync(PeerMessage message, CancellationToken cancellationToken)
    {
        if (HealthReport.TryDecode(message.Payload.Span) is not { } report)
        {
            return ValueTask.CompletedTask;
        }

        // Forwarded reports let a node tell a broken link from a peer that is down.
        if (report.From.Node == message.From.Node)
        {
            Send(report, report.Unreachable);
        }

        bool isNew;
        lock (_gate)
        {
            isNew = _metadata().Nodes.ContainsKey(report.From.Node) && _tracker.Receive(report, Now);
        }

        if (isNew && (report.IsStopping || report.Condition != Current.ConditionOf(report.From.Node)))
        {
            Publish();
        }

        return ValueTask.CompletedTask;
    }

    /// <summary>Keeps new leaderships from a leader whose segment has failed over, until reports can explain the failover.</summary>
    public void OnFailover(NodeIncarnation leader)
    {
        bool isRecorded;
        lock (_gate)
        {
            isRecorded = _tracker.RecordFailover(leader, Now);
        }

        if (isRecorded && Current.IsHealthy(leader.Node))
        {
            Publish();
        }
    }

    private async ValueTask ReportAsync()
    {
        // While any disk is suspect, all nodes flush. Otherwise a node would seem fast merely because it has nothing to write.
        ClusterHealth health = Current;
        _hadDiskFault = health.HasDiskFault(_own.Node) || (_hadDiskFault && !health.IsHealthy(_own.Node));
        DiskHealth disk = await _disk.MeasureAsync(_hadDiskFault || health.Disks.Values.Any(other => other.Delay >= Timeouts.SlowDisk));
        HealthReport report;
        lock (_gate)
        {
            report = _tracker.Assess(Members(), disk, Now);
        }

        Send(report, _metadata().Nodes.Keys);
        Publish();
    }

    private MemberConnection[] Members() =>
    [
        new(_own.Node, _own.Incarnation),
        .. from node in _metadata().Nodes.Values
           where node.Status != NodeStatus.Removed && node.Id != _own.Node
           select new MemberConnection(node.Id, Liveness.IncarnationOf(node.Id)),
    ];

    private void Send(HealthReport report, IEnumerable<NodeId> nodes)
    {
        PeerPayload payload = new(report.Encode());
        foreach (NodeId node in nodes)
        {
            _ = _network?.Find(node)?.TrySend(ClusterChannels.Notices, Kind, payload);
        }
    }

    private void Publish(bool isChanged = false)
    {
        ClusterHealth before;
        ClusterHealth after;
        lock (_gate)
        {
            before = _current;
            _current = after = _tracker.Describe(Members(), Now);
        }

        if (isChanged || !after.HasSameFaults(before))
        {
            LogChanges(before, after);
            Changed?.Invoke(this, EventArgs.Empty);
        }
    }

    private void LogChanges(ClusterHealth before, ClusterHealth after)
    {
        foreach (NodeId node in _metadata().Nodes.Keys.Where(node => after.ConditionOf(node) != before.ConditionOf(node)))
        {
            long delay = (long)after.Disks.GetValueOrDefault(node).Delay.TotalMilliseconds;
            switch (after.ConditionOf(node))
            {
                case NodeCondition.DiskSlow:
                    LogDiskFault(node, "slow", delay);
                    break;
                case NodeCondition.DiskHung:
                    LogDiskFault(node, "hung", delay);
                    break;
                case NodeCondition.Healthy when node == _own.Node:
                    LogHealthy(node);
                    break;
            }
        }

        foreach (NodeLink link in after.BrokenLinks.Except(before.BrokenLinks))
        {
            LogBrokenLink(link.First, link.Second);
        }
    }

    [LoggerMessage(2520, LogLevel.Warning, "The disk of node {Node} is {Fault}: a write has waited {Milliseconds} ms. Check the disk")]
    private partial void LogDiskFault(NodeId node, string fault, long milliseconds);

    [LoggerMessage(2521, LogLevel.Warning, "Nodes {Node} and {Peer} are running but cannot reach each other. Check the network")]
    private partial void LogBrokenLink(NodeId node, NodeId peer);

    [LoggerMessage(2522, LogLevel.Information, "Node {Node} is healthy and can lead partitions again")]
    private partial void LogHealthy(NodeId node);
}
