using Confluent.Kafka;
using Walrus.Client;
using static Walrus.Broker.Tests.Queues.Jobs;

namespace Walrus.Broker.Tests.Typed;

public sealed class ProducerAndReaderTests : TypedClientFixture
{
    private static readonly DateTimeOffset Noon = new(2020, 1, 1, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public async Task Record_WithAllFields_IsStoredAsJsonAndReadBack()
    {
        await Connection.Producer.ProduceAsync(
            Topic, new ProducerRecord<Job>("größe", new("café")) { Headers = { ["a"] = "b", ["none"] = null }, Timestamp = Noon });

        TopicRecord<Job> read = (await ReadAsync<Job>()).ShouldHaveSingleItem();
        (read.Topic, read.Key, read.Value, read.Timestamp).ShouldBe((Topic, "größe", new("café"), Noon));
        (read.Headers.Count, read.Headers["a"], read.Headers["none"], read.Headers["missing"]).ShouldBe((3, "b", null, null));
        read.Headers[RecordTypeNameAttribute.Header].ShouldEndWith("Job");
        (await ReadAsync<string>())[0].Value.ShouldBe("""{"name":"café"}""");
    }

    [Fact]
    public async Task Record_NullOrEmptyOrBinary_StaysSo()
    {
        await Connection.Producer.ProduceBatchAsync<byte[]?>(
            Topic, [new(null, null), new("", []), new(null, [255]) { KeyBytes = new byte[] { 254 } }]);

        List<TopicRecord<byte[]>> read = await ReadAsync<byte[]>();
        (read[0].Key, read[0].IsTombstone, read[1].Key, read[1].IsTombstone).ShouldBe((null, true, "", false));
        Convert.ToHexString([.. read[2].KeyBytes!.Value.Span, .. read[2].Value]).ShouldBe("FEFF");
    }

    [Theory]
    [InlineData(null, Confluent.Kafka.Partitioner.ConsistentRandom)]
    [InlineData(Partitioner.Murmur2, Confluent.Kafka.Partitioner.Murmur2Random)]
    public async Task Key_AlsoProducedByAKafkaClient_HasTheSamePartition(Partitioner? ofTopic, Confluent.Kafka.Partitioner ofKafka)
    {
        await Connection.Admin.CreateTopicAsync(Topic, 7, ofTopic is null ? null : new() { Partitioner = new(ofTopic) });
        using IProducer<string, string> kafka =
            new ProducerBuilder<string, string>(new ProducerConfig { BootstrapServers = Server.Address, Partitioner = ofKafka }).Build();

        foreach (string key in Enumerable.Range(0, 10).Select(static number => $"key-{number}"))
        {
            (await Connection.Producer.ProduceAsync(Topic, key, "")).Partition
                .ShouldBe((await kafka.ProduceAsync(Topic, new() { Key = key, Value = "" })).Partition.Value);
        }
    }

    [Fact]
    public async Task Key_InATopicThatChoseCrc32C_HasThePartitionOfUntypedProducers()
    {
        await Connection.Admin.CreateTopicAsync(Topic, 7, new() { Partitioner = new(Partitioner.Crc32C) });

        foreach (byte key in "abcdefgh"u8.ToArray())
        {
            (await Connection.Producer.ProduceAsync(Topic, $"{(char)key}", "")).Partition
                .ShouldBe((await Connection.Admin.PutAsync(Topic, new EntryData("") { Key = new[] { key } })).Partition);
        }
    }

    [Fact]
    public async Task Produce_BehindASlowSerializerAndBeforeDisposal_KeepsTheOrderOfCalls()
    {
        TaskCompletionSource registered = Signal();
        WalrusOptions options = new() { ConnectionString = Server.Address };
        options.AddSerializer(new ByteSerializer(value => value == 0 ? registered.Task : Task.CompletedTask));
        WalrusConnection slow = new(options);
        Task<RecordPosition>[] calls = [.. Enumerable.Range(0, 50).Select(value => slow.Producer.ProduceAsync(Topic, "key", value))];

        registered.SetResult();
        await slow.DisposeAsync();

        (await Task.WhenAll(calls)).Select(static at => (int)at.Offset).ShouldBe(Enumerable.Range(0, 50));
        (await ReadAsync<byte[]>()).ShouldAllBe(record => record.Value[0] == record.Offset && record.Headers["format"] == "byte");
    }

    [Fact]
    public async Task Batch_LargerThanTheBuffer_WaitsForSpace()
    {
        IReadOnlyList<RecordPosition> stored =
            await Connection.Producer.ProduceBatchAsync(Topic, Enumerable.Repeat(new ProducerRecord<byte[]>(null, new byte[500_000]), 80));

        stored.Select(static at => (int)at.Offset).ShouldBe(Enumerable.Range(0, 80));
    }

    [Fact]
    public async Task Batch_WithAnOversizedRecord_StoresNothing()
    {
        await Should.ThrowAsync<ArgumentException>(() => ProduceAsync(new byte[1], new byte[FrameLimits.BytesMax]));

        (await Connection.Producer.ProduceAsync(Topic, "key", "first")).Offset.ShouldBe(0);
    }

    [Fact]
    public async Task Topic_MissingWithoutCreateTopics_IsUnknown()
    {
        await using WalrusConnection strict = new(new WalrusOptions { ConnectionString = Server.Address, CreateTopics = false });

        await Should.ThrowAsync<UnknownTopicException>(() => strict.Producer.ProduceAsync(Topic, "key", 1));
        await Should.ThrowAsync<UnknownTopicException>(() => strict.Consumer.ReceiveAsync<int>(Topic, Group).FirstAsync().Soon());
    }

    [Fact]
    public async Task Reader_FromEachStartPosition_ReadsAllPartitions()
    {
        await Connection.Admin.CreateTopicAsync(Topic, 3, new() { SegmentEntries = new(2) });
        foreach (int number in Enumerable.Range(0, 6))
        {
            await Connection.Producer.ProduceAsync(
                Topic, new ProducerRecord<int>(null, number) { Partition = number % 2, Timestamp = Noon.AddHours(number) });
        }

        (await FromAsync(StartPosition.Earliest)).ShouldBe([0, 2, 4, 1, 3, 5]);
        (await FromAsync(StartPosition.Latest)).ShouldBeEmpty();
        (await FromAsync(StartPosition.FromTime(Noon.AddHours(3)))).ShouldBe([4, 3, 5]);
        (await FromAsync(StartPosition.FromTime(Noon.AddDays(1)))).ShouldBeEmpty();
        (await FromAsync(StartPosition.FromOffsets(new Dictionary<int, long> { [1] = 2 }))).ShouldBe([0, 2, 4, 5]);
        await Should.ThrowAsync<ArgumentException>(() => FromAsync(StartPosition.FromOffsets(new Dictionary<int, long> { [1] = 4 })));

        async Task<IEnumerable<int>> FromAsync(StartPosition start) =>
            (await ReadAsync<int>(Topic, new() { Start = start })).Select(static record => record.Value);
    }

    [Fact]
    public async Task Reader_ThatFollows_FindsNewPartitionsAndNoticesARecreatedTopic()
    {
        await ProduceAsync("old");
        await using var reader = Connection.Reader.ReadAsync<string>(Topic, new() { Follow = true }).GetAsyncEnumerator();
        await reader.MoveNextAsync().Soon();

        await Connection.Admin.CreatePartitionsAsync(Topic, 2);
        await Connection.Admin.PutAsync(Topic, new EntryData("new"), partition: 1);

        await reader.MoveNextAsync().Soon();
        (reader.Current.Partition, reader.Current.Value).ShouldBe((1, "new"));
        await Connection.Admin.DeleteAsync(Topic);
        await Connection.Admin.CreateTopicAsync(Topic);
        await Should.ThrowAsync<UnknownTopicException>(() => reader.MoveNextAsync().Soon());
    }

    [Fact]
    public async Task Reader_AtAnInvalidValue_ThrowsOrSkips()
    {
        await ProduceAsync("\uFEFF1", "one", "2");
        List<RecordDeserializationException> skipped = [];

        (await Should.ThrowAsync<RecordDeserializationException>(() => ReadAsync<int>())).Position.ShouldBe(new(0, 1));
        (await ReadAsync<int>(Topic, new() { OnInvalidValue = skipped.Add })).Select(static record => record.Value).ShouldBe([1, 2]);
        skipped.ShouldHaveSingleItem().Position.Offset.ShouldBe(1);
    }
}
