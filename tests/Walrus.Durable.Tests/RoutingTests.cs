using System.Text;
using Confluent.Kafka;
using Walrus.Broker;
using Walrus.Client;
using Walrus.Durable.Forwarding;
using Walrus.Durable.Kafka;
using Walrus.Durable.Outbox;
using Walrus.Protocol;
using Walrus.Testing;

namespace Walrus.Durable.Tests;

public sealed class RoutingTests : IDisposable
{
    private const string Topic = "orders";
    private static readonly string[] Keys = [.. Enumerable.Range(0, 12).Select(static number => $"customer-{number}")];

    private readonly TempDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("walrus", null)]
    [InlineData("walrus", Partitioner.Murmur2)]
    [InlineData("kafka", null)]
    public async Task Keys_AlsoProducedByTheTypedClient_HaveTheSamePartitions(string protocol, Partitioner? partitioner)
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync();
        await using WalrusConnection walrus = new(broker.Address);
        await walrus.Admin.CreateTopicAsync(Topic, 6, new SettingsPatch { Partitioner = new(partitioner) });
        DurableProducerOptions options = new() { Directory = _folder.Path, Address = broker.Address };
        ProducerConfig kafka = new() { BootstrapServers = broker.Address, Partitioner = Confluent.Kafka.Partitioner.ConsistentRandom };
        Task<DurableProducer> opening = protocol == "kafka" ? DurableKafka.OpenAsync(options, kafka) : DurableProducer.OpenAsync(options);
        await using DurableProducer producer = await opening;

        foreach (string key in Keys)
        {
            await walrus.Producer.ProduceAsync(Topic, key, "typed");
            await producer.PutAsync(Topic, Entry(key));
        }

        await producer.FlushAsync().Soon();
        IReadOnlyList<WalrusRecord> records = await broker.TestKit.WaitForRecordsAsync(Topic, count: 2 * Keys.Length);
        records.DistinctBy(static record => (record.Key, record.Partition)).Count().ShouldBe(Keys.Length);
    }

    [Fact]
    public async Task Route_ChangedWithEntriesPending_AppliesOnlyToNewEntriesInEveryRun()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync();
        await using WalrusClient client = new(new WalrusClientOptions { Address = broker.Address });
        await client.CreateTopicAsync(Topic, 2, new SettingsPatch { Partitioner = new(Partitioner.Crc32C) });
        int[] before = PartitionsOf(Partitioner.Crc32C, 2);
        int[] after = PartitionsOf(Partitioner.Murmur2, 7);
        (await RouteAsync(Keys)).ShouldBe(before);

        await client.CreatePartitionsAsync(Topic, 7);
        await client.ConfigureAsync(Topic, new SettingsPatch { Partitioner = new(Partitioner.Murmur2) });

        (await RouteAsync(Keys)).ShouldBe([.. before, .. after]);
        (await RouteAsync([])).ShouldBe([.. before, .. after]);

        // Adds entries, and returns the partitions of all entries without sending any.
        async Task<List<int>> RouteAsync(string[] keys)
        {
            DurableProducerOptions options = new() { Directory = _folder.Path, Address = broker.Address };
            await using EntryStore store = await EntryStore.OpenAsync(options, CancellationToken.None);
            await using WalrusTarget target = new(options, store.Id);
            EntryRouter router = new(store, target, options.Time);
            await Task.WhenAll(keys.Select(key => store.AppendAsync(new(Topic), Entry(key), null, CancellationToken.None).AsTask()));
            return await store.ReadAsync(CancellationToken.None).Take((int)store.End).Select(router.ChooseAsync).ToListAsync();
        }
    }

    [Fact]
    public void Routes_StoredAsACount_KeepTheirHashUntilTheirEntriesAreGone()
    {
        Route original = new(6, Partitioner.Murmur2);
        Route second = new(6, Partitioner.Crc32);
        RouteHistory routes = RouteHistory.Of("6"u8, Partitioner.Murmur2).With(100, second, oldest: 99);

        (routes.At(99), routes.At(100)).ShouldBe((original, second));
        Encoding.ASCII.GetString(routes.With(200, original, oldest: 100).ToBytes()).ShouldBe("100:6:crc32 200:6:murmur2");
    }

    private static EntryData Entry(string key) => new("durable") { Key = Encoding.UTF8.GetBytes(key) };

    private static int[] PartitionsOf(Partitioner partitioner, uint count) =>
        [.. Keys.Select(key => (int)(Partitioners.Hash(partitioner, Encoding.UTF8.GetBytes(key)) % count))];
}
