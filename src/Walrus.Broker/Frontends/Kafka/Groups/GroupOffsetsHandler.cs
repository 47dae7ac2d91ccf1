using Walrus.Broker.Node.KafkaGroups;
using Walrus.Cluster;
using Walrus.Kafka;
using Walrus.Kafka.Groups;

namespace Walrus.Broker.Frontends.Kafka.Groups;

/// <summary>Handles OffsetCommit, OffsetFetch and OffsetDelete.</summary>
internal sealed class GroupOffsetsHandler(KafkaContext context, GroupHost groups) : IKafkaHandler
{
    /// <inheritdoc/>
    public IEnumerable<ApiKey> Keys => [ApiKey.OffsetCommit, ApiKey.OffsetFetch, ApiKey.OffsetDelete];

    /// <inheritdoc/>
    public async ValueTask<KafkaReply> HandleAsync(KafkaCall call) => new(call.Fields switch
    {
        OffsetCommitRequest commit => await CommitAsync(commit, call.StopWaiting),
        OffsetFetchRequest fetch =>
            new OffsetFetchResponse(await Task.WhenAll(fetch.Groups.Select(query => FetchAsync(query, call.StopWaiting)))),
        OffsetDeleteRequest delete => await DeleteAsync(delete, call.StopWaiting),
        _ => throw new InvalidOperationException($"{call.Fields} is not a group offset request."),
    });

    private async Task<IKafkaResponse> CommitAsync(OffsetCommitRequest request, CancellationToken stopWaiting)
    {
        if (!await ResolveAsync(request.Topics, static position => position.Partition))
        {
            return CoordinatorErrors.Reject(request, KafkaError.CoordinatorNotAvailable);
        }

        List<KeyValuePair<PositionKey, GroupPosition>> positions = [];
        List<TopicItems<PartitionError>> validated = [];
        foreach (TopicItems<CommittedPosition> topic in request.Topics)
        {
            TopicMetadata? known = Find(topic.Topic);
            validated.Add(new TopicItems<PartitionError>(
                topic.Topic, [.. topic.Partitions.Select(position => new PartitionError(position.Partition, Validate(known, position)))]));
            positions.AddRange(topic.Partitions.Where(position => Validate(known, position) == KafkaError.None).Select(position =>
                KeyValuePair.Create(
                    new PositionKey(known!.Id, position.Partition),
                    new GroupPosition(position.Offset, position.LeaderEpoch, position.Metadata ?? ""))));
        }

        return await groups.AskAsync(
            request.Group,
            (table, now, effects, _) => Answer(table.Commit(request.Group, request.Member, positions, now, effects)),
            Answer,
            stopWaiting);

        OffsetCommitResponse Answer(KafkaError error) => new(error == KafkaError.None ? validated :
        [
            .. validated.Select(topic => new TopicItems<PartitionError>(
                topic.Topic,
                [
                    .. topic.Partitions.Select(partition =>
                        partition.Error == KafkaError.None ? partition with { Error = error } : partition),
                ])),
        ]);
    }

    private static KafkaError Validate(TopicMetadata? topic, in CommittedPosition position) =>
        topic?.Find(new PartitionNumber(position.Partition)) is null ? KafkaError.UnknownTopicOrPartition
        : position.Metadata?.Length > KafkaLimits.OffsetMetadataBytesMax ? KafkaError.OffsetMetadataTooLarge
        : KafkaError.None;

    private async Task<GroupPositions> FetchAsync(GroupPositionsQuery query, CancellationToken stopWaiting)
    {
        ClusterMetadata state = context.View.State;
        IKafkaResponse response = await groups.AskAsync(
            query.Group,
            (table, _, _, _) => new OffsetFetchResponse(
                [new GroupPositions(query.Group, KafkaError.None, Positions(query, table.PositionsOf(query.Group), state))]),
            _ => new OffsetFetchResponse([CoordinatorErrors.Unavailable(query)]),
            stopWaiting);
        return ((OffsetFetchResponse)response).Groups[0];
    }

    private static TopicItems<CommittedPosition>[] Positions(
        GroupPositionsQuery query, IReadOnlyDictionary<PositionKey, GroupPosition> known, ClusterMetadata state)
    {
        if (query.Topics is null)
        {
            return
            [
                .. known.GroupBy(item => item.Key.Topic)
                .Select(topic => (Metadata: state.FindTopic(topic.Key), Items: topic))
                .Where(topic => topic.Metadata is not null)
                    .Select(topic =>
                        new TopicItems<CommittedPosition>(
                            topic.Metadata!.Name.Value, [.. topic.Items.Select(item => Of(item.Key.Partition, item.Value))])),
            ];
        }

        return
        [
            .. query.Topics.Select(topic =>
            {
                TopicId id = TopicName.TryParse(topic.Topic, out TopicName name) && state.FindTopic(name) is { } metadata
                    ? metadata.Id
                    : TopicId.None;
                return new TopicItems<CommittedPosition>(topic.Topic, [.. topic.Partitions.Select(partition =>
                    known.TryGetValue(new PositionKey(id, partition), out GroupPosition position)
                        ? Of(partition, position)
                        : new CommittedPosition(partition, -1, -1, ""))]);
            }),
        ];
    }

    private static CommittedPosition Of(int partition, in GroupPosition position) =>
        new(partition, position.Offset, position.LeaderEpoch, position.Metadata);

    private async Task<IKafkaResponse> DeleteAsync(OffsetDeleteRequest request, CancellationToken stopWaiting)
    {
        if (!await ResolveAsync(request.Topics, static partition => partition))
        {
            return CoordinatorErrors.Reject(request, KafkaError.CoordinatorNotAvailable);
        }

        List<(string Topic, PositionKey Key)> positions = [];
        foreach (TopicItems<int> topic in request.Topics)
        {
            TopicMetadata? known = Find(topic.Topic);
            positions.AddRange(topic.Partitions.Select(partition =>
                (topic.Topic, new PositionKey(known?.Find(new PartitionNumber(partition)) is null ? TopicId.None : known.Id, partition))));
        }

        return await groups.AskAsync(
            request.Group,
            (table, _, effects, _) =>
            {
                IReadOnlyList<KafkaError> ends = table.DeletePositions(request.Group, positions, effects, out KafkaError error);
                return new OffsetDeleteResponse(error, error != KafkaError.None ? [] :
                [
                    .. positions.Zip(ends).GroupBy(static item => item.First.Topic, StringComparer.Ordinal)
                    .Select(static topic => new TopicItems<PartitionError>(topic.Key, [.. topic.Select(static item =>
                        new PartitionError(
                            item.First.Key.Partition,
                            item.First.Key.Topic == TopicId.None ? KafkaError.UnknownTopicOrPartition : item.Second))])),
                ]);
            },
            static error => new OffsetDeleteResponse(error, []),
            stopWaiting);
    }

    /// <summary>
    /// Refreshes this node's metadata, once, if the request names an unknown partition. Returns false if it remains uncertain whether the
    /// partition exists.
    /// </summary>
    private async ValueTask<bool> ResolveAsync<T>(IReadOnlyList<TopicItems<T>> topics, Func<T, int> partitionOf) =>
        topics.All(topic => Find(topic.Topic) is { } known && topic.Partitions.All(item => partitionOf(item) < known.Partitions.Length))
        || await context.Topics.TryCatchUpAsync();

    private TopicMetadata? Find(string topic) =>
        TopicName.TryParse(topic, out TopicName name) && context.Topics.Find(name) is { IsInternal: false } known ? known : null;
}
