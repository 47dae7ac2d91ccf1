using System.Buffers.Binary;
using System.Text;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Walrus.Console.Tests;

/// <summary>An application that uses only Confluent.Kafka. It writes orders with integer keys, binary headers and tombstones.</summary>
internal sealed class KafkaShop(string servers, string topic) : IDisposable
{
    public const int Partitions = 3;
    public const int Orders = 30;

    /// <summary>The timestamp of order 0. Each later order is one minute newer.</summary>
    public static readonly DateTimeOffset Opening = new(2026, 1, 31, 12, 0, 0, TimeSpan.Zero);

    public IAdminClient Admin { get; } = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = servers }).Build();

    public string Group => topic + "-billing";

    public static byte[] KeyOf(int order)
    {
        byte[] key = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(key, 1000 + order);
        return key;
    }

    /// <summary>Writes order n to partition n % 3. Every tenth one is a tombstone.</summary>
    public async Task ProduceOrdersAsync()
    {
        using IProducer<byte[]?, byte[]?> producer = Producer(Confluent.Kafka.Partitioner.ConsistentRandom);
        await Task.WhenAll(Enumerable.Range(0, Orders).Select(order => producer.ProduceAsync(
            new TopicPartition(topic, order % Partitions),
            new Message<byte[]?, byte[]?>
            {
                Key = KeyOf(order),
                Value = order % 10 == 9 ? null : Encoding.UTF8.GetBytes($"order {order}"),
                Headers = new Headers { { "trace", Encoding.UTF8.GetBytes($"t-{order}.") }, { "signature", [0xFF, (byte)order] } },
                Timestamp = new Timestamp(Opening.AddMinutes(order)),
            })));
    }

    /// <summary>Returns the partition that librdkafka chooses for each key.</summary>
    public async Task<int[]> ProduceKeysAsync(Confluent.Kafka.Partitioner partitioner, IEnumerable<string> keys)
    {
        using IProducer<byte[]?, byte[]?> producer = Producer(partitioner);
        DeliveryResult<byte[]?, byte[]?>[] results = await Task.WhenAll(keys.Select(key =>
            producer.ProduceAsync(topic, new Message<byte[]?, byte[]?> { Key = Encoding.UTF8.GetBytes(key), Value = [] })));
        return [.. results.Select(static result => result.Partition.Value)];
    }

    /// <summary>Joins the group and commits offset 4 in each partition. Close the result to leave the group.</summary>
    public IConsumer<byte[]?, byte[]?> Join()
    {
        IConsumer<byte[]?, byte[]?> consumer = Consumer();
        consumer.Subscribe(topic);
        consumer.Consume(Wait.Timeout).ShouldNotBeNull();
        consumer.Commit(Enumerable.Range(0, Partitions).Select(partition => new TopicPartitionOffset(topic, partition, 4)));
        return consumer;
    }

    /// <summary>The group's offset in each partition. Negative if there is none.</summary>
    public async Task<long[]> CommittedAsync()
    {
        List<TopicPartition> all = [.. Enumerable.Range(0, Partitions).Select(partition => new TopicPartition(topic, partition))];
        List<ListConsumerGroupOffsetsResult> offsets = await Admin.ListConsumerGroupOffsetsAsync([new(Group, all)]);
        return [.. offsets.Single().Partitions.OrderBy(static at => at.Partition.Value).Select(static at => Math.Max(-1, at.Offset.Value))];
    }

    public async Task<bool> HasGroupAsync() => (await Admin.ListConsumerGroupsAsync()).Valid.Any(group => group.GroupId == Group);

    public async Task<string> ConfigAsync(string name) =>
        (await Admin.DescribeConfigsAsync([new ConfigResource { Type = ResourceType.Topic, Name = topic }])).Single().Entries[name].Value;

    public int CountPartitions() => Admin.GetMetadata(topic, Wait.Timeout).Topics.Single().Partitions.Count;

    /// <summary>Reads a topic's records, sorted by partition and offset.</summary>
    public ConsumeResult<byte[]?, byte[]?>[] Read(string name, int count, int partitions = Partitions)
    {
        using IConsumer<byte[]?, byte[]?> consumer = Consumer();
        consumer.Assign(Enumerable.Range(0, partitions).Select(partition => new TopicPartitionOffset(name, partition, 0)));
        return
        [
            .. Enumerable.Range(0, count).Select(_ => consumer.Consume(Wait.Timeout))
                .OrderBy(static record => record.Partition.Value).ThenBy(static record => record.Offset.Value),
        ];
    }

    public void Dispose() => Admin.Dispose();

    private IProducer<byte[]?, byte[]?> Producer(Confluent.Kafka.Partitioner partitioner) => new ProducerBuilder<byte[]?, byte[]?>(
        new ProducerConfig
        {
            BootstrapServers = servers, Partitioner = partitioner, CompressionType = CompressionType.Lz4, EnableIdempotence = true,
        }).Build();

    private IConsumer<byte[]?, byte[]?> Consumer() => new ConsumerBuilder<byte[]?, byte[]?>(new ConsumerConfig
    {
        BootstrapServers = servers,
        GroupId = Group,
        ClientId = "till-7",
        EnableAutoCommit = false,
        AutoOffsetReset = AutoOffsetReset.Earliest,
        FetchWaitMaxMs = 50,
    }).Build();
}
