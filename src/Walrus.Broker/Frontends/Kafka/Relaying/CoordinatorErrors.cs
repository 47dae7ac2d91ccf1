using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Relaying;

/// <summary>Responses to group and transaction requests that no coordinator could serve.</summary>
internal static class CoordinatorErrors
{
    /// <summary>The response that reports <paramref name="error"/> for every item of the request.</summary>
    public static IKafkaResponse Reject(object request, KafkaError error) => request switch
    {
        JoinGroupRequest join => new JoinGroupResponse(error) { MemberId = join.MemberId },
        SyncGroupRequest => SyncGroupResponse.Failed(error),
        HeartbeatRequest => new HeartbeatResponse(error),
        ConsumerGroupHeartbeatRequest or ShareGroupHeartbeatRequest => new ConsumerGroupHeartbeatResponse(error),
        ShareGroupDescribeRequest describe =>
            new ShareGroupDescribeResponse([.. describe.Groups.Select(group => new DescribedConsumerGroup(error, group))]),
        ConsumerGroupDescribeRequest describe =>
            new ConsumerGroupDescribeResponse([.. describe.Groups.Select(group => new DescribedConsumerGroup(error, group))]),
        LeaveGroupRequest => new LeaveGroupResponse(error, []),
        OffsetCommitRequest commit => new OffsetCommitResponse(Errors(commit.Topics, error)),
        OffsetDeleteRequest => new OffsetDeleteResponse(error, []),
        OffsetFetchRequest fetch => new OffsetFetchResponse([.. fetch.Groups.Select(query => Unavailable(query, fetch.RequiresStable))]),
        DescribeGroupsRequest describe => new DescribeGroupsResponse(
            [.. describe.Groups.Select(group => new DescribedGroup(error, group, "", "", "", [], MetadataResponse.RightsNotRequested))]),
        DeleteGroupsRequest delete => new DeleteGroupsResponse([.. delete.Groups.Select(group => new DeletedGroup(group, error))]),
        TxnOffsetCommitRequest commit => new PartitionErrorsResponse(Errors(commit.Topics, error)),
        InitProducerIdRequest => new InitProducerIdResponse(error),
        AddPartitionsToTxnRequest add => add.Respond((_, _) => error),
        AddOffsetsToTxnRequest => new AddOffsetsToTxnResponse(error),
        EndTxnRequest => new EndTxnResponse(error, ProducerIdentity.None),
        DescribeTransactionsRequest describe =>
            new DescribeTransactionsResponse([.. describe.TransactionalIds.Select(id => new DescribedTransaction(error, id))]),
        _ => throw new InvalidOperationException($"{request.GetType().Name} is not a coordinator request."),
    };

    /// <summary>
    /// The OffsetFetch result for a group whose coordinator is unavailable. The error is always COORDINATOR_LOAD_IN_PROGRESS, because after
    /// NOT_COORDINATOR librdkafka does not retry and leaves the partitions unread. This node forwards the retry to the coordinator.
    /// </summary>
    /// <remarks>
    /// Each partition has an error too, because Sarama ignores the group's. If librdkafka's assignment has changed since the request, it
    /// asks again only for unstable partitions.
    /// </remarks>
    public static GroupPositions Unavailable(GroupPositionsQuery query, bool requiresStable)
    {
        return new GroupPositions(
            query.Group,
            KafkaError.CoordinatorLoading,
            [.. (query.Topics ?? []).Select(topic => new TopicItems<CommittedPosition>(topic.Topic, [.. topic.Partitions.Select(Of)]))]);

        CommittedPosition Of(int partition) =>
            requiresStable ? Unstable(partition) : new(partition, -1, -1, "") { Error = KafkaError.CoordinatorLoading };
    }

    /// <summary>The OffsetFetch result for a partition without a stable offset.</summary>
    public static CommittedPosition Unstable(int partition) => new(partition, -1, -1, "") { Error = KafkaError.UnstableOffsetCommit };

    private static TopicItems<PartitionError>[] Errors(IEnumerable<TopicItems<CommittedPosition>> topics, KafkaError error) =>
    [
        .. topics.Select(topic => new TopicItems<PartitionError>(
            topic.Topic, [.. topic.Partitions.Select(position => new PartitionError(position.Partition, error))])),
    ];
}
