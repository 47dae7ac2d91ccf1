using System.Security.Cryptography;
using Walrus.Cluster;
using Walrus.Cluster.Coordinators;
using Walrus.Cluster.Schedules;

namespace Walrus.Broker.Node.Clustering;

/// <summary>
/// The points at which the simulator changes a <see cref="DataPlane"/>: to make it deterministic, to shorten its intervals, and to inject
/// bugs. Each <c>For</c> method receives what the named component would use, and returns what it uses instead.
/// </summary>
internal class DataPlaneHooks
{
    /// <summary>Changes nothing.</summary>
    public static DataPlaneHooks None { get; } = new();

    public virtual TimeSpan RetentionInterval => ClusterRetention.RetentionInterval;

    public virtual int CheckpointGrowthMin => SegmentHostOptions.CheckpointGrowthDefault;

    public virtual string ReadBootId() => BootId.Read();

    public virtual Random CreateRandom() => new(RandomNumberGenerator.GetInt32(int.MaxValue));

    public virtual CompactionOptions ForCompaction(CompactionOptions options) => options;

    public virtual BalanceOptions ForBalancing(BalanceOptions options) => options;

    public virtual IClusterView ForProducers(IClusterView view) => view;

    public virtual IPartitionAppender ForRouter(IPartitionAppender appender) => appender;

    public virtual Func<CancellationToken, ValueTask> ForRouter(Func<CancellationToken, ValueTask> waitForRoom) => waitForRoom;

    public virtual INodeRpcClient ForRouter(INodeRpcClient calls) => calls;

    public virtual ILedSegments ForRollover(ILedSegments led) => led;

    public virtual ISegmentReplicas ForPeers(ISegmentReplicas replicas) => replicas;

    public virtual ISegmentReplicas ForReader(ISegmentReplicas replicas) => replicas;

    public virtual MetadataLease? ForReader(MetadataLease lease) => lease;

    public virtual ISegmentPeers ForMaintenance(ISegmentPeers peers) => peers;

    public virtual ISealedReplicas ForMaintenance(ISealedReplicas replicas) => replicas;

    public virtual IPartitionAppender ForCursors(IPartitionAppender appender) => appender;

    public virtual IPartitionReader ForCursors(IPartitionReader reader) => reader;

    public virtual INodeRpcClient ForCursors(INodeRpcClient calls) => calls;

    public virtual INodeRpcClient ForQueues(INodeRpcClient calls) => calls;

    public virtual ScheduleContext ForSchedules(ScheduleContext context) => context;

    public virtual LeadershipCheck ForCoordinators(LeadershipCheck isLed) => isLed;

    public virtual INodeRpcClient ForGroups(INodeRpcClient calls) => calls;

    public virtual MarkerWriter ForTransactions(MarkerWriter writeMarkers) => writeMarkers;
}
