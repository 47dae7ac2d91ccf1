using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Node.Membership;
using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Consensus;
using Walrus.Consensus.Runtime;
using Walrus.Peers;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>Reports the status of the nodes, the metadata Raft group and replication.</summary>
internal sealed class ClusterStatusService(
    RaftHost group,
    IClusterView view,
    ReplicaCensus census,
    Func<NodeId, FormatLevel?> levelOf,
    TimeProvider time)
{
    /// <summary>Returns the current security warnings.</summary>
    public Func<string[]>? Warnings { get; init; }

    public TierStatus? Tier { get; init; }

    public required NodeStatsService Stats { get; init; }

    public required ClusterClock Clock { get; init; }

    public required ClusterMismatches Mismatches { get; init; }

    /// <summary>Queries every reachable node for its missing replicas, and builds the status document.</summary>
    public async Task<ClusterDocument> DescribeAsync()
    {
        Task<ClusterBalancingDocument?> balancing = GetBalancingAsync();
        Task<NodeReportDocument?[]> capacity =
            Task.WhenAll(view.State.Nodes.Keys.Where(view.IsLive).Select(node => Stats.ReportAsync(node, ReportScope.Warnings)));
        Task<(NodeId Node, TimeSpan Ahead)[]> clocks = Clock.MeasureAsync(CancellationToken.None);
        Dictionary<NodeId, ReplicaRepairReport> reports = await census.CollectAsync(CancellationToken.None);
        IEnumerable<string> nodeWarnings = (await capacity).SelectMany(static node => node?.Warnings ?? []);
        IEnumerable<string> clockWarnings = ClockWarnings.Of(await clocks);
        IEnumerable<string> topicWarnings = FactorWarnings.Of(view.State).Concat(LossWarnings.Of(view.State, time.GetUtcNow()));
        string[] warnings = [.. Warnings?.Invoke() ?? [], .. topicWarnings, .. clockWarnings, .. nodeWarnings];
        ClusterDocument cluster = Describe(view, group.Status, reports, levelOf);
        return cluster with
        {
            Nodes = [.. cluster.Nodes.Select(WithMismatch)],
            Warnings = warnings.Length > 0 ? warnings : null,
            Tier = Tier?.Describe(),
            Balancing = await balancing,
        };
    }

    public async Task<Result<NodeReportDocument>> ReportAsync(NodeReportRequest request) =>
        view.State.Nodes.Values.FirstOrDefault(node => node.Id.Value == request.Node) is not { } member
            ? new BrokerError(BrokerErrorCode.NotFound, $"unknown node {request.Node}")
            : await Stats.ReportAsync(member.Id, request.Full ? ReportScope.Full : ReportScope.Settings) is { } found ? found
            : BrokerError.Unavailable($"node {request.Node} ({member.Name}) does not respond");

    /// <summary>Builds the status document from the nodes' reports. Visits every segment.</summary>
    internal static ClusterDocument Describe(
        IClusterView view, RaftStatus status, IReadOnlyDictionary<NodeId, ReplicaRepairReport> reports, Func<NodeId, FormatLevel?> levelOf)
    {
        ClusterMetadata state = view.State;
        ReplicationHealth health = new(state, view.IsLive, reports);
        UnavailableRanges unavailable = new(state, health);
        (Dictionary<NodeId, long> led, Dictionary<NodeId, long> held) = CountSegments(state, health, unavailable);
        BacklogPolicy backlogs = new(state, status.Members, health, [.. new ReplicaAssignments(state).FindUnderAssigned()]);
        ClusterHealth conditions = view.Health;
        ZoneReport zones = ZoneReport.Of(
            state, [.. status.Members.Voters.Select(RaftMember.NodeOf)], node => view.IsLive(node) && !conditions.HasDiskFault(node));
        return new ClusterDocument
        {
            ClusterId = state.Cluster.ToString(),
            AnsweredBy = view.Own.Node.Value,
            Level = state.Level.Value,
            Raft = new ClusterRaftDocument(
                status.Leader.IsNone ? null : RaftMember.NodeOf(status.Leader).Value,
                status.Term.Value,
                [.. GroupMembers.NodesOf(status.Members.Voters).Order()],
                [.. GroupMembers.NodesOf(status.Members.Learners).Order()]),
            Nodes =
            [
                .. state.Nodes.Values.Select(node =>
                    Describe(
                        node,
                        view.IsLive(node.Id),
                        status.Members,
                        (led.GetValueOrDefault(node.Id), held.GetValueOrDefault(node.Id)),
                        reports.GetValueOrDefault(node.Id)) with
                    {
                        Level = levelOf(node.Id)?.Value,
                        Condition = NodeConditionText.NameOf(conditions, node.Id),
                        Problem = NodeConditionText.ProblemOf(conditions, node.Id, view.Own.Node),
                        Backlog = node.Status != NodeStatus.Removed && health.IsRunning(node.Id) ? backlogs.Of(node.Id).Describe() : null,
                    }),
            ],
            Topics = state.Topics.Values.LongCount(topic => !topic.IsInternal),
            Segments = state.SegmentCount,
            UnderReplicatedSegments = health.Lacking,
            Repair = health.Repair,

            // A node without a majority cannot tell which nodes are running.
            Unavailable = view.HasMajority ? unavailable.Document : null,
            Zones = zones.Zones.IsEmpty ? null : [.. zones.Zones.Select(Describe)],
            MisplacedSegments = zones.Zones.IsEmpty ? null : zones.MisplacedSegments,
            MaxVoters = zones.Zones.IsEmpty ? null : VoterPolicy.TargetCount(state.Nodes),
        };
    }

    /// <summary>Returns two counts of the status document, for the metrics. Visits every segment.</summary>
    internal static (long UnderReplicated, long Unavailable) CountFaults(
        IClusterView view, IReadOnlyDictionary<NodeId, ReplicaRepairReport> reports)
    {
        ClusterMetadata state = view.State;
        ReplicationHealth health = new(state, view.IsLive, reports);
        UnavailableRanges unavailable = new(state, health);
        _ = CountSegments(state, health, unavailable);
        return (health.Lacking, unavailable.Document?.Segments ?? 0);
    }

    /// <summary>Passes every local segment to the two collectors, and returns each node's leaderships and replicas.</summary>
    private static (Dictionary<NodeId, long> Led, Dictionary<NodeId, long> Held) CountSegments(
        ClusterMetadata state, ReplicationHealth health, UnavailableRanges unavailable)
    {
        ReplicaAssignments assignments = new(state);
        Dictionary<NodeId, long> led = [];
        Dictionary<NodeId, long> held = [];
        foreach ((PartitionId id, TopicMetadata topic, PartitionMetadata partition) in state.Partitions())
        {
            int wanted = assignments.RequiredOf(topic);
            led[partition.Last.Leader.Node] = led.GetValueOrDefault(partition.Last.Leader.Node) + 1;
            foreach (SegmentMetadata segment in partition.Segments.Where(static segment => !segment.IsRemote))
            {
                foreach (NodeId node in segment.Replicas.Nodes)
                {
                    held[node] = held.GetValueOrDefault(node) + 1;
                }

                SegmentId segmentId = new(id, segment.Number);
                health.Count(segmentId, segment.Replicas, wanted);
                if (unavailable.TryAdd(topic, partition, segmentId, segment))
                {
                    health.ExcludeRepairs(segmentId, segment.Replicas);
                }
            }
        }

        return (led, held);
    }

    private ClusterNodeDocument WithMismatch(ClusterNodeDocument node) =>
        node is { Status: not "removed", Problem: null } && Mismatches.ProblemOf(new NodeId(node.Id)) is { } problem
            ? node with { Condition = ClusterMismatches.Condition, Problem = problem }
            : node;

    private static ClusterZoneDocument Describe(ZoneLoss zone) =>
        new(zone.Rack, [.. zone.Nodes.Select(static node => node.Value)], zone.CanBeLost, [.. zone.Reasons()]);

    private async Task<ClusterBalancingDocument?> GetBalancingAsync() =>
        group.Status.Leader is { IsNone: false } leader && await Stats.AskAsync(RaftMember.NodeOf(leader)) is { Balancing: { } round }
            ? new ClusterBalancingDocument(round.MovedReplicas, round.MovedBytes, round.PendingReplicas, round.PendingBytes)
            : null;

    private static ClusterNodeDocument Describe(
        NodeMetadata node, bool isLive, MemberSet members, (long Led, long Held) segments, ReplicaRepairReport? report) => new()
    {
        Id = node.Id.Value,
        Name = node.Name,
        Rack = node.Rack,
        Status = StatusOf(node.Status),
        Incarnation = node.Incarnation.Value,
        ClientAddress = node.ClientAddress.ToString(),
        PeerAddress = node.PeerAddress.ToString(),
        IsLive = isLive && node.Status != NodeStatus.Removed,
        SegmentsLed = segments.Led,
        Replicas = segments.Held,
        Lacking = report?.Lacking,
        Damaged = report?.Damaged,
        RaftRole = members.IsVoter(GroupMembers.MemberOf(node)) ? "voter"
            : members.IsLearner(GroupMembers.MemberOf(node)) ? "learner"
            : "none",
    };

    private static string StatusOf(NodeStatus status) => status switch
    {
        NodeStatus.Joining => "joining",
        NodeStatus.Alive => "alive",
        NodeStatus.Draining => "draining",
        _ => "removed",
    };
}
