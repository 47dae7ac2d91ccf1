using System.Text.Json;
using Confluent.Kafka;
using Confluent.SchemaRegistry;
using Walrus.Broker.Tests.Compaction;
using Walrus.Broker.Tests.Transactions;
using Walrus.Client;
using Walrus.Testing;
using static Walrus.Broker.Tests.Compaction.Table;

namespace Walrus.Broker.Tests.Tiering;

/// <summary><c>restore --adopt</c>.</summary>
public sealed class RebuildTests : IDisposable
{
    private readonly TestStore _store = new();

    private WalrusBrokerOptions Options => new() { ObjectStore = _store, SchemaRegistry = true };

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task Adoption_OfALostCluster_RestoresRecordsOffsetsAndSchemas_AndAbortsOpenTransactions()
    {
        int schema;
        await using (WalrusBroker lost = await WalrusBroker.StartAsync(Options))
        {
            await using WalrusClient writer = Connect(lost.Address);
            using CachedSchemaRegistryClient registry = new(new SchemaRegistryConfig { Url = lost.SchemaRegistryUrl });
            schema = await registry.RegisterSchemaAsync("table-value", new Schema("\"string\"", Confluent.SchemaRegistry.SchemaType.Avro));
            await writer.CreateTopicAsync(Topic);
            await writer.WriteAsync("a=read");
            await writer.GetAsync(Topic);
            using IProducer<string, string> producer = Payments.Start(lost.Address);
            await producer.CommitAsync("b=committed");
            await producer.AbortAsync("c=aborted");
            await producer.BeginAsync("d=open");
            await writer.WriteAsync("e=plain");
            await writer.ConfigureAsync(Topic, Tiered.Patch("remote.storage.enable=true", "segment.ms=1", "local.retention.bytes=0"));
            await writer.UntilRemoteAsync(7);
        }

        await using WalrusBroker broker = await WalrusBroker.StartAsync(Options);
        await using WalrusClient client = Connect(broker.Address);
        string[] objects = _store.Segments;

        JsonElement report = JsonElement.Parse(await AdoptAsync(broker.Address, "--json"));

        report.GetProperty("partitions").EnumerateArray().Select(static item => item.GetProperty("end").GetInt64()).ShouldBe([0, 7]);
        (await client.DescribeAsync(Topic)).Partitions[0].Segments.SkipLast(1).ShouldAllBe(static segment => segment.Replicas.Count == 0);
        await client.WriteAsync("f=new");
        await client.UntilRemoteAsync(8);
        objects.ShouldBeSubsetOf(_store.Segments);
        string[] expected = ["0:a=read", "1:b=committed", "6:e=plain", "7:f=new"];
        Consume(broker.Address, from: 0).ShouldBe(expected);
        (await client.ScanAsync()).ShouldBe(expected);
        (await client.GetAsync(Topic)).ShouldNotBeNull().ToArray().ShouldBe("committed"u8.ToArray());
        (await client.GetSchemaAsync(new(schema))).ShouldNotBeNull();
        (await client.ListTransactionsAsync()).ShouldBeEmpty();
        await client.ConfigureAsync(Topic, Tiered.Patch("cleanup.policy=compact"));
        await client.CompactAsync();
        (await client.ScanAsync()).ShouldBe(expected);
        (await AdoptAsync(broker.Address, "--json")).ShouldContain("already belongs");
    }

    [Fact]
    public async Task Adoption_WithAGapAnInterruptionAndTheOldClusterReturning_LosesNoObjectWithoutConsent()
    {
        using TempDirectory data = new();
        await using (WalrusBroker old = await WalrusBroker.StartAsync(Options with { DataDirectory = data.Path }))
        {
            await using WalrusClient writer = Connect(old.Address);
            await writer.CreateTieredAsync();
            for (int offset = 0; offset < 3; offset++)
            {
                await writer.WriteAsync($"k={offset}");
                await writer.WaitForAsync(partition => partition.Segments[^1].Base > offset);
            }

            await writer.UntilRemoteAsync(3);
        }

        string[] objects = _store.Segments;
        File.Delete(_store.PathOf(objects[1]));
        await using WalrusBroker broker = await WalrusBroker.StartAsync(Options);
        await using WalrusClient client = Connect(broker.Address);
        (await WalrusCli.FailAsync("restore", _store.Location, "--adopt", "--addr", broker.Address))
            .ShouldMention(_store.PathOf(objects[0]), "--drop-unknown");

        // The store fails after the topic was created and before its segments are attached.
        await using (RequestHook hook = new(broker.Address, "first_arrival", () => Task.FromResult(_store.IsDown = true)))
        {
            await WalrusCli.FailAsync(
                "restore", _store.Location, "--adopt", "--drop-unknown", "--retry-for", "1ms", "--addr", hook.Address);
        }

        _store.IsDown = false;
        await client.UntilProblemAsync("is not complete");
        _store.Segments.ShouldBe([objects[0], objects[2]]);
        await AdoptAsync(broker.Address, "--drop-unknown");
        Consume(broker.Address, from: Confluent.Kafka.Offset.Beginning).ShouldBe(["2:k=2"]);

        await using WalrusBroker returned = await WalrusBroker.StartAsync(Options with { DataDirectory = data.Path });
        await using WalrusClient stale = Connect(returned.Address);
        await stale.DeleteAsync(Topic);
        await stale.UntilProblemAsync("belongs to cluster");
        await Wait.UntilAsync(() => _store.Segments.Length == 1);
        _store.Segments.ShouldBe([objects[2]]);
    }

    [Fact]
    public async Task Adoption_WithACorruptRecordOrManifest_Stops()
    {
        await using (WalrusBroker lost = await WalrusBroker.StartAsync(Options))
        {
            await using WalrusClient writer = Connect(lost.Address);
            await writer.CreateTieredAsync();
            await writer.WriteAsync("k=value");
            await writer.UntilRemoteAsync(1);
            await writer.CreateTopicAsync("later");
            await Wait.UntilAsync(() => Manifests().Length > 1);
        }

        await using WalrusBroker broker = await WalrusBroker.StartAsync(Options);
        foreach (string file in new[] { _store.PathOf(_store.Segments[0]), Manifests()[^1] })
        {
            byte[] intact = await File.ReadAllBytesAsync(file);
            await File.WriteAllBytesAsync(file, [.. intact[..66], (byte)~intact[66], .. intact[67..]]);
            (await WalrusCli.FailAsync("restore", _store.Location, "--adopt", "--verify", "--addr", broker.Address))
                .ShouldMention(file, "--drop-unknown");
            await File.WriteAllBytesAsync(file, intact);
        }

        await AdoptAsync(broker.Address, "--verify");

        string[] Manifests() => [.. Directory.GetFiles(_store.PathOf("manifests"), "*.json").Order(StringComparer.Ordinal)];
    }

    private Task<string> AdoptAsync(string address, params string[] flags) =>
        WalrusCli.RunAsync(["restore", _store.Location, "--adopt", .. flags, "--addr", address]);
}
