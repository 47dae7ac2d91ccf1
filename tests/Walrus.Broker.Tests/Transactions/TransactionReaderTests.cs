using System.Text;
using Confluent.Kafka;
using Walrus.Broker.Tests.Compaction;
using Walrus.Client;
using Walrus.Testing;
using static Walrus.Broker.Tests.Compaction.Table;

namespace Walrus.Broker.Tests.Transactions;

/// <summary>No reader gets a marker, an aborted record or a record of an open transaction.</summary>
public sealed class TransactionReaderTests
{
    private static readonly string[] Committed = ["0:a=1", "1:b=2", "6:a=3"];

    [Theory]
    [InlineData(1_000)]
    [InlineData(2)]
    public async Task Readers_OfAbortedAndOpenTransactions_GetOnlyCommittedRecords(int segmentRecords)
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { HttpPort = 0 });
        await using WalrusClient client = Connect(broker.Address);
        await client.CreateTopicAsync(Topic, settings: new() { SegmentEntries = new(segmentRecords) });
        using IProducer<string, string> producer = await WriteAsync(broker.Address, client);

        (await client.ScanAsync()).ShouldBe(Committed);
        Consume(broker.Address, from: 0).ShouldBe(Committed);
        Consume(broker.Address, from: 4).ShouldBe(Committed[2..]);
        (await client.StateAsync(Topic)).Partitions[0].StableOffset.ShouldBe(10);
        (await TakeAsync(client, 3)).ShouldBe([0, 1, 6]);
        (await CliAsync("export", Topic, "--values-only")).ShouldBe("1\n2\n3\n");
        (await CliAsync("tail", Topic)).ShouldBe("1\n2\n3\n");
        (await CliAsync("consume", Topic, "--from", "start", "--format", "%o,")).ShouldBe("0,1,6,");
        List<string> taken = [];
        while (await client.GetAsync(Topic) is { } value)
        {
            taken.Add(Encoding.UTF8.GetString(value.Span));
        }

        taken.ShouldBe(["1", "2", "3"]);
        using HttpClient http = new() { BaseAddress = broker.HttpAddress };
        (await http.ReadEntriesAsync(Topic)).Select(static entry => entry.GetProperty("offset").GetInt64()).Order().ShouldBe([0, 1, 6]);

        await using IAsyncEnumerator<LogEntry> tail =
            client.ReadAsync(Topic, ReadFrom.Offset(7), new ReadOptions { Follow = true }).GetAsyncEnumerator();
        ValueTask<bool> next = tail.MoveNextAsync();
        producer.CommitTransaction(Wait.Timeout);

        (await next).ShouldBeTrue();
        Format(tail.Current).ShouldBe("10:d=4");
        (await client.ScanAsync()).ShouldBe([.. Committed, "10:d=4", "11:e=5", "12:plain=6"]);
        (await TakeAsync(client, 3)).ShouldBe([10, 11, 12]);
        (await client.GroupAsync(Topic, "takers")).Partitions[0].Lag.ShouldBe(0);

        Task<string> CliAsync(params string[] arguments) => WalrusCli.RunAsync([.. arguments, "--addr", broker.Address]);
    }

    [Fact]
    public async Task Restore_OfABackupDuringATransaction_HasTheCommittedRecordsAtTheirOffsets()
    {
        using TempDirectory folder = new();
        await using WalrusBroker source = await WalrusBroker.StartAsync();
        await using WalrusClient client = Connect(source.Address);
        await client.CreateTopicAsync(Topic, settings: new() { SegmentEntries = new(3) });
        using IProducer<string, string> producer = await WriteAsync(source.Address, client);

        await RestoreAsync([.. Committed, "12:plain=6"], end: 13);
        producer.AbortTransaction(Wait.Timeout);
        await RestoreAsync([.. Committed, "12:plain=6"], end: 14);

        async Task RestoreAsync(string[] records, long end)
        {
            await WalrusCli.RunAsync("backup", folder.Path, "--addr", source.Address);
            await WalrusCli.RunAsync("backup", "verify", folder.Path);
            await using WalrusBroker target = await WalrusBroker.StartAsync();
            await WalrusCli.RunAsync("restore", folder.Path, "--addr", target.Address);
            await using WalrusClient restored = Connect(target.Address);
            (await restored.ScanAsync()).ShouldBe(records);
            Consume(target.Address, from: 0).ShouldBe(records);
            (await WalrusCli.RunAsync("export", Topic, "--values-only", "--addr", target.Address)).Count('\n').ShouldBe(records.Length);
            await restored.WriteAsync("next=7");
            (await restored.ScanAsync()).ShouldBe([.. records, $"{end}:next=7"]);
        }
    }

    [Fact]
    public async Task Compaction_OfTransactions_KeepsTheLastCommittedValues()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync();
        await using WalrusClient client = Connect(broker.Address);
        await client.CreateTableAsync();
        using IProducer<string, string> producer = await WriteAsync(broker.Address, client);
        await producer.SendAsync("a=aborted");
        producer.AbortTransaction(Wait.Timeout);

        await client.CompactAsync();

        string[] expected = [.. Committed[1..], "12:plain=6"];
        (await client.ScanAsync()).ShouldBe(expected);
        ConsumerConfig everything = new()
        {
            BootstrapServers = broker.Address, GroupId = "scan", EnablePartitionEof = true, IsolationLevel = IsolationLevel.ReadUncommitted,
        };
        using IConsumer<string, string> consumer = new ConsumerBuilder<string, string>(everything).Build();
        consumer.Assign(new TopicPartitionOffset(Topic, 0, 0));
        Enumerable.Range(0, 4).Select(_ => consumer.Consume(Wait.Timeout).Offset.Value).ShouldBe([1, 6, 12, 15]); // The last is the end.
    }

    /// <summary>Leaves markers at 2, 5, 7 and 9, an open transaction from 10, and a plain record at 12.</summary>
    private static async Task<IProducer<string, string>> WriteAsync(string address, WalrusClient client)
    {
        IProducer<string, string> producer = Payments.Start(address);
        await producer.CommitAsync("a=1", "b=2");
        await producer.AbortAsync("b=aborted", "c=aborted");
        await producer.CommitAsync("a=3");
        await producer.AbortAsync("a=aborted");
        await producer.BeginAsync("d=4", "e=5");
        await client.WriteAsync("plain=6");
        return producer;
    }

    /// <summary>Consumes at least <paramref name="count"/> records and returns their offsets. A batch may hold only some.</summary>
    private static async Task<List<long>> TakeAsync(WalrusClient client, int count)
    {
        List<long> offsets = [];
        await Wait.UntilAsync(async () =>
        {
            offsets.AddRange((await client.TakeBatchAsync(Topic, "takers", 10)).Select(static taken => taken.Offset));
            return offsets.Count >= count;
        });
        return offsets;
    }
}
