using Walrus.Broker.Frontends.Kafka.Records;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Topics;

/// <summary>Handles Metadata and DescribeCluster.</summary>
internal sealed class MetadataHandler(KafkaContext context, Brokers brokers, TopicCreation creation) : IKafkaHandler
{
    // Authorized-operations bit fields with every operation allowed. The authorizer narrows them for an authenticated user.
    private const int AllTopicRights = 0b1101_1111_1000;
    private const int AllClusterRights = 0b1_1111_1010_0000;
    private const short IdsFrom = 12;

    /// <inheritdoc/>
    public IEnumerable<ApiKey> Keys => [ApiKey.Metadata, ApiKey.DescribeCluster];

    private int Controller => Brokers.IdOf(ClientRouting.ControllerOf(context.View, context.Time.GetUtcNow()));

    /// <inheritdoc/>
    public ValueTask<KafkaReply> HandleAsync(KafkaCall call) => call.Fields is DescribeClusterRequest cluster
        ? new ValueTask<KafkaReply>(new KafkaReply(Describe(cluster, call.Client)))
        : DescribeAsync((MetadataRequest)call.Fields, call);

    private DescribeClusterResponse Describe(DescribeClusterRequest request, ClientOrigin client)
    {
        const KafkaError MismatchedEndpoint = (KafkaError)114;
        IReadOnlyList<KafkaBroker> all = brokers.All(client);
        return new DescribeClusterResponse(
            request.Endpoints == DescribeClusterRequest.Brokers ? KafkaError.None : MismatchedEndpoint,
            DescribeClusterRequest.Brokers,
            context.View.State.Cluster.ToString(),
            Controller,
            all,
            request.WantsRights ? AllClusterRights : MetadataResponse.RightsNotRequested);
    }

    private async ValueTask<KafkaReply> DescribeAsync(MetadataRequest request, KafkaCall call)
    {
        if (request.Topics is { } asked && asked.Any(topic => topic.Id != Guid.Empty) && call.Header.Version < IdsFrom)
        {
            return new KafkaReply(new MetadataResponse(
                [], null, -1, [.. asked.Select(topic => Unknown(KafkaError.InvalidRequest, topic))], MetadataResponse.RightsNotRequested));
        }

        int rights = request.WantsTopicRights ? AllTopicRights : MetadataResponse.RightsNotRequested;
        List<MetadataTopic> topics = [];
        if (request.Topics is null)
        {
            // If this node cannot catch up, return its stale topic list anyway. Metadata responses have no top-level error code, and
            // clients need a response to move away from an isolated node.
            _ = await context.Topics.TryCatchUpAsync();
            ClusterMetadata state = context.View.State;
            topics.AddRange(state.Topics.Values.Where(topic => !topic.IsInternal).Select(topic => Describe(state, topic, rights)));
            if (MirrorMaker.IsSourceAdmin(call.Header.ClientId))
            {
                MirrorMaker.HideNativeNames(topics, context.Log);
                MirrorMaker.HideSchedules(topics, state, context.Log);
            }
        }
        else
        {
            TopicFinder finder = new(context);
            foreach (TopicReference reference in request.Topics)
            {
                topics.Add(await FindAsync(finder, reference, request.MayCreate, rights, call.Header.Version));
            }
        }

        IReadOnlyList<KafkaBroker> all = brokers.All(call.Client);
        return new KafkaReply(new MetadataResponse(
            all,
            context.View.State.Cluster.ToString(),
            Controller,
            topics,
            request.WantsClusterRights ? AllClusterRights : MetadataResponse.RightsNotRequested));
    }

    private async ValueTask<MetadataTopic> FindAsync(
        TopicFinder finder, TopicReference reference, bool mayCreate, int rights, short version)
    {
        (TopicMetadata? topic, KafkaError error) = await finder.FindAsync(reference, KafkaError.LeaderNotAvailable);
        ClusterMetadata state = context.View.State;
        if (topic is { IsInternal: false } && state.FindTopic(topic.Id) is { } current)
        {
            return Describe(state, current, rights);
        }

        if (reference.Name is { } name && !KafkaNames.IsValid(name))
        {
            return Unknown(KafkaError.InvalidTopic, reference);
        }

        if (error == KafkaError.UnknownTopicOrPartition && reference.Name is not null && mayCreate && context.Options.CreatesTopics
            && !KafkaNames.IsReserved(reference.Name))
        {
            CreatedTopic created = await creation.CreateAsync(new NewTopic(reference.Name, -1, -1, [], []), validateOnly: false);
            bool isPending = created.Error is KafkaError.None or KafkaError.TopicAlreadyExists or KafkaError.RequestTimedOut;
            error = isPending ? PendingError(version) : created.Error;
        }

        return Unknown(error == KafkaError.None ? KafkaError.UnknownTopicOrPartition : error, reference);
    }

    /// <summary>
    /// The error of a topic that this request creates. Kafka 4 reports it as unknown, and Kafka with ZooKeeper as leaderless. kafkajs,
    /// whose newest version is 6, retries a subscription only after the latter.
    /// </summary>
    private static KafkaError PendingError(short version) =>
        version <= 6 ? KafkaError.LeaderNotAvailable : KafkaError.UnknownTopicOrPartition;

    private static MetadataTopic Unknown(KafkaError error, TopicReference topic) =>
        new(error, topic.Name, topic.Id, IsInternal: false, [], MetadataResponse.RightsNotRequested);

    private MetadataTopic Describe(ClusterMetadata state, TopicMetadata topic, int rights)
    {
        int factor = PartitionReplicas.FactorOf(state, topic);
        return new MetadataTopic(
            KafkaError.None,
            topic.Name.Value,
            topic.Uuid.Value,
            topic.IsInternal,
            [.. topic.Partitions.Select((partition, number) => Describe(state, topic.PartitionId(number), partition, factor))],
            rights);
    }

    private MetadataPartition Describe(ClusterMetadata state, PartitionId id, PartitionMetadata partition, int factor)
    {
        IClusterView view = context.View;
        NodeId? leader =
            PartitionReplicas.IsOffline(view, partition) ? null : ClientRouting.LeaderOf(view, partition, context.Time.GetUtcNow());
        (NodeId[] replicas, NodeId[] inSync) =
            context.Census?.Describe(state, id, factor, leader) ?? PartitionReplicas.Of(state, id, factor, leader, view.IsLive, []);
        NodeId[] offline =
            inSync.Length == replicas.Length ? [] : Array.FindAll(replicas, replica => replica != leader && !view.IsLive(replica));
        return new MetadataPartition(
            leader is null ? KafkaError.LeaderNotAvailable : KafkaError.None,
            id.Number.Value,
            leader is { } node ? Brokers.IdOf(node) : -1,
            Epochs.NumberOf(partition.Last),
            Array.ConvertAll(replicas, Brokers.IdOf),
            Array.ConvertAll(inSync, Brokers.IdOf),
            Array.ConvertAll(offline, Brokers.IdOf));
    }
}
