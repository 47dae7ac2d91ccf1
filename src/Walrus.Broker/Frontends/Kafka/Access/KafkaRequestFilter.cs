using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka;
using Walrus.Security;
using ScheduleNames = Walrus.Protocol.ScheduleNames;

namespace Walrus.Broker.Frontends.Kafka.Access;

/// <summary>A request without its forbidden items.</summary>
/// <param name="Request">The items to execute. The original object when all are allowed.</param>
/// <param name="Add">Adds an error for each removed item to the response; null when none was removed.</param>
internal readonly record struct FilteredRequest(object Request, Func<IKafkaResponse, IKafkaResponse>? Add);

/// <summary>Authorizes each item of a request, and filters the lists in a response.</summary>
internal static class KafkaRequestFilter
{
    private const KafkaError TopicDenied = KafkaError.TopicAuthorizationFailed;
    private const KafkaError GroupDenied = KafkaError.GroupAuthorizationFailed;
    private const int NoRights = MetadataResponse.RightsNotRequested;

    /// <summary>Removes the forbidden items from a request.</summary>
    /// <param name="request">The decoded request.</param>
    /// <param name="may">The client's rights.</param>
    /// <param name="ids">
    /// The names of the topics that the request identifies by ID. A topic with an unresolved ID is removed too, because the handler might
    /// resolve the ID a moment later and serve the topic without authorization.
    /// </param>
    public static FilteredRequest Split(object request, KafkaRights may, TopicIds ids) =>
        SplitRecords(request, may, ids) ?? SplitTopics(request, may, ids) ?? SplitGroups(request, may)
        ?? SplitTransactions(request, may) ?? new(request, null);

    /// <summary>Removes what the client may not describe from a response, and fills in its authorized operations.</summary>
    public static IKafkaResponse Show(IKafkaResponse response, object request, KafkaRights may) => response switch
    {
        MetadataResponse metadata => metadata with
        {
            Topics = [.. metadata.Topics
                .Where(topic => request is MetadataRequest { Topics: not null } || may.Topic(Operation.Describe, topic.Name!))
                .Select(topic => topic is { Rights: not NoRights, Name: { } name } ? topic with { Rights = may.BitsOf(name) } : topic)],
            ClusterRights = metadata.ClusterRights == NoRights ? NoRights : may.BitsOfCluster(),
        },
        DescribeClusterResponse { Rights: not NoRights } cluster => cluster with { Rights = may.BitsOfCluster() },
        ListGroupsResponse list when !may.Cluster(Operation.Describe) =>
            list with { Groups = [.. list.Groups.Where(group => may.Group(Operation.Describe, group.Group))] },
        DescribeGroupsResponse described => new DescribeGroupsResponse(
            [.. described.Groups.Select(group => group.Rights == NoRights ? group : group with { Rights = may.BitsOfGroup(group.Group) })]),
        ConsumerGroupDescribeResponse described =>
            new ConsumerGroupDescribeResponse([.. described.Groups.Select(group => Show(group, may))]),
        ShareGroupDescribeResponse described => new ShareGroupDescribeResponse([.. described.Groups.Select(group => Show(group, may))]),
        OffsetFetchResponse offsets => ShowOffsets(offsets, (OffsetFetchRequest)request, may),
        ListTransactionsResponse list =>
            list with { Transactions = [.. list.Transactions.Where(one => may.Transaction(Operation.Describe, one.TransactionalId))] },
        DescribeTransactionsResponse described => new DescribeTransactionsResponse([.. described.Transactions.Select(one =>
            one with { Topics = [.. one.Topics.Where(topic => may.Topic(Operation.Describe, topic.Topic))] })]),
        _ => response,
    };

    /// <summary>Builds an error result for each partition of <paramref name="topics"/>.</summary>
    public static TopicItems<TOut>[] Errors<TIn, TOut>(IEnumerable<TopicItems<TIn>> topics, Func<TIn, TOut> errorOf) =>
        [.. topics.Select(topic => new TopicItems<TOut>(topic.Topic, [.. topic.Partitions.Select(errorOf)]))];

    private static FilteredRequest? SplitRecords(object request, KafkaRights may, TopicIds ids) => request switch
    {
        ProduceRequest produce when Divide(produce.Topics, may, Operation.Write) is var (rest, denied) =>
            Filtered<ProduceResponse>(produce with { Topics = rest }, response => response with
            {
                Topics = [.. response.Topics, .. Errors(denied, static item => new ProducedPartition(item.Partition, TopicDenied))],
            }),
        FetchRequest fetch when Divide(fetch.Topics, topic => ids.Allows(may, Operation.Read, topic.Topic)) is var (rest, denied) =>
            // Incremental Fetch responses could not keep reporting the denied topics, so this client gets no fetch session.
            Filtered<FetchResponse>(fetch.WithoutSession() with { Topics = rest }, response => response with
            {
                Topics = [.. response.Topics, .. denied.Select(topic => new FetchedTopic(
                    topic.Topic, [.. topic.Partitions.Select(item => new FetchedPartition(item.Partition, ids.ErrorOf(topic.Topic)))]))],
            }),
        ListOffsetsRequest list when Divide(list.Topics, may, Operation.Describe) is var (rest, denied) =>
            Filtered<ListOffsetsResponse>(list with { Topics = rest }, response =>
                new([.. response.Topics, .. Errors(denied, static item => new FoundOffset(item.Partition, TopicDenied))])),
        OffsetForLeaderEpochRequest epochs when Divide(epochs.Topics, may, Operation.Describe) is var (rest, denied) =>
            Filtered<OffsetForLeaderEpochResponse>(epochs with { Topics = rest }, response =>
                new([.. response.Topics, .. Errors(denied, static item => new EpochEnd(item.Partition, TopicDenied))])),
        DeleteRecordsRequest delete when Divide(delete.Topics, may, Operation.Delete) is var (rest, denied) =>
            Filtered<DeleteRecordsResponse>(delete with { Topics = rest }, response =>
                new([.. response.Topics, .. Errors(denied, static item => new NewStart(item.Partition, -1, TopicDenied))])),
        _ => null,
    };

    private static FilteredRequest? SplitTopics(object request, KafkaRights may, TopicIds ids) => request switch
    {
        MetadataRequest { Topics: { } topics } metadata
            when Divide(topics, topic => ids.Allows(may, Operation.Describe, topic)) is var (rest, denied) =>
            Filtered<MetadataResponse>(metadata with { Topics = rest }, response => response with
            {
                Topics = [.. response.Topics, .. denied.Select(topic =>
                    new MetadataTopic(ids.ErrorOf(topic), topic.Name, topic.Id, IsInternal: false, [], NoRights))],
            }),
        CreateTopicsRequest create when Divide(create.Topics, topic => MayCreate(topic, may)) is var (rest, denied) =>
            Filtered<CreateTopicsResponse>(create with { Topics = rest }, response =>
                new([.. response.Topics, .. denied.Select(static topic => new CreatedTopic(topic.Name, TopicDenied))])),
        DeleteTopicsRequest delete when Divide(delete.Topics, topic => ids.Allows(may, Operation.Delete, topic)) is var (rest, denied) =>
            Filtered<DeleteTopicsResponse>(delete with { Topics = rest }, response =>
                new([.. response.Topics, .. denied.Select(topic => new DeletedTopic(topic, ids.ErrorOf(topic)))])),
        CreatePartitionsRequest create when Divide(create.Topics, topic => may.Topic(Operation.Alter, topic.Name)) is var (rest, denied) =>
            Filtered<CreatePartitionsResponse>(create with { Topics = rest }, response =>
                new([.. response.Topics, .. denied.Select(static topic => new TopicOutcome(topic.Name, TopicDenied))])),
        DescribeConfigsRequest describe
            when Divide(describe.Resources, item => Allows(may, Operation.DescribeConfigs, item.Type, item.Name)) is var (rest, denied) =>
            Filtered<DescribeConfigsResponse>(describe with { Resources = rest }, response => response with
            {
                Resources = [.. response.Resources, .. denied.Select(static item =>
                    new DescribedResource(ErrorOf(item.Type), item.Type, item.Name, []))],
            }),
        AlterConfigsRequest alter when Divide(alter.Resources, item => Check(item, may) == KafkaError.None) is var (rest, denied) =>
            Filtered<AlterConfigsResponse>(alter with { Resources = rest }, response => new(
                [.. response.Resources, .. denied.Select(item => new AlteredResource(item.Type, item.Name, Check(item, may)))])),
        _ => null,
    };

    private static FilteredRequest? SplitGroups(object request, KafkaRights may) => request switch
    {
        FindCoordinatorRequest { Kind: FindCoordinatorRequest.Group } find =>
            SplitKeys(find, key => may.Group(Operation.Describe, key), GroupDenied),
        FindCoordinatorRequest { Kind: FindCoordinatorRequest.Transaction } find =>
            SplitKeys(find, key => may.Transaction(Operation.Describe, key), KafkaError.TransactionalIdAuthorizationFailed),
        OffsetCommitRequest commit when Divide(commit.Topics, may, Operation.Read) is var (rest, denied) =>
            Filtered<OffsetCommitResponse>(commit with { Topics = rest }, response =>
                new([.. response.Topics, .. Errors(denied, static item => new PartitionError(item.Partition, TopicDenied))])),
        OffsetDeleteRequest delete when Divide(delete.Topics, may, Operation.Read) is var (rest, denied) =>
            Filtered<OffsetDeleteResponse>(delete with { Topics = rest }, response => response.Error != KafkaError.None ? response
                : new(KafkaError.None, [.. response.Topics, .. Errors(denied, static item => new PartitionError(item, TopicDenied))])),
        OffsetFetchRequest fetch when Divide(fetch.Groups, query => may.Group(Operation.Describe, query.Group)) is var (rest, denied) =>
            Filtered<OffsetFetchResponse>(fetch with { Groups = rest }, response =>
                new([.. response.Groups, .. denied.Select(static query => new GroupPositions(query.Group, GroupDenied, []))])),
        DescribeGroupsRequest describe when Divide(describe.Groups, group => may.Group(Operation.Describe, group)) is var (rest, denied) =>
            Filtered<DescribeGroupsResponse>(describe with { Groups = rest }, response => new(
                [.. response.Groups, .. denied.Select(static group => new DescribedGroup(GroupDenied, group, "", "", "", [], NoRights))])),
        ConsumerGroupDescribeRequest describe when Divide(describe.Groups, group => may.Group(Operation.Describe, group)) is var (
            rest, denied) =>
            Filtered<ConsumerGroupDescribeResponse>(describe with { Groups = rest }, response =>
                new([.. response.Groups, .. denied.Select(static group => new DescribedConsumerGroup(GroupDenied, group))])),
        ShareGroupDescribeRequest describe
            when Divide(describe.Groups, group => may.Group(Operation.Describe, group)) is var (rest, denied) =>
            Filtered<ShareGroupDescribeResponse>(describe with { Groups = rest }, response =>
                new([.. response.Groups, .. denied.Select(static group => new DescribedConsumerGroup(GroupDenied, group))])),
        DescribeShareGroupOffsetsRequest describe
            when Divide(describe.Groups, query => may.Group(Operation.Describe, query.Group)) is var (rest, denied) =>
            Filtered<DescribeShareGroupOffsetsResponse>(describe with { Groups = rest }, response =>
                new([.. response.Groups, .. denied.Select(static query => new ShareGroupOffsets(query.Group, [], new(GroupDenied)))])),
        DeleteGroupsRequest delete when Divide(delete.Groups, group => may.Group(Operation.Delete, group)) is var (rest, denied) =>
            Filtered<DeleteGroupsResponse>(delete with { Groups = rest }, response =>
                new([.. response.Groups, .. denied.Select(static group => new DeletedGroup(group, GroupDenied))])),
        _ => null,
    };

    private static FilteredRequest? SplitTransactions(object request, KafkaRights may) => request switch
    {
        TxnOffsetCommitRequest commit when Divide(commit.Topics, may, Operation.Read) is var (rest, denied) =>
            Filtered<PartitionErrorsResponse>(commit with { Topics = rest }, response =>
                new([.. response.Topics, .. Errors(denied, static item => new PartitionError(item.Partition, TopicDenied))])),
        DescribeProducersRequest describe when Divide(describe.Topics, may, Operation.Read) is var (rest, denied) =>
            Filtered<DescribeProducersResponse>(describe with { Topics = rest }, response =>
                new([.. response.Topics, .. Errors(denied, static item => new PartitionProducers(item, TopicDenied, []))])),
        DescribeTransactionsRequest describe
            when Divide(describe.TransactionalIds, id => may.Transaction(Operation.Describe, id)) is var (rest, denied) =>
            Filtered<DescribeTransactionsResponse>(describe with { TransactionalIds = rest }, response => new(
            [
                .. response.Transactions,
                .. denied.Select(static id => new DescribedTransaction(KafkaError.TransactionalIdAuthorizationFailed, id)),
            ])),
        _ => null,
    };

    private static FilteredRequest? SplitKeys(FindCoordinatorRequest find, Func<string, bool> isAllowed, KafkaError error) =>
        Divide(find.Keys, isAllowed) is var (rest, denied)
            ? Filtered<FindCoordinatorResponse>(find with { Keys = rest }, response =>
                new([.. response.Found, .. denied.Select(key => new FoundCoordinator(key, error, null))]))
            : null;

    /// <summary>
    /// Removes unauthorized topics from an OffsetFetch response. Those that the request names explicitly get TOPIC_AUTHORIZATION_FAILED.
    /// These errors are built from the request, so they reveal nothing about the stored offsets.
    /// </summary>
    private static OffsetFetchResponse ShowOffsets(OffsetFetchResponse response, OffsetFetchRequest request, KafkaRights may)
    {
        Dictionary<string, IReadOnlyList<TopicPartitions>?> named = request.Groups
            .DistinctBy(static query => query.Group, StringComparer.Ordinal)
            .ToDictionary(static query => query.Group, static query => query.Topics, StringComparer.Ordinal);
        return new OffsetFetchResponse([.. response.Groups.DistinctBy(static group => group.Group, StringComparer.Ordinal).Select(Show)]);

        GroupPositions Show(GroupPositions group) => group.Error == GroupDenied ? group : group with
        {
            Topics =
            [
                .. group.Topics.Where(topic => may.Topic(Operation.Describe, topic.Topic)),
                .. NoOffsets((named[group.Group] ?? []).Where(topic => !may.Topic(Operation.Describe, topic.Topic)), TopicDenied),
            ],
        };
    }

    /// <summary>OffsetFetch results that report <paramref name="error"/> for each partition.</summary>
    public static TopicItems<CommittedPosition>[] NoOffsets(IEnumerable<TopicPartitions> topics, KafkaError error) =>
    [
        .. topics.Select(topic => new TopicItems<CommittedPosition>(
            topic.Topic, [.. topic.Partitions.Select(partition => new CommittedPosition(partition, -1, -1, "") { Error = error })])),
    ];

    /// <summary>As in Kafka, a group is hidden as a whole if the client may not describe one of its topics.</summary>
    private static DescribedConsumerGroup Show(DescribedConsumerGroup group, KafkaRights may) =>
        group.Members.SelectMany(
            static member => member.Assignment.Concat(member.Target).Select(static topic => topic.Name).Concat(member.Topics))
            .All(topic => may.Topic(Operation.Describe, topic))
            ? group.Rights == NoRights ? group : group with { Rights = may.BitsOfGroup(group.Group) }
            : new DescribedConsumerGroup(TopicDenied, group.Group);

    private static bool MayCreate(NewTopic topic, KafkaRights may) =>
        may.CreateTopic(topic.Name) && topic.Configs.All(config => MaySet(existing: null, config.Name, config.Value, may));

    /// <summary>The broker writes dead letters, and copies scheduled records, on behalf of the user who has configured that.</summary>
    private static bool MaySet(string? existing, string config, string? value, KafkaRights may) => value?.Trim() switch
    {
        [_, ..] topic when config == ScheduleNames.Target =>
            may.Topic(Operation.Write, topic) && (existing is null || may.Topic(Operation.Read, existing)),
        [_, ..] topic when config == QueueConfig.DeadLetterTopic.Name => may.Topic(Operation.Write, topic),
        _ => true,
    };

    private static KafkaError Check(ConfigChanges item, KafkaRights may) =>
        !Allows(may, Operation.AlterConfigs, item.Type, item.Name) ? ErrorOf(item.Type)
        : !item.Changes.All(change => MaySet(item.Name, change.Name, change.Value, may)) ? TopicDenied
        : KafkaError.None;

    private static bool Allows(KafkaRights may, Operation operation, ConfigResource type, string name) => type switch
    {
        ConfigResource.Topic => may.Topic(operation, name),
        ConfigResource.Group => may.Group(operation, name),
        _ => may.Cluster(operation),
    };

    private static KafkaError ErrorOf(ConfigResource type) =>
        type switch { ConfigResource.Topic => TopicDenied, ConfigResource.Group => GroupDenied,
            _ => KafkaError.ClusterAuthorizationFailed };

    private static FilteredRequest Filtered<T>(object request, Func<T, T> add)
        where T : IKafkaResponse => new(request, response => add((T)response));

    private static (TopicItems<T>[] Allowed, TopicItems<T>[] Denied)? Divide<T>(
        IReadOnlyList<TopicItems<T>> topics, KafkaRights may, Operation operation) =>
        Divide(topics, topic => may.Topic(operation, topic.Topic));

    /// <summary>Splits the items into allowed and denied ones. Returns null when all items are allowed.</summary>
    private static (T[] Allowed, T[] Denied)? Divide<T>(IReadOnlyList<T> items, Func<T, bool> isAllowed)
    {
        if (items.All(isAllowed))
        {
            return null;
        }

        ILookup<bool, T> parts = items.ToLookup(isAllowed);
        return ([.. parts[true]], [.. parts[false]]);
    }
}
