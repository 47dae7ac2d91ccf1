using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Walrus.Protocol;

namespace Walrus.Mirroring.Clients;

/// <summary>Describes the source's topics. The failure of one topic or partition is part of the result.</summary>
internal sealed class KafkaTopics(IAdminClient admin, TimeSpan timeout)
{
    public async Task<IReadOnlyList<SourceTopic>> DescribeAsync(IReadOnlyList<string> patterns)
    {
        var names = admin.GetMetadata(timeout).Topics.Select(static topic => topic.Topic)
            .Where(name => TopicPatterns.Match(patterns, name));
        var topics = (await FindAsync([.. names])).FindAll(static topic => !topic.IsInternal);
        var configs = await DescribeConfigsAsync(topics);

        // A partition without a leader would make each request wait for its timeout.
        TopicPartition[] led =
        [
            .. from topic in topics
               from partition in topic.Partitions
               where partition.Leader is { Id: >= 0 }
               select new TopicPartition(topic.Name, partition.Partition),
        ];
        var starts = await ListOffsetsAsync(led, OffsetSpec.Earliest(), IsolationLevel.ReadUncommitted);
        var stable = await ListOffsetsAsync(starts.Keys, OffsetSpec.Latest(), IsolationLevel.ReadCommitted);
        var ends = await ListOffsetsAsync(stable.Keys, OffsetSpec.Latest(), IsolationLevel.ReadUncommitted);
        return [.. topics.Zip(configs, (topic, config) => new SourceTopic(
            topic.Name,
            $"{topic.TopicId}",
            [.. config.Entries.Values.Where(static entry => entry.Value is not null).Select(static entry =>
                new SourceConfig(entry.Name, entry.Value, entry.Source == ConfigSource.DynamicTopicConfig))],
            [.. Enumerable.Range(0, topic.Partitions.Count).Select(number => RangeOf(new TopicPartition(topic.Name, number)))],
            topic.Error.IsError ? $"the source cannot describe the topic: {topic.Error.Reason}"
                : config.Error.IsError ? $"the source cannot describe the topic's configs: {config.Error.Reason}"
                : null))];

        SourceRange? RangeOf(TopicPartition key) => ends.TryGetValue(key, out var end) ? new(starts[key], stable[key], end) : null;
    }

    public async Task<IReadOnlyDictionary<string, string>> IdentifyAsync(IReadOnlyList<string> names) => (await FindAsync(names))
        .Where(static topic => !topic.Error.IsError)
        .ToDictionary(static topic => topic.Name, static topic => $"{topic.TopicId}", StringComparer.Ordinal);

    private async Task<List<TopicDescription>> FindAsync(IReadOnlyList<string> names)
    {
        if (names.Count == 0)
        {
            return [];
        }

        try
        {
            var result = await admin.DescribeTopicsAsync(TopicCollection.OfTopicNames(names), new() { RequestTimeout = timeout });
            return result.TopicDescriptions;
        }
        catch (DescribeTopicsException partial)
        {
            return partial.Results.TopicDescriptions;
        }
    }

    private async Task<List<DescribeConfigsReport>> DescribeConfigsAsync(List<TopicDescription> topics)
    {
        if (topics.Count == 0)
        {
            return [];
        }

        try
        {
            var resources = topics.ConvertAll(static topic => new ConfigResource { Type = ResourceType.Topic, Name = topic.Name });
            var results = await admin.DescribeConfigsAsync(resources, new() { RequestTimeout = timeout });
            return results.ConvertAll(static result => new DescribeConfigsReport { Entries = result.Entries, Error = ErrorCode.NoError });
        }
        catch (DescribeConfigsException partial)
        {
            return partial.Results;
        }
    }

    private async Task<Dictionary<TopicPartition, long>> ListOffsetsAsync(
        IReadOnlyCollection<TopicPartition> partitions, OffsetSpec spec, IsolationLevel isolation)
    {
        if (partitions.Count == 0)
        {
            return [];
        }

        List<ListOffsetsResultInfo> results;
        try
        {
            var specs = partitions.Select(partition => new TopicPartitionOffsetSpec { TopicPartition = partition, OffsetSpec = spec });
            var options = new ListOffsetsOptions { IsolationLevel = isolation, RequestTimeout = timeout };
            results = (await admin.ListOffsetsAsync(specs, options)).ResultInfos;
        }
        catch (ListOffsetsException partial)
        {
            results = partial.Result.ResultInfos;
        }

        return results.Select(static result => result.TopicPartitionOffsetError).Where(static one => !one.Error.IsError && one.Offset >= 0)
            .ToDictionary(static one => one.TopicPartition, static one => one.Offset.Value);
    }
}
