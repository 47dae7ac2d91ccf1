using Walrus.Broker.Frontends.Kafka.Relaying;
using Walrus.Cluster;
using Walrus.Cluster.Coordinators;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;
using Walrus.Kafka.Groups;
using Walrus.Kafka.Transactions;

namespace Walrus.Broker.Frontends.Kafka.Groups;

/// <summary>Handles OffsetCommit, TxnOffsetCommit, OffsetFetch and OffsetDelete.</summary>
internal sealed class GroupOffsetsHandler(KafkaContext context, GroupHost groups) : IKafkaHandler
{
    // TxnOffsetCommit version 4 supports TRANSACTION_ABORTABLE. Version 5 implicitly adds the group to the transaction.
    private const short AbortableFrom = 4;
    private const short AddsFrom = 5;

    /// <summary>The first OffsetCommit version that members of a KIP-848 consumer group may send.</summary>
    private const short EpochsFrom = 9;

    private readonly GroupAudit _audit = new(context);

    /// <inheritdoc/>
    public IEnumerable<ApiKey> Keys => [ApiKey.OffsetCommit, ApiKey.TxnOffsetCommit, ApiKey.OffsetFetch, ApiKey.OffsetDelete];

    /// <inheritdoc/>
    public async ValueTask<KafkaReply> HandleAsync(KafkaCall call) => new(call.Fields switch
    {
        OffsetCommitRequest commit => await CommitAsync(commit, KindOf(call), _audit.IsReset(call, commit), call.StopWaiting),
        TxnOffsetCommitRequest commit => await StageAsync(commit, call),
        OffsetFetchRequest fetch => await FetchAsync(fetch, call),
        OffsetDeleteRequest delete => await DeleteAsync(delete, call.StopWaiting),
        _ => throw new InvalidOperationException($"{call.Fields} is not a group offset request."),
    });

    private static CommitKind KindOf(KafkaCall call) => call switch
    {
        { Header.ClientId: RelayOrigin.RestoreClientId, Client.HostText: RelayOrigin.InternalHost } => CommitKind.Restore,
        { Header.ClientId: RelayOrigin.MirrorClientId, Client.HostText: RelayOrigin.InternalHost } => CommitKind.Mirror,
        { Header.Version: >= EpochsFrom } => CommitKind.WithEpoch,
        _ => CommitKind.WithGeneration,
    };

    private async Task<IKafkaResponse> CommitAsync(
        OffsetCommitRequest request, CommitKind kind, bool isReset, CancellationToken stopWaiting)
    {
        if (await ValidateAsync(request.Topics) is not { } commit)
        {
            return CoordinatorErrors.Reject(request, KafkaError.CoordinatorNotAvailable);
        }

        if (kind == CommitKind.Mirror && !FollowsSource(request))
        {
            return CoordinatorErrors.Reject(request, KafkaError.TopicAuthorizationFailed);
        }

        return await _audit.AskAsync(
            isReset ? "set the offsets of" : null,
            request.Group,
            (table, now, effects, _) => Answer(table.Commit(request.Group, request.Member, commit.Positions, now, effects, kind)),
            Answer,
            stopWaiting);

        OffsetCommitResponse Answer(KafkaError error) => new(commit.Results(error));
    }

    /// <summary>A running mirror's commit can arrive after that of a promotion.</summary>
    private bool FollowsSource(OffsetCommitRequest request) => request.Topics.All(topic =>
        context.View.State.FindTopic(new TopicName(topic.Topic))?.FollowsSourceAt(context.Time.GetUtcNow()) == true);

    private async Task<IKafkaResponse> StageAsync(TxnOffsetCommitRequest request, KafkaCall call)
    {
        if (await ValidateAsync(request.Topics) is not { } commit)
        {
            return CoordinatorErrors.Reject(request, KafkaError.CoordinatorNotAvailable);
        }

        short version = call.Header.Version;
        TransactionResult transaction = await context.Data.Transactions.SendAsync(new JoinTransaction(
            request.TransactionalId, request.Producer, Participant.OfGroup(request.Group), version >= AddsFrom, call.Client.Connection));
        if (transaction.Error != KafkaError.None)
        {
            return Reject(transaction.Error);
        }

        PositionsStaged staged = new(request.Group, request.Producer.Id, transaction.Number, commit.Positions);
        return await groups.AskAsync(
            request.Group,
            (table, now, effects, _) =>
                table.Stage(staged, request.Member, now, effects) is var error && error == KafkaError.InvalidTxnState
                    ? Reject(error) : Answer(error),
            Answer,
            call.StopWaiting);

        PartitionErrorsResponse Answer(KafkaError error) => new(commit.Results(error));

        PartitionErrorsResponse Reject(KafkaError error) =>
            Answer(TransactionErrors.ForParticipant(error, version >= AbortableFrom, KafkaError.CoordinatorLoading));
    }

    /// <summary>Validates each offset of a commit. Returns null if this node cannot determine whether the partitions exist.</summary>
    private async ValueTask<ValidatedCommit?> ValidateAsync(IReadOnlyList<TopicItems<CommittedPosition>> topics)
    {
        if (!await ResolveAsync(topics, static position => position.Partition))
        {
            return null;
        }

        ValidatedCommit commit = new([], []);
        foreach (TopicItems<CommittedPosition> topic in topics)
        {
            TopicMetadata? known = Find(topic.Topic);
            commit.Errors.Add(new TopicItems<PartitionError>(
                topic.Topic, [.. topic.Partitions.Select(position => new PartitionError(position.Partition, Validate(known, position)))]));
            commit.Positions.AddRange(topic.Partitions.Where(position => Validate(known, position) == KafkaError.None).Select(position =>
                KeyValuePair.Create(
                    new PositionKey(known!.Id, position.Partition),
                    new GroupPosition(position.Offset, position.LeaderEpoch, position.Metadata ?? ""))));
        }

        return commit;
    }

    private static KafkaError Validate(TopicMetadata? topic, in CommittedPosition position) =>
        topic?.Find(new PartitionNumber(position.Partition)) is null ? KafkaError.UnknownTopicOrPartition
        : position.Metadata?.Length > KafkaLimits.OffsetMetadataBytesMax ? KafkaError.OffsetMetadataTooLarge
        : KafkaError.None;

    private async Task<IKafkaResponse> FetchAsync(OffsetFetchRequest fetch, KafkaCall call)
    {
        GroupPositions[] found =
            await Task.WhenAll(fetch.Groups.Select(query => FetchAsync(query, fetch.RequiresStable, call.StopWaiting)));
        bool isOffsetsOnly = call is { Header.ClientId: RelayOrigin.OffsetsOnlyClientId, Client.HostText: RelayOrigin.InternalHost };
        return new OffsetFetchResponse(isOffsetsOnly ? Array.ConvertAll(found, WithoutMetadata) : found);
    }

    private static GroupPositions WithoutMetadata(GroupPositions group) => group with
    {
        Topics =
        [
            .. group.Topics.Select(static topic =>
                topic with { Partitions = [.. topic.Partitions.Select(static position => position with { Metadata = "" })] }),
        ],
    };

    private async Task<GroupPositions> FetchAsync(GroupPositionsQuery query, bool requiresStable, CancellationToken stopWaiting)
    {
        ClusterMetadata state = context.View.State;
        IKafkaResponse response = await groups.AskAsync(
            query.Group,
            (table, _, _, _) =>
            {
                KafkaError error = table.CheckFetch(query.Group, query.Member);
                IReadOnlySet<PositionKey> unstable = requiresStable ? table.UnstableOf(query.Group) : new HashSet<PositionKey>();
                return new OffsetFetchResponse(
                    [new(query.Group, error,
                        error == KafkaError.None ? Positions(query, table.PositionsOf(query.Group), unstable, state) : [])]);
            },
            _ => new OffsetFetchResponse([CoordinatorErrors.Unavailable(query, requiresStable)]),
            stopWaiting);
        return ((OffsetFetchResponse)response).Groups[0];
    }

    private static TopicItems<CommittedPosition>[] Positions(
        GroupPositionsQuery query, IReadOnlyDictionary<PositionKey, GroupPosition> known, IReadOnlySet<PositionKey> unstable,
        ClusterMetadata state)
    {
        IEnumerable<TopicPartitions> topics = query.Topics ?? (
            from key in known.Keys.Union(unstable)
            group key.Partition by key.Topic into partitions
            let topic = state.FindTopic(partitions.Key)
            where topic is not null
            select new TopicPartitions(topic.Name.Value, [.. partitions]));
        return
        [
            .. topics.Select(topic =>
            {
                TopicId id = TopicName.TryParse(topic.Topic, out TopicName name) && state.FindTopic(name) is { } metadata
                    ? metadata.Id
                    : TopicId.None;
                return new TopicItems<CommittedPosition>(
                    topic.Topic, [.. topic.Partitions.Select(number => Of(new PositionKey(id, number)))]);
            }),
        ];

        CommittedPosition Of(PositionKey key) =>
            unstable.Contains(key) ? CoordinatorErrors.Unstable(key.Partition)
            : known.TryGetValue(key, out GroupPosition position)
            ? new(key.Partition, position.Offset, position.LeaderEpoch, position.Metadata)
            : new(key.Partition, -1, -1, "");
    }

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

        return await _audit.AskAsync(
            "deleted offsets of",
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

    /// <summary>The valid offsets of a commit, and the validation result of every partition.</summary>
    private sealed record ValidatedCommit(List<KeyValuePair<PositionKey, GroupPosition>> Positions, List<TopicItems<PartitionError>> Errors)
    {
        /// <summary>
        /// Returns each partition's result: its validation error if it has one, and otherwise the coordinator's <paramref name="error"/>.
        /// </summary>
        public List<TopicItems<PartitionError>> Results(KafkaError error) => error == KafkaError.None ? Errors :
        [
            .. Errors.Select(topic => new TopicItems<PartitionError>(
                topic.Topic, [.. topic.Partitions.Select(one => one.Error == KafkaError.None ? one with { Error = error } : one)])),
        ];
    }
}
