using Walrus.Kafka;

namespace Walrus.Mirroring.Clients;

/// <summary>A group in a ListGroups response. Older brokers leave the state and the type empty.</summary>
internal sealed record GroupListing(string Name, string Protocol, string State, string Type);

/// <summary>A partition in a DescribeShareGroupOffsets response. Each number is -1 if unknown.</summary>
internal sealed record SharePartition(PartitionKey Key, Guid TopicId, long Start, int LeaderEpoch, long Lag, ShareOutcome Outcome);

/// <summary>Encodes the requests about groups and quotas that Confluent.Kafka does not offer, and decodes their responses.</summary>
internal static class SourceRequests
{
    public static Task<(KafkaError Error, GroupListing[] Groups)> ListGroupsAsync(this SourceConnection broker) => broker.SendAsync(
        ApiKey.ListGroups, 5,
        static to =>
        {
            // An empty filter for the states, and one for the types.
            for (var version = 4; version <= to.Version; version++)
            {
                to.Count(0);
            }
        },
        static (ref from) =>
        {
            _ = from.Version >= 1 ? from.Int32() : 0;
            return ((KafkaError)from.Int16(), from.Structs(static (ref at) =>
                new GroupListing(at.Text(), at.Text(), at.Version >= 4 ? at.Text() : "", at.Version >= 5 ? at.Text() : "")));
        });

    /// <summary>Returns a consumer group's offsets with their metadata.</summary>
    public static async Task<GroupPositions> FetchOffsetsAsync(this SourceConnection coordinator, string group) =>
        (await coordinator.SendAsync(ApiKey.OffsetFetch, 5, to => WriteUnfiltered(to, group), OffsetFetchResponse.Read)).Groups[0];

    public static Task<(SharePartition[] Partitions, ShareOutcome Outcome)> FetchShareOffsetsAsync(
        this SourceConnection coordinator, string group) => coordinator.SendAsync(
        ApiKey.DescribeShareGroupOffsets, 1, to => to.Structs([group], WriteUnfiltered),
        static (ref from) =>
        {
            _ = from.Int32();
            var groups = from.Structs(static (ref at) => (at.Text(), at.Structs(ReadShareTopic), ReadOutcome(ref at)));
            return groups is [var (_, topics, outcome)]
                ? (topics.SelectMany(static topic => topic).ToArray(), outcome)
                : ([], new ShareOutcome(KafkaError.Unknown));
        });

    /// <summary>Lists the groups that have configs, also before their first member.</summary>
    public static Task<(KafkaError Error, string[] Groups)> ListConfiguredGroupsAsync(this SourceConnection broker) => broker.SendAsync(
        ApiKey.ListConfigResources, 1, static to => to.Values([ConfigResource.Group], static (at, type) => at.Int8((sbyte)type)),
        static (ref from) =>
        {
            _ = from.Int32();
            return ((KafkaError)from.Int16(), from.Structs(static (ref at) => (Name: at.Text(), Type: at.Int8()).Name));
        });

    public static Task<DescribedResource[]> DescribeConfigsAsync(this SourceConnection broker, string[] groups) => broker.SendAsync(
        ApiKey.DescribeConfigs, 2,
        to =>
        {
            to.Structs(groups, static (at, group) =>
            {
                at.Int8((sbyte)ConfigResource.Group);
                WriteUnfiltered(at, group);
            });
            to.Bool(false);
        },
        static (ref from) =>
        {
            _ = from.Int32();
            return from.Structs(static (ref at) =>
            {
                var (error, reason) = ReadOutcome(ref at);
                return new DescribedResource(error, (ConfigResource)at.Int8(), at.Text(), at.Structs(ReadConfig), reason);
            });
        });

    /// <summary>Counts the users and clients that have a quota.</summary>
    public static Task<(KafkaError Error, int Count)> CountQuotasAsync(this SourceConnection broker) => broker.SendAsync(
        ApiKey.DescribeClientQuotas, 0,
        static to =>
        {
            to.Count(0);
            to.Bool(false);
        },
        static (ref from) =>
        {
            _ = from.Int32();
            return (ReadOutcome(ref from).Error, Math.Max(0, from.Int32()));
        });

    /// <summary>Writes a name and a null array, which selects everything.</summary>
    private static void WriteUnfiltered(KafkaWriter to, string group)
    {
        to.Text(group);
        to.Count(-1);
    }

    private static ShareOutcome ReadOutcome(ref KafkaReader from) => new((KafkaError)from.Int16(), from.NullableText());

    private static SharePartition[] ReadShareTopic(ref KafkaReader from)
    {
        var name = from.Text();
        var id = from.Uuid();
        return from.Structs((ref at) =>
            new SharePartition(new(name, at.Int32()), id, at.Int64(), at.Int32(), at.Version >= 1 ? at.Int64() : -1, ReadOutcome(ref at)));
    }

    private static DescribedConfig ReadConfig(ref KafkaReader from)
    {
        var name = from.Text();
        var value = from.NullableText();
        _ = from.Bool(); // Whether it is read-only.
        var source = (ConfigSource)from.Int8();
        _ = from.Bool(); // Whether it is sensitive.
        _ = from.Structs(static (ref synonym) => (synonym.Text(), synonym.NullableText(), synonym.Int8()));
        return new DescribedConfig(name, value, source, ConfigType.Text);
    }
}
