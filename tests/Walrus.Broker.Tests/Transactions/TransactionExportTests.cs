using System.Text.Json;
using Confluent.Kafka;
using Walrus.Broker.Tests.Compaction;
using Walrus.Client;
using Walrus.Testing;
using static Walrus.Broker.Tests.Compaction.Table;

namespace Walrus.Broker.Tests.Transactions;

/// <summary>Exports and searches return only committed records, and report the records that they leave out.</summary>
public sealed class TransactionExportTests
{
    [Fact]
    public async Task Readers_AtAnOpenTransaction_ReportIt()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { HttpPort = 0 });
        await using WalrusClient client = Connect(broker.Address);
        await client.CreateTopicAsync(Topic);
        using IProducer<string, string> producer = Payments.Start(broker.Address);
        await client.WriteAsync("a=1");
        await producer.BeginAsync("b=2", "c=3");
        using HttpClient http = new() { BaseAddress = broker.HttpAddress };

        foreach (string command in (string[])["export --values-only", "tail", "consume --contains 3", "consume --group g"])
        {
            (await WalrusCli.NotesAsync([.. command.Split(' '), Topic, "--addr", broker.Address]))
                .ShouldMention("open transaction", "1 to 2");
        }

        (await SearchAsync(from: 1)).GetProperty("open_transaction_at").GetInt64().ShouldBe(1);

        producer.CommitTransaction(Wait.Timeout);
        await Wait.UntilAsync(async () => (await client.StateAsync(Topic)).Partitions[0].StableOffset == 4);
        (await WalrusCli.NotesAsync("export", Topic, "--values-only", "--addr", broker.Address)).ShouldBeEmpty();
        (await SearchAsync(from: 3)).TryGetProperty("open_transaction_at", out _).ShouldBeFalse();

        async Task<JsonElement> SearchAsync(int from) =>
            JsonElement.Parse(await http.GetStringAsync($"api/v1/topics/{Topic}/entries?contains=3&from={from}"));
    }

    [Theory]
    [InlineData(false, "1\n2\n3\n")]
    [InlineData(true, "2\n3\n")]
    public async Task OfflineExport_OfTransactions_WritesOnlyCommittedRecords(bool compacts, string committed)
    {
        using TempDirectory data = new();
        using TempDirectory repaired = new();
        string name;
        await using (WalrusBroker broker = await WalrusBroker.StartAsync(new() { DataDirectory = data.Path }))
        {
            await using WalrusClient client = Connect(broker.Address);
            await (compacts ? client.CreateTableAsync() : client.CreateTopicAsync(Topic, settings: new() { SegmentEntries = new(2) }));
            using IProducer<string, string> producer = Payments.Start(broker.Address);
            await producer.CommitAsync("a=1", "b=2");
            await producer.AbortAsync("b=aborted", "c=aborted");
            await producer.CommitAsync("a=3");
            if (compacts)
            {
                await client.CompactAsync();
            }

            await producer.BeginAsync("d=open");
            await client.WriteAsync("e=plain");
            name = $"__seg.{(await client.DescribeAsync(Topic)).Id}";
        }

        (await WalrusCli.RunAsync("export", name, "--values-only", "--data-dir", data.Path)).ShouldBe(committed + "plain\n");
        (await WalrusCli.NotesAsync("export", name, "--values-only", "--data-dir", data.Path))
            .ShouldMention("open transaction", "offset 8", "tiered", "DeleteRecords");

        await WalrusCli.RunAsync("repair", data.Path, "--to", repaired.Path);
        (await WalrusCli.RunAsync("export", name, "--values-only", "--include-undecided", "--data-dir", repaired.Path))
            .ShouldBe(committed + "open\nplain\n");
    }
}
