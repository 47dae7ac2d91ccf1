using Walrus.Cluster;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Topics;

/// <summary>
/// Handles ElectLeaders and the reassignment APIs. They change nothing, because each rollover chooses a partition's leader and replicas
/// again.
/// </summary>
internal sealed class PlacementHandler(KafkaContext context) : IKafkaHandler
{
    private const string NoReassignments = "Walrus places replicas itself: set the topic's replication_factor with `walrus-cli topics "
        + "configure`, or move data off a node with `walrus-cli node drain`";

    /// <inheritdoc/>
    public IEnumerable<ApiKey> Keys => [ApiKey.ElectLeaders, ApiKey.AlterPartitionReassignments, ApiKey.ListPartitionReassignments];

    /// <inheritdoc/>
    public async ValueTask<KafkaReply> HandleAsync(KafkaCall call)
    {
        KafkaError error = await context.Topics.TryCatchUpAsync() ? KafkaError.None : KafkaError.RequestTimedOut;
        return new KafkaReply(call.Fields switch
        {
            ElectLeadersRequest elect => new ElectLeadersResponse(error, error == KafkaError.None ? Elect(elect) : []),
            AlterReassignmentsRequest alter => new AlterReassignmentsResponse(error, alter.MayChangeFactor, error != KafkaError.None ? [] :
                [.. alter.Topics.Select(topic =>
                    new TopicItems<PartitionOutcome>(topic.Topic, [.. topic.Partitions.Select(one => Reassign(topic.Topic, one))]))]),
            _ => new ListReassignmentsResponse(error),
        });
    }

    /// <summary>As in Kafka, a request for all partitions omits those that need no election.</summary>
    private TopicItems<PartitionOutcome>[] Elect(ElectLeadersRequest request) =>
    [
        .. from topic in request.Topics ?? context.View.State.Topics.Values.Where(static topic => !topic.IsInternal)
               .Select(static topic => new TopicPartitions(topic.Name.Value, [.. Enumerable.Range(0, topic.Partitions.Length)]))
           let outcomes = topic.Partitions.Select(partition => Elect(topic.Topic, partition))
               .Where(outcome => request.Topics is not null || outcome.Error != KafkaError.ElectionNotNeeded).ToArray()
           where outcomes.Length > 0
           select new TopicItems<PartitionOutcome>(topic.Topic, outcomes),
    ];

    private PartitionOutcome Elect(string topic, int partition) => Find(topic, partition) switch
    {
        null => new(partition, KafkaError.UnknownTopicOrPartition),
        var open when context.View.IsLive(open.Leader.Node) => new(partition, KafkaError.ElectionNotNeeded),
        _ => new(partition, KafkaError.EligibleLeadersNotAvailable,
            "the partition's leader is down; Walrus elects a new leader automatically when enough replicas are reachable"),
    };

    private PartitionOutcome Reassign(string topic, Reassignment wanted) => Find(topic, wanted.Partition) switch
    {
        null => new(wanted.Partition, KafkaError.UnknownTopicOrPartition),
        _ when wanted.Replicas is null => new(wanted.Partition, KafkaError.NoReassignmentInProgress),
        var open when open.Replicas.Nodes.Select(Brokers.IdOf).Order().SequenceEqual(wanted.Replicas.Order()) =>
            new(wanted.Partition, KafkaError.None),
        _ => new(wanted.Partition, KafkaError.InvalidReplicaAssignment, NoReassignments),
    };

    private SegmentMetadata? Find(string topic, int partition) =>
        context.FindLocally(new TopicReference(Guid.Empty, topic)) is { IsInternal: false } known
            && (uint)partition < known.Partitions.Length
            ? known.Partitions[partition].Last
            : null;
}
