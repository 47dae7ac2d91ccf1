namespace Walrus.Kafka;

/// <summary>
/// Removes repeated items from the requests that describe something large. A small request could otherwise ask for gigabytes, by naming
/// one topic or group many times.
/// </summary>
internal static class RepeatedItems
{
    public static object Remove(object request) => request switch
    {
        MetadataRequest { Topics.Count: > 1 } metadata => metadata with
        {
            Topics = [.. metadata.Topics.DistinctBy(static topic => topic.Name is null or "" ? topic : topic with { Id = Guid.Empty })
                .DistinctBy(static topic => topic.Id == Guid.Empty ? topic : topic with { Name = null })],
        },
        DescribeGroupsRequest groups => groups with { Groups = Distinct(groups.Groups) },
        ConsumerGroupDescribeRequest groups => groups with { Groups = Distinct(groups.Groups) },
        ShareGroupDescribeRequest groups => groups with { Groups = Distinct(groups.Groups) },
        DescribeShareGroupOffsetsRequest offsets => new DescribeShareGroupOffsetsRequest(
            [.. offsets.Groups.GroupBy(static one => one.Group, StringComparer.Ordinal).Select(Merge)]),
        DescribeTransactionsRequest transactions => transactions with { TransactionalIds = Distinct(transactions.TransactionalIds) },
        OffsetFetchRequest offsets => offsets with
        {
            Groups = [.. offsets.Groups.GroupBy(static query => query.Group, StringComparer.Ordinal).Select(Merge)],
        },
        DescribeConfigsRequest configs => configs with
        {
            Resources = [.. configs.Resources.GroupBy(static query => (query.Type, query.Name)).Select(Merge)],
        },
        DescribeProducersRequest producers => new DescribeProducersRequest(
        [
            .. Merge(producers.Topics.Select(static topic => new TopicPartitions(topic.Topic, topic.Partitions)))
                .Select(static topic => new TopicItems<int>(topic.Topic, topic.Partitions)),
        ]),
        _ => request,
    };

    private static string[] Distinct(IEnumerable<string> names) => [.. names.Distinct(StringComparer.Ordinal)];

    private static GroupPositionsQuery Merge(IEnumerable<GroupPositionsQuery> same) =>
        same.FirstOrDefault(static query => query.Topics is null)
        ?? same.First() with { Topics = Merge(same.SelectMany(static query => query.Topics!)) };

    private static ConfigQuery Merge(IEnumerable<ConfigQuery> same) =>
        same.FirstOrDefault(static query => query.Keys is null or [])
        ?? same.First() with { Keys = Distinct(same.SelectMany(static query => query.Keys!)) };

    private static TopicPartitions[] Merge(IEnumerable<TopicPartitions> topics) =>
    [
        .. topics.GroupBy(static topic => topic.Topic, StringComparer.Ordinal)
            .Select(static same => new TopicPartitions(same.Key, [.. same.SelectMany(static topic => topic.Partitions).Distinct()])),
    ];
}
