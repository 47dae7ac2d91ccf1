namespace Walrus.Kafka;

/// <summary>Finds the error codes in the encoded responses that a node forwards from a group or transaction coordinator.</summary>
public static class CoordinatorResponses
{
    /// <summary>Whether the response body or any of its items reports a <see cref="KafkaFailures.IsFailure">failure</see>.</summary>
    public static bool HasFailure(ApiRange api, short version, ReadOnlyMemory<byte> body)
    {
        KafkaReader from = new(body, version, api.IsFlexible(version));
        return ReadErrors(api.Key, ref from).Any(KafkaFailures.IsFailure);
    }

    private static IEnumerable<KafkaError> ReadErrors(ApiKey key, ref KafkaReader from) => key switch
    {
        ApiKey.JoinGroup => [ReadFirstError(ref from, throttledFrom: 2)],
        ApiKey.SyncGroup or ApiKey.Heartbeat => [ReadFirstError(ref from, throttledFrom: 1)],
        ApiKey.LeaveGroup => [ReadFirstError(ref from, throttledFrom: 1), .. from.Version >= 3 ? from.Structs(ReadMemberError) : []],
        ApiKey.ConsumerGroupHeartbeat or ApiKey.ShareGroupHeartbeat or ApiKey.InitProducerId or ApiKey.AddOffsetsToTxn or ApiKey.EndTxn =>
            [ReadFirstError(ref from, throttledFrom: 0)],
        ApiKey.OffsetCommit => ErrorsOf(OffsetCommitResponse.Read(ref from).Topics),
        ApiKey.TxnOffsetCommit or ApiKey.AddPartitionsToTxn => ErrorsOf(PartitionErrorsResponse.Read(ref from).Topics),
        ApiKey.OffsetDelete => ErrorsOf(OffsetDeleteResponse.Read(ref from)),
        ApiKey.OffsetFetch => OffsetFetchResponse.Read(ref from).Groups.SelectMany(ErrorsOf),
        ApiKey.DescribeGroups => DescribeGroupsResponse.Read(ref from).Groups.Select(static item => item.Error),
        ApiKey.ConsumerGroupDescribe => ConsumerGroupDescribeResponse.Read(ref from).Groups.Select(static item => item.Error),
        ApiKey.ShareGroupDescribe => ShareGroupDescribeResponse.Read(ref from).Groups.Select(static item => item.Error),
        ApiKey.DeleteGroups => DeleteGroupsResponse.Read(ref from).Groups.Select(static item => item.Error),
        ApiKey.DescribeTransactions => DescribeTransactionsResponse.Read(ref from).Transactions.Select(static item => item.Error),
        _ => [],
    };

    /// <summary><paramref name="throttledFrom"/> is the first version in which the throttle time precedes the error code.</summary>
    private static KafkaError ReadFirstError(ref KafkaReader from, short throttledFrom)
    {
        if (from.Version >= throttledFrom)
        {
            _ = from.Int32();
        }

        return (KafkaError)from.Int16();
    }

    private static KafkaError ReadMemberError(ref KafkaReader from)
    {
        _ = from.Text();
        _ = from.NullableText();
        return (KafkaError)from.Int16();
    }

    private static IEnumerable<KafkaError> ErrorsOf(OffsetDeleteResponse response) => ErrorsOf(response.Topics).Append(response.Error);

    private static IEnumerable<KafkaError> ErrorsOf(GroupPositions group) =>
        group.Topics.SelectMany(static topic => topic.Partitions, static (_, partition) => partition.Error).Append(group.Error);

    private static IEnumerable<KafkaError> ErrorsOf(IEnumerable<TopicItems<PartitionError>> topics) =>
        topics.SelectMany(static topic => topic.Partitions, static (_, partition) => partition.Error);
}
