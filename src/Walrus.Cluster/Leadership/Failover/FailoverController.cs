using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Walrus.Cluster.Metadata;
using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>
/// Seals the open segments of failed, unhealthy, removed or restarted leaders, and finishes interrupted seals. Acts only on the Raft
/// leader. Two controllers may briefly overlap: each seal attempt has its own epoch, and only the first to commit takes effect.
/// </summary>
internal sealed class FailoverController : IDisposable
{
    /// <summary>The maximum number of segments that the controller fails over concurrently.</summary>
    private const int SealsAtOnceMax = 512;

    /// <summary>Failover check interval when the cluster is healthy.</summary>
    public static readonly TimeSpan RestInterval = TimeSpan.FromSeconds(1);

    /// <summary>Interval between failover checks while a node is unreachable or a segment's failover is waiting to be retried.</summary>
    private static readonly TimeSpan FailoverInterval = TimeSpan.FromMilliseconds(100);

    private readonly IClusterView _view;
    private readonly Func<bool> _leads;
    private readonly Meter _meter;
    private readonly FailoverLog _log;
    private readonly FailureDetector _silence;
    private readonly SealPlacement _placement;
    private readonly SealOperation _run;
    private readonly SegmentJobs _runs;
    private readonly TriggeredLoop _loop;
    private readonly FailoverBacklog _backlog = new();
    private bool _isLeading;

    /// <summary>
    /// Creates the controller. <paramref name="leads"/> reports whether this node is the Raft leader, and must be fast and thread-safe.
    /// </summary>
    public FailoverController(
        IClusterView view, IMetadataProposer proposer, ISegmentPeers peers, Func<bool> leads, TimeProvider time, ILoggerFactory loggers)
    {
        _view = view;
        _leads = leads;
        _meter = view.Meters.Create(FailoverLog.MeterName);
        _log = new FailoverLog(loggers.CreateLogger<FailoverController>(), _meter);
        _loop = new TriggeredLoop(RestInterval, time);
        _silence = new FailureDetector(view, time) { Changed = Trigger };
        _placement = new SealPlacement(view, time);
        _run = new SealOperation(view, proposer, peers, _placement, _log, time);
        _runs = new SegmentJobs(SealsAtOnceMax, FailoverInterval, time) { Ended = Trigger, Failed = _log.Failed };
    }

    /// <summary>Subscribes to connection events for faster failure detection. Call before the network starts.</summary>
    public void RegisterWith(PeerServices services) => services.Observe(_silence);

    /// <summary>Requests a scan after a change of metadata, Raft leader or liveness. Thread-safe and non-blocking.</summary>
    public void Trigger() => _loop.Trigger();

    /// <summary>
    /// Runs until cancelled, then waits for all running seals to stop. If this task fails, the node should stop, because otherwise no
    /// failover happens while it is the Raft leader.
    /// </summary>
    public Task RunAsync(CancellationToken cancellationToken) => _runs.RunAsync(_loop, LookAsync, _log.Died, cancellationToken);

    /// <summary>Call only after <see cref="RunAsync"/> has completed.</summary>
    public void Dispose()
    {
        _runs.Dispose();
        _meter.Dispose();
    }

    private async ValueTask LookAsync(CancellationToken cancellationToken)
    {
        // Remove finished seal jobs before reading the metadata. Older metadata could still show their segments as needing a seal.
        _ = await _runs.SweepAsync();
        ClusterMetadata state = _view.State;
        _silence.Look(state);
        if (!_leads())
        {
            _loop.Interval = RestInterval;
            if (_isLeading)
            {
                _isLeading = false;
                _backlog.Clear();
                _log.StoppedLeading(_runs.Count);
                await _runs.StopAsync();
            }

            return;
        }

        if (!_isLeading)
        {
            _isLeading = true;
            _backlog.Clear();
            _log.Leads();
            await _runs.StopAsync();
        }

        UnreachableNode[] unreachable = FindUnreachable(state);
        _loop.Interval = unreachable.Length > 0 || _runs.Resting > 0 ? FailoverInterval : RestInterval;
        if (!_backlog.Unreachable.SequenceEqual(unreachable))
        {
            _placement.Forget();
        }

        _ = _backlog.Update(state, unreachable, PlacementFacts.Uncounted(state, _view.CanLead, _view.IsFull).Considering(_view.Health));
        foreach (SegmentToSeal wanted in _backlog.Segments.TakeWhile(_ => _runs.HasRoom))
        {
            _runs.TryBegin(wanted.Id, stop => _run.RunAsync(wanted, stop));
        }

        if (_backlog.Segments.Count == 0 && _runs.Count == 0)
        {
            _log.Rest(
                state.Nodes.Values.Where(
                    node => node.Status is NodeStatus.Alive or NodeStatus.Draining && _silence.Of(node.Id) >= _view.Timeouts.Reconnect)
                        .Select(node => node.Id));
        }
    }

    private UnreachableNode[] FindUnreachable(ClusterMetadata state) =>
    [
        .. from node in state.Nodes.Values
           let silence = _silence.Of(node.Id)
           where silence > TimeSpan.Zero
           select new UnreachableNode(node.Id, silence >= _view.Timeouts.Reconnect, _silence.IsOverdue(node.Id)),
    ];
}
