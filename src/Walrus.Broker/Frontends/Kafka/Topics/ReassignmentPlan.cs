using System.Collections.Immutable;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Topics;

/// <summary>The validated part of an AlterPartitionReassignments request that concerns one topic.</summary>
/// <param name="Outcomes">The result of the validation for each requested partition.</param>
/// <param name="Accepted">The changes to propose.</param>
/// <param name="SetsFactor">Whether they change the topic's replication factor.</param>
internal sealed record ReassignmentPlan(PartitionOutcome[] Outcomes, ImmutableArray<PartitionReassignment> Accepted, bool SetsFactor)
{
    /// <summary>
    /// Validates the request. All partitions of a topic share one factor, so a request may raise it for all by naming some, but must name
    /// every partition to lower it.
    /// </summary>
    public static ReassignmentPlan Of(ClusterMetadata state, TopicMetadata topic, IReadOnlyList<Reassignment> request, bool mayChangeFactor)
    {
        int factor = PartitionReplicas.FactorOf(state, topic);
        PartitionOutcome[] outcomes = [.. request.Select(one => Check(state, topic, one))];
        Reassignment[] moves = [.. request.Where((one, at) => outcomes[at].Error == KafkaError.None && one.Replicas is not null)];
        int? wanted = moves.Select(static one => one.Replicas!.Count).Distinct().ToArray() is [var only] ? only : null;
        string? problem = !mayChangeFactor ? $"the request does not allow a change of the replication factor from {factor}"
            : wanted is null ? "all partitions of a topic have one replication factor: give each the same number of replicas"
            : wanted < factor && moves.DistinctBy(static one => one.Partition).Count() < topic.Partitions.Length
                ? $"all partitions of a topic have one replication factor: name all {topic.Partitions.Length} to lower it from {factor}"
            : null;
        outcomes =
        [
            .. outcomes.Zip(request, (outcome, one) =>
                problem is not null && outcome.Error == KafkaError.None && one.Replicas is { } nodes && nodes.Count != factor
                    ? new PartitionOutcome(one.Partition, KafkaError.InvalidReplicationFactor, problem)
                    : outcome),
        ];

        // If a request repeats a partition, its last entry applies.
        ImmutableArray<PartitionReassignment> accepted =
        [
            .. request.Where((_, at) => outcomes[at].Error == KafkaError.None).Reverse().DistinctBy(static one => one.Partition).Reverse()
                .Select(one => new PartitionReassignment(new PartitionNumber(one.Partition), NodesOf(state, topic, one))),
        ];
        return new ReassignmentPlan(outcomes, accepted, problem is null && wanted != factor);
    }

    /// <summary>A cancellation after the rollover is a reassignment back, because both the old and the new nodes have records.</summary>
    private static ImmutableArray<NodeId> NodesOf(ClusterMetadata state, TopicMetadata topic, Reassignment one) => one.Replicas is { } nodes
        ? [.. nodes.Select(static node => new NodeId(node))]
        : ReassignmentProgress.FindWayBack(state, topic.PartitionId(one.Partition));

    private static PartitionOutcome Check(ClusterMetadata state, TopicMetadata topic, Reassignment wanted)
    {
        if ((uint)wanted.Partition >= topic.Partitions.Length)
        {
            return new(wanted.Partition, KafkaError.UnknownTopicOrPartition);
        }

        if (wanted.Replicas is not { } nodes)
        {
            bool isOngoing = ReassignmentProgress.IsOngoing(state, topic.PartitionId(wanted.Partition));
            return new(wanted.Partition, isOngoing ? KafkaError.None : KafkaError.NoReassignmentInProgress);
        }

        string? problem = nodes.Count is 0 or > NodeId.ReplicationFactorMax || nodes.Distinct().Count() < nodes.Count
                ? $"a partition needs 1 to {NodeId.ReplicationFactorMax} distinct replicas"
            : nodes.Where(node => state.FindNode(new NodeId(node)) is not { Status: NodeStatus.Alive }).ToArray() is [var other, ..]
                ? $"broker {other} is not an active node of this cluster: see `walrus-cli cluster status`"
            : null;
        return new(wanted.Partition, problem is null ? KafkaError.None : KafkaError.InvalidReplicaAssignment, problem);
    }
}
