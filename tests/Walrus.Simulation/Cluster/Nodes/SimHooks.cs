using Walrus.Broker.Node.Clustering;
using Walrus.Cluster;
using Walrus.Cluster.Coordinators;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Schedules;

namespace Walrus.Simulation.Cluster;

/// <summary>Connects the production data plane to the seed, the plan and the injected bug.</summary>
internal sealed class SimHooks(NodeSetting node, SimClock clock) : DataPlaneHooks
{
    private readonly ClusterPlan _plan = node.World.Plan;
    private readonly Mistake _bug = node.Mistake;
    private readonly KafkaMistake? _kafkaBug = node.Mistake as KafkaMistake;

    public override TimeSpan RetentionInterval => _plan.Disks.RetentionInterval;

    /// <summary>The segments of a run are tiny.</summary>
    public override int CheckpointGrowthMin => 1;

    public override string ReadBootId() => node.BootId;

    public override Random CreateRandom() => new(node.Draw());

    public override CompactionOptions ForCompaction(CompactionOptions options) => _plan.Compaction?.ApplyTo(options) ?? options;

    public override BalanceOptions ForBalancing(BalanceOptions options) => node.World.DiskUsage.ApplyTo(options);

    public override IClusterView ForProducers(IClusterView view) => _bug.ProducerView(view);

    public override IPartitionAppender ForRouter(IPartitionAppender appender) =>
        _plan.HasPipelining ? new BusyNowAndThen(_bug.Appender(appender, node), CreateRandom()) : _bug.Appender(appender, node);

    public override Func<CancellationToken, ValueTask> ForRouter(Func<CancellationToken, ValueTask> waitForRoom) =>
        _plan.HasPipelining ? new FullNowAndThen(clock).WaitForRoomAsync : waitForRoom;

    public override INodeRpcClient ForRouter(INodeRpcClient calls) => _bug.Calls(calls);

    public override ILedSegments ForRollover(ILedSegments led) =>
        new ChangedLedSegments(led, ForcedRotation.AppliesTo(_plan.Seed) ? ForcedRotation.HideClients : _bug.Led);

    public override ISegmentReplicas ForPeers(ISegmentReplicas replicas) => _bug.SealedReplicas(replicas, node);

    public override ISegmentReplicas ForReader(ISegmentReplicas replicas) => _bug.ReadReplicas(replicas, node);

    public override MetadataLease? ForReader(MetadataLease lease) => _bug.ReadsWithoutLease ? null : lease;

    public override ISegmentPeers ForMaintenance(ISegmentPeers peers) => _bug.Peers(node.World.Oracle.Retention.Sizes.Observe(peers), node);

    public override ISealedReplicas ForMaintenance(ISealedReplicas replicas) => _bug.SealedCopies(replicas);

    public override IPartitionAppender ForCursors(IPartitionAppender appender) => _bug.CursorAppender(appender, node);

    public override IPartitionReader ForCursors(IPartitionReader reader) =>
        _bug.CursorReader(new SpoilingReader(_bug.Reader(reader, node)), node);

    public override INodeRpcClient ForCursors(INodeRpcClient calls) => _bug.CursorCalls(calls);

    public override INodeRpcClient ForQueues(INodeRpcClient calls) => _bug.QueueCalls(calls);

    public override ScheduleContext ForSchedules(ScheduleContext context)
    {
        context = node.World.Schedules.Observe(context);
        return (_bug as ScheduleMistake)?.Change(context) ?? context;
    }

    public override LeadershipCheck ForCoordinators(LeadershipCheck isLed) => _kafkaBug?.Leadership ?? isLed;

    public override INodeRpcClient ForGroups(INodeRpcClient calls) => _kafkaBug?.SessionCalls ?? calls;

    public override MarkerWriter ForTransactions(MarkerWriter writeMarkers) => _kafkaBug?.Markers(writeMarkers) ?? writeMarkers;
}
