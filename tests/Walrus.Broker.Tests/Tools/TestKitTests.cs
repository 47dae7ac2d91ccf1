using Confluent.Kafka;
using Walrus.Protocol;

namespace Walrus.Broker.Tests.Tools;

public sealed class TestKitTests
{
    private static readonly LogPosition End = new(LogPositionKind.End);

    [Fact]
    public async Task Seed_WithKeys_KeepsTheOrderAndThePartitionsOfConfluentKafka()
    {
        await using Workbench bench = await Workbench.StartAsync(new() { DefaultPartitions = 5 });
        using IProducer<string, string> producer =
            new ProducerBuilder<string, string>(new ProducerConfig { BootstrapServers = bench.Cluster.BootstrapServers }).Build();

        IReadOnlyList<WalrusRecord> seeded =
            await bench.Kit.SeedAsync("t", Enumerable.Range(0, 1_200).Select(number => new WalrusRecord($"k{number % 6}", $"{number}")));

        (await bench.Kit.WaitForRecordsAsync("t", record => record.Key == "k1", count: 200)).Select(record => $"{record}")
            .ShouldBe(seeded.Where(record => record.Key == "k1").Select(record => $"{record}"));
        foreach (WalrusRecord record in seeded.Take(6))
        {
            record.Partition.ShouldBe((await producer.ProduceAsync("t", new() { Key = record.Key! })).Partition.Value);
        }
    }

    [Fact]
    public async Task Seed_OfAReceivedRecordWithANewValue_EncodesThatValue()
    {
        await using Workbench bench = await Workbench.StartAsync();
        await bench.Client.RegisterSchemaAsync(new("s", new("AVRO", "\"int\""u8.ToArray(), [])));
        await bench.Kit.SeedAsync("t", new WalrusRecord(null, "1") { ValueSubject = "s" });
        WalrusRecord received = (await bench.Kit.WaitForRecordsAsync("t"))[0];

        await bench.Kit.SeedAsync("copy", received, received with { Value = "2" });

        (await bench.Kit.WaitForRecordsAsync("copy")).Select(record => Convert.ToHexString(record.ValueBytes!.Value.Span))
            .ShouldBe(["000000000102", "000000000104"]);
    }

    [Fact]
    public async Task Wait_ThatTimesOut_SaysWhatWasThere()
    {
        await using Workbench bench = await Workbench.StartAsync();
        await bench.Kit.SeedAsync("orders", "herring", "mussels");
        using IDisposable open = await bench.OpenTransactionAsync("pay", "orders");
        await bench.Client.ResetOffsetsAsync(new("billing", GroupKind.Kafka, "orders", End));

        (await MessageAsync(bench.Kit.WaitForRecordsAsync("order", timeout: TimeSpan.Zero))).ShouldMention("not exist", "logs, orders");
        (await MessageAsync(bench.Kit.WaitForRecordsAsync("orders", record => record.Value == "open", timeout: TimeSpan.Zero)))
            .ShouldMention("0 of 2 records match", "0/1 key=null value=mussels", "open transaction holds back the records from offset 2");
        (await MessageAsync(bench.Kit.WaitForGroupAsync("biling", "orders", TimeSpan.Zero))).ShouldMention("not exist", "are: billing");
        (await MessageAsync(bench.Kit.WaitForGroupAsync("billing", "orders", TimeSpan.Zero)))
            .ShouldContain("offset 2, end 3, lag 1, blocked by the open transaction of 'pay'");

        static async Task<string> MessageAsync(Task wait) => (await Assert.ThrowsAsync<TimeoutException>(() => wait)).Message;
    }

    [Fact]
    public async Task Reset_WithACompactedTopicAndAnOpenTransaction_LeavesNoRecordAndNoIdleGroup()
    {
        Dictionary<string, string> settings = new() { ["cleanup.policy"] = "compact", ["segment_entries"] = "100" };
        await using Workbench bench = await Workbench.StartAsync(new() { Topics = [new("table") { Settings = settings }] });
        await bench.Kit.SeedAsync("table", new WalrusRecord("old", "1"));
        using IDisposable open = await bench.OpenTransactionAsync("pay", "orders");
        await bench.Kit.SeedAsync("orders", "behind the transaction");
        await bench.Client.ResetOffsetsAsync(new("billing", GroupKind.Kafka, "orders", End));

        await bench.Kit.ResetAsync();

        (await bench.Client.ListGroupsAsync()).ShouldBeEmpty();
        (await bench.Client.DescribeAsync("table")).Settings.SegmentEntries.ShouldBe(100);
        foreach (string topic in (string[])["table", "orders"])
        {
            await bench.Kit.SeedAsync(topic, new WalrusRecord("new", "2"));
            (await bench.Kit.WaitForRecordsAsync(topic)).ShouldHaveSingleItem().Key.ShouldBe("new");
        }
    }

    [Fact]
    public async Task Start_WithAMisspeltSetting_NamesIt()
    {
        WalrusTopic topic = new("t") { Settings = new Dictionary<string, string> { ["retention.mss"] = "1" } };

        (await Should.ThrowAsync<InvalidOperationException>(WalrusBroker.StartAsync(new() { Topics = [topic] })))
            .Message.ShouldMention("topic 't'", "retention.mss");
    }
}
