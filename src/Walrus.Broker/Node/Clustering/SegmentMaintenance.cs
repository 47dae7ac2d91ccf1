using System.Security.Cryptography;
using Walrus.Cluster;
using Walrus.Peers;

namespace Walrus.Broker.Node.Clustering;

/// <summary>
/// The loops that keep segments whole: sealing after a node's death, filling gaps, moving copies, scrubbing, retention. Only puts them together.
/// </summary>
internal sealed class SegmentMaintenance : IDisposable
{
    private readonly FailoverController _failover;
    private readonly GapFiller _gaps;
    private readonly ReplicaRepair _repair;
    private readonly ClusterRetention _retention;
    private readonly Scrubber _scrubber;

    /// <summary>Puts the loops together; nothing runs yet.</summary>
    /// <param name="parts">What it is made on.</param>
    /// <param name="view">What is known of the cluster.</param>
    /// <param name="proposer">Changes what the cluster has agreed on.</param>
    /// <param name="copies">This node's copies, and the way to those of others.</param>
    /// <param name="leads">Whether this node leads the metadata group: most of this is the leader's.</param>
    public SegmentMaintenance(NodeDependencies parts, IClusterView view, IMetadataProposer proposer, (SegmentHost Own, SegmentPeers Others) copies, Func<bool> leads)
    {
        _failover = new FailoverController(view, proposer, copies.Others, leads, parts.Time, parts.Logging);
        _gaps = new GapFiller(view, copies.Own, copies.Own, copies.Others.Fill, parts.Time, parts.Logging);
        _repair = new ReplicaRepair(view, proposer, copies.Others, leads, parts.Time, parts.Logging) { Progress = copies.Others.Progress };
        _scrubber = new Scrubber(view.Own.Node, copies.Own, parts.Options.Scrub, parts.Time, new Random(RandomNumberGenerator.GetInt32(int.MaxValue)), parts.Logging);
        _retention = new ClusterRetention(view, proposer, copies.Others, leads, parts.Time, parts.Logging);
    }

    /// <summary>What it is told by the links.</summary>
    public void RegisterWith(PeerServices services) => _failover.RegisterWith(services);

    /// <summary>The metadata has changed, a node has come or gone, or the leader has changed: there may be something to do.</summary>
    public void Trigger() => _failover.Trigger();

    /// <summary>Runs each loop by itself in <paramref name="loops"/>: in a shared task the failure of one would go unnoticed while the others go on.</summary>
    public void RunIn(TaskSupervisor loops)
    {
        loops.Run("sealing what dead nodes left", _failover.RunAsync);
        loops.Run("filling gaps", _gaps.RunAsync);
        loops.Run("repairing replicas", _repair.RunAsync);
        loops.Run("scrubbing", _scrubber.RunAsync);
        loops.Run("retention", _retention.RunAsync);
    }

    /// <summary>After the loops have ended.</summary>
    public void Dispose()
    {
        _failover.Dispose();
        _gaps.Dispose();
        _repair.Dispose();
        _retention.Dispose();
        _scrubber.Dispose();
    }
}
