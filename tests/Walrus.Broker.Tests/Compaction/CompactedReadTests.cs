using System.Text.Json;
using Confluent.Kafka;
using Walrus.Client;
using Walrus.Testing;
using static Walrus.Broker.Tests.Compaction.Table;

namespace Walrus.Broker.Tests.Compaction;

/// <summary>Every kind of reader skips the offsets that compaction has removed.</summary>
public sealed class CompactedReadTests
{
    private static readonly string[] Written = ["a=1", "b=1", "c=1", "a=2", "b=2", "b=3", "d=1", "d", "a=3"];
    private static readonly string[] Compacted = ["2:c=1", "5:b=3", "7:d", "8:a=3"];

    [Fact]
    public async Task Readers_AfterCompaction_GetTheLatestRecordsAtTheirOffsets()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { HttpPort = 0 });
        await using WalrusClient client = Connect(broker.Address);
        await client.CreateTableAsync();
        await client.WriteAsync(Written);

        await WalrusCli.RunAsync("topics", "compact", Topic, "--addr", broker.Address);

        (await client.ScanAsync()).ShouldBe(Compacted);
        Consume(broker.Address, from: 0).ShouldBe(Compacted);
        Consume(broker.Address, from: 3).ShouldBe(Compacted[1..]);
        int segment = (await client.DescribeAsync(Topic)).Partitions[0].Segments[0].Segment;
        (await client.FetchAsync(Topic, segment, 3))!.Value.Next.ShouldBe(6);
        (await client.TakeBatchAsync(Topic, "takers", 10)).Select(static taken => taken.Offset).ShouldBe([2, 5, 7, 8]);
        (await client.GroupAsync(Topic, "takers")).Partitions[0].Position.ShouldBe(9);
        (await WalrusCli.RunAsync("export", Topic, "--values-only", "--addr", broker.Address)).ShouldBe("1\n3\n\n3\n");
        (await WalrusCli.RunAsync("consume", Topic, "--from", "start", "--format", "%o,", "--addr", broker.Address))
            .ShouldBe("2,5,7,8,");
        (await WalrusCli.RunAsync("topics", "describe", Topic, "--addr", broker.Address)).ShouldContain("compacted up to");

        using HttpClient http = new() { BaseAddress = broker.HttpAddress };
        JsonElement topic = JsonElement.Parse(await http.GetStringAsync($"api/v1/topics/{Topic}"));
        topic.GetProperty("entries").GetInt64().ShouldBe(4);
        topic.GetProperty("partitions")[0].GetProperty("compaction").GetProperty("last_pass").GetProperty("removed").GetInt64().ShouldBe(5);
        string metrics = await http.GetStringAsync("metrics");
        metrics.ShouldMatch(@"walrus_compaction_removed_total(\{.*\})? 5");
    }

    [Fact]
    public async Task Readers_InTheMiddleOfASwap_NeitherRepeatNorSkipRemainingRecords()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync();
        await using WalrusClient client = Connect(broker.Address);
        await client.CreateTableAsync();
        await client.WriteAsync(Written[..6]);
        await using IAsyncEnumerator<LogEntry> tail =
            client.ReadAsync(Topic, ReadFrom.Start, new ReadOptions { Follow = true }).GetAsyncEnumerator();
        ConsumerConfig config = new() { BootstrapServers = broker.Address, GroupId = "kafka", AutoOffsetReset = AutoOffsetReset.Error };
        using IConsumer<string, string> kafka = new ConsumerBuilder<string, string>(config).Build();
        for (int offset = 0; offset < 6; offset++)
        {
            (await tail.MoveNextAsync()).ShouldBeTrue();
            (await client.GetAsync(Topic)).ShouldNotBeNull();
        }

        await client.ConfigureGroupAsync("workers", new Dictionary<string, string?> { ["walrus.share.backoff.ms"] = "0" });
        IReadOnlyList<Delivery> unacknowledged = await client.ReceiveBatchAsync(Topic, "workers", 3);
        await client.WriteAsync(Written[6..]);

        await client.CompactAsync();

        (await tail.MoveNextAsync()).ShouldBeTrue();
        Format(tail.Current).ShouldBe("7:d");
        (await client.GetAsync(Topic)).ShouldNotBeNull();

        // The leader epoch of a merged segment makes the consumer check for truncation.
        kafka.Assign(new TopicPartitionOffset(Topic, 0, 6, leaderEpoch: 0));
        kafka.Consume(Wait.Timeout).Offset.Value.ShouldBe(7);

        await Task.WhenAll(unacknowledged.Select(static delivery => delivery.ReleaseAsync()));
        List<long> received = [];
        while (await client.ReceiveBatchAsync(Topic, "workers", 10) is { Count: > 0 } batch)
        {
            received.AddRange(batch.Select(static delivery => delivery.Offset));
            await Task.WhenAll(batch.Select(static delivery => delivery.AckAsync()));
        }

        received.ShouldBeUnique();
        new long[] { 2, 5, 7, 8 }.ShouldBeSubsetOf(received);
        (await client.GroupAsync(Topic, "workers")).Partitions[0].Position.ShouldBe(9);
    }

    [Fact]
    public async Task Restore_OfBackupsBeforeAndAfterASwap_ReturnsEachState()
    {
        using TempDirectory folder = new();
        await using WalrusBroker source = await WalrusBroker.StartAsync();
        await using WalrusClient client = Connect(source.Address);
        await client.CreateTableAsync();
        await client.WriteAsync(Written);
        await WalrusCli.RunAsync("backup", folder.Path, "--addr", source.Address);
        await client.CompactAsync();
        await client.WriteAsync("c=2");

        await WalrusCli.RunAsync("backup", folder.Path, "--addr", source.Address);
        await WalrusCli.RunAsync("backup", "verify", folder.Path);

        // With three nodes, some appends are forwarded and all are replicated.
        await using WalrusCluster target = await WalrusCluster.StartAsync();
        await WalrusCli.RunAsync("restore", folder.Path, "--addr", target.AddressOf(2));
        await using WalrusClient restored = Connect(target.AddressOf(3));
        (await restored.ScanAsync()).ShouldBe([.. Compacted, "9:c=2"]);
        await restored.CompactAsync();
        (await restored.ScanAsync()).ShouldBe([.. Compacted[1..], "9:c=2"]);
    }

    [Fact]
    public async Task Backup_WhoseSegmentIsCompactedMeanwhile_CopiesTheOutput()
    {
        using TempDirectory folder = new();
        await using WalrusBroker source = await WalrusBroker.StartAsync();
        await using WalrusClient client = Connect(source.Address);
        await client.CreateTableAsync();
        await client.WriteAsync(Written);

        await using (RequestHook proxy = new(source.Address, "READ ", client.CompactAsync))
        {
            await WalrusCli.RunAsync("backup", folder.Path, "--addr", proxy.Address);
        }

        await client.DeleteAsync(Topic);
        await WalrusCli.RunAsync("restore", folder.Path, Topic, "--addr", source.Address);
        (await client.ScanAsync()).ShouldBe(Compacted);
    }

    [Fact]
    public async Task OfflineExport_OfACompactedTopic_ReportsNothingMissing()
    {
        using TempDirectory data = new();
        long id;
        await using (WalrusBroker broker = await WalrusBroker.StartAsync(new() { DataDirectory = data.Path }))
        {
            await using WalrusClient client = Connect(broker.Address);
            await client.CreateTableAsync();
            await client.WriteAsync(Written);
            await client.CompactAsync();
            await client.WriteAsync("e=4");
            id = (await client.DescribeAsync(Topic)).Id;
        }

        (await WalrusCli.RunAsync("export", $"__seg.{id}", "--values-only", "--data-dir", data.Path)).ShouldBe("1\n3\n\n3\n4\n");
    }
}
