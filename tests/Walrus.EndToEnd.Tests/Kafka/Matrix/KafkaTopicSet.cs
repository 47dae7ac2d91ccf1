using Confluent.Kafka;

namespace Walrus.EndToEnd.Tests.Kafka.Matrix;

/// <summary>The matrix's topics on Apache Kafka. Its mirrored, restored and tiered topics would hold the batches of "aborted".</summary>
public sealed class KafkaTopicSet : IAsyncDisposable
{
    private ApacheKafka? _kafka;
    private Task<StoredTopic[]>? _topics;

    public async ValueTask DisposeAsync() => await (_kafka?.DisposeAsync() ?? ValueTask.CompletedTask);

    /// <summary>Starts the broker and writes the topics at the first call.</summary>
    internal Task<StoredTopic[]> GetAsync() => _topics ??= CreateAsync(new ApacheKafka(1));

    private async Task<StoredTopic[]> CreateAsync(ApacheKafka kafka)
    {
        _kafka = kafka;
        await kafka.StartAsync();
        return await Task.WhenAll(
        [
            WriteAsync(kafka, "plain", CompressionType.None, isTransactional: false),
            WriteAsync(kafka, "aborted", CompressionType.None, isTransactional: true),
            CompactAsync(kafka, "compacted-plain", CompressionType.None, isTransactional: false),
            .. Enum.GetValues<CompressionType>().Select(codec => CompactAsync(kafka, $"compacted-{codec}", codec, isTransactional: true)),
        ]);
    }

    private static async Task<StoredTopic> WriteAsync(
        ApacheKafka kafka, string name, CompressionType codec, bool isTransactional, params (string, string)[] configs)
    {
        await kafka.CreateTopicAsync(name, partitions: 1, replicas: 1, configs);
        return await TopicWriter.EndAsync(await TopicWriter.WriteAsync(kafka.Servers, name, codec, isTransactional));
    }

    private static async Task<StoredTopic> CompactAsync(ApacheKafka kafka, string name, CompressionType codec, bool isTransactional)
    {
        (string, string)[] configs =
        [
            ("cleanup.policy", "compact"), ("min.cleanable.dirty.ratio", "0"),
            ("segment.ms", $"{TopicWriter.LastRecordDelay.TotalMilliseconds / 2}"),
        ];
        StoredTopic topic = (await WriteAsync(kafka, name, codec, isTransactional, configs)).Compacted();
        using IConsumer<Ignore, Ignore> consumer = new ConsumerBuilder<Ignore, Ignore>(
            new ConsumerConfig { BootstrapServers = kafka.Servers, GroupId = "cleaner", EnableAutoCommit = false }).Build();
        await Wait.UntilAsync(() => Task.Run(() =>
        {
            consumer.Assign(new TopicPartitionOffset(name, 0, 0));
            return consumer.Consume(Wait.Timeout).Offset > 0;
        }));
        return topic;
    }
}
