using Walrus.Broker.Kafka.Records;
using Walrus.Cluster;
using Walrus.Kafka;

namespace Walrus.Broker.Kafka.Topics;

/// <summary>Metadata and DescribeCluster: nodes, topics, leaders.</summary>
internal sealed class MetadataHandler(KafkaContext context, Brokers brokers, TopicCreation creation) : IKafkaHandler
{
    // Bits of the operations that every client may do while there are no access lists, as Kafka counts them.
    private const int AllTopicRights = 0b1101_1111_1000;
    private const int AllClusterRights = 0b1_1111_1010_0000;
    private const short IdsFrom = 12;

    /// <inheritdoc/>
    public IEnumerable<ApiKey> Keys => [ApiKey.Metadata, ApiKey.DescribeCluster];

    /// <inheritdoc/>
    public ValueTask<KafkaReply> HandleAsync(KafkaCall call) => call.Fields is DescribeClusterRequest cluster
        ? new ValueTask<KafkaReply>(new KafkaReply(Describe(cluster, call.Client)))
        : DescribeAsync((MetadataRequest)call.Fields, call);

    private DescribeClusterAnswer Describe(DescribeClusterRequest request, ClientOrigin client)
    {
        const KafkaError MismatchedEndpoint = (KafkaError)114;
        IReadOnlyList<KafkaBroker> all = brokers.All(client);
        return new DescribeClusterAnswer(
            request.Endpoints == DescribeClusterRequest.Brokers ? KafkaError.None : MismatchedEndpoint,
            DescribeClusterRequest.Brokers,
            context.View.State.Cluster.ToString(),
            all.Count > 0 ? all[0].Id : -1,
            all,
            request.WantsRights ? AllClusterRights : MetadataAnswer.RightsNotAsked);
    }

    private async ValueTask<KafkaReply> DescribeAsync(MetadataRequest request, KafkaCall call)
    {
        if (request.Topics is { } asked && asked.Any(topic => topic.Id != Guid.Empty) && call.Header.Version < IdsFrom)
        {
            return new KafkaReply(new MetadataAnswer([], null, -1, [.. asked.Select(topic => Unknown(KafkaError.InvalidRequest, topic))], MetadataAnswer.RightsNotAsked));
        }

        int rights = request.WantsTopicRights ? AllTopicRights : MetadataAnswer.RightsNotAsked;
        List<MetadataTopic> topics = [];
        if (request.Topics is null)
        {
            topics.AddRange(context.View.State.Topics.Values.Where(topic => !topic.IsInternal).Select(topic => Describe(topic, rights)));
        }
        else
        {
            foreach (TopicReference reference in request.Topics)
            {
                topics.Add(await FindAsync(reference, request.MayCreate, rights));
            }
        }

        IReadOnlyList<KafkaBroker> all = brokers.All(call.Client);
        return new KafkaReply(new MetadataAnswer(
            all, context.View.State.Cluster.ToString(), all.Count > 0 ? all[0].Id : -1, topics, request.WantsClusterRights ? AllClusterRights : MetadataAnswer.RightsNotAsked));
    }

    private async ValueTask<MetadataTopic> FindAsync(TopicReference reference, bool mayCreate, int rights)
    {
        (TopicMetadata? topic, KafkaError error) = await context.FindAsync(reference);
        if (topic is not null && !topic.IsInternal)
        {
            return Describe(topic, rights);
        }

        if (reference.Name is { } name && !KafkaNames.IsValid(name))
        {
            return Unknown(KafkaError.InvalidTopic, reference);
        }

        if (topic is null && reference.Name is not null && mayCreate && context.Options.CreatesTopics)
        {
            // The client asks again until the topic is there.
            CreatedTopic made = await creation.CreateAsync(new NewTopic(reference.Name, -1, -1, [], []), onlyChecks: false);
            error = made.Error is KafkaError.None or KafkaError.TopicAlreadyExists ? KafkaError.LeaderNotAvailable : made.Error;
        }

        return Unknown(error == KafkaError.None ? KafkaError.UnknownTopicOrPartition : error, reference);
    }

    private static MetadataTopic Unknown(KafkaError error, TopicReference topic) => new(error, topic.Name, topic.Id, IsInternal: false, [], MetadataAnswer.RightsNotAsked);

    private MetadataTopic Describe(TopicMetadata topic, int rights) => new(
        KafkaError.None, topic.Name.Value, topic.Uuid.Value, topic.IsInternal, [.. topic.Partitions.Select((partition, number) => Describe(number, partition.Last))], rights);

    /// <summary>
    /// Any node takes and gives everything, so a partition whose leader is gone for a moment is named with another node: no client stands still for it.
    /// </summary>
    private MetadataPartition Describe(int number, SegmentMetadata open)
    {
        int[] replicas = [.. open.Replicas.Nodes.Select(Brokers.IdOf)];
        int[] live = [.. open.Replicas.Nodes.Where(context.View.IsLive).Select(Brokers.IdOf)];
        NodeId leader = context.View.IsLive(open.Leader.Node) ? open.Leader.Node : context.View.Own.Node;
        return new MetadataPartition(KafkaError.None, number, Brokers.IdOf(leader), Epochs.NumberOf(open), replicas, live, [.. replicas.Except(live)]);
    }
}
