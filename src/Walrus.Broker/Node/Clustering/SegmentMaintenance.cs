using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Peers;

namespace Walrus.Broker.Node.Clustering;

/// <summary>Owns the segment maintenance loops: failover, gap filling, replica repair, scrubbing and retention.</summary>
internal sealed class SegmentMaintenance : IDisposable
{
    private readonly FailoverController _failover;
    private readonly GapFiller _gaps;
    private readonly CorruptSegmentSealer _sealer;
    private readonly ReplicaRepair _repair;
    private readonly ClusterRetention _retention;
    private readonly Scrubber _scrubber;

    /// <summary>Creates the loops without starting them. Most act only while this node is the metadata leader.</summary>
    public SegmentMaintenance(
        NodeDependencies context,
        MetadataAccess metadata,
        (SegmentHost Own, SegmentPeers Others) copies,
        ISegmentPeers peers,
        ClusterClock clock,
        DataPlaneHooks hooks)
    {
        (IClusterView view, IMetadataProposer proposer, Func<bool> leads) = (metadata.View, metadata.Proposer, metadata.IsLeader);
        ISealedReplicas sealedReplicas = hooks.ForMaintenance(copies.Own.SealedReplicas);
        _failover = new FailoverController(view, proposer, peers, leads, context.Time, context.Logging);
        _gaps = new GapFiller(view, copies.Own, sealedReplicas, copies.Others.Fill, context.Time, context.Logging);
        _sealer = new CorruptSegmentSealer(view, proposer, copies.Own, context.Time);
        _repair = new ReplicaRepair(view, proposer, peers, leads, context.Time, context.Logging) { Progress = copies.Others.Progress };
        _scrubber = new Scrubber(view.Meters, sealedReplicas, context.Options.Scrub, context.Time, hooks.CreateRandom(), context.Logging);
        _retention = new ClusterRetention(view, proposer, peers, leads, context.Time, context.Logging)
        {
            CatchUp = metadata.CatchUp,
            Clock = clock,
            Interval = hooks.RetentionInterval,
        };
    }

    public ClusterRetention Retention => _retention;

    public void RegisterWith(PeerServices services) => _failover.RegisterWith(services);

    /// <summary>Triggers a failover check.</summary>
    public void Trigger() => _failover.Trigger();

    /// <summary>Starts each loop as its own supervised task, so that the failure of any one is noticed.</summary>
    public void RunIn(TaskSupervisor loops)
    {
        loops.Run("segment failover", _failover.RunAsync);
        loops.Run("filling gaps", _gaps.RunAsync);
        loops.Run("sealing corrupt segments", _sealer.RunAsync);
        loops.Run("repairing replicas", _repair.RunAsync);
        loops.Run("scrubbing", _scrubber.RunAsync);
        loops.Run("retention", _retention.RunAsync);
    }

    /// <summary>Must be called after the loops have ended.</summary>
    public void Dispose()
    {
        _failover.Dispose();
        _gaps.Dispose();
        _repair.Dispose();
        _retention.Dispose();
        _scrubber.Dispose();
    }
}
