using System.Text;
using Walrus.Broker.Tests.Tiering;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Testing;
using static Walrus.Broker.Tests.Queues.Jobs;

namespace Walrus.Broker.Tests.Queues;

public sealed class DeadLetterSafetyTests
{
    [Fact]
    public async Task Accept_OfARecordInTheDeadLetters_IsLateAlsoAfterARestart()
    {
        using TempDirectory data = new();
        string[] receipts;
        await using (WalrusBroker first = await WalrusBroker.StartAsync(new() { Topics = Topics, DataDirectory = data.Path }))
        {
            await using WalrusClient before = Connect(first.Address);
            IReadOnlyList<Delivery> batch = await AcceptOneAndRejectOneAsync(before);
            (await batch[0].AckAsync(), await batch[1].AckAsync(), await batch[1].RejectAsync()).ShouldBe((true, false, true));
            receipts = [.. batch.Select(static delivery => delivery.Entry.Receipt!)];
        }

        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { DataDirectory = data.Path });
        await using WalrusClient client = Connect(broker.Address);

        (await client.AckAsync(Topic, Group, receipts)).Late.ShouldBe([receipts[1]]);
    }

    [Fact]
    public async Task Retention_OfALetterThatNobodyHasAskedAbout_IsLogged()
    {
        using LogRecorder log = new();
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { Topics = Topics, LoggerFactory = log });
        await using WalrusClient client = Connect(broker.Address);
        await AcceptOneAndRejectOneAsync(client);
        await log.UntilAsync("Group workers has 1 open dead letters in dead");

        await client.ConfigureAsync(Dead, Tiered.Patch("retention.ms=1"));

        await log.UntilAsync("Group workers has lost 1 open dead letters of dead");
    }

    [Fact]
    public async Task Rebuild_WithoutTheUploadOfADeadLetter_WritesItAgain()
    {
        using TestStore store = new();
        await using (WalrusBroker lost = await WalrusBroker.StartAsync(new() { Topics = Topics, ObjectStore = store }))
        {
            await using WalrusClient before = Connect(lost.Address);
            await AcceptOneAndRejectOneAsync(before);
            await before.ConfigureAsync(Topic, Tiered.Patch("remote.storage.enable=true", "segment.ms=1"));
            await Wait.UntilAsync(async () => (await before.DescribeAsync(Topic)).Partitions[0].Segments[0].Object is not null);
        }

        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { ObjectStore = store });
        await using WalrusClient client = Connect(broker.Address);
        await WalrusCli.RunAsync("restore", store.Location, "--adopt", "--addr", broker.Address);

        await client.UntilAsync(at => at.Archiving == 0);
        (await client.ReadAllAsync(Dead)).ShouldHaveSingleItem().Text.ShouldBe("rejected");
        (await client.NextAsync()).ShouldBeEmpty();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Rebuild_AfterADiscard_KeepsWhichLettersAreOpen(bool areLettersUploaded)
    {
        using TestStore store = new();
        await using (WalrusBroker lost = await WalrusBroker.StartAsync(new() { Topics = Topics, ObjectStore = store }))
        {
            await using WalrusClient before = Connect(lost.Address);
            await before.SetAsync(DeadLetters, "errors.deadletterqueue.copy.record.enable=true");
            await before.AddAsync("a", "b", "c");
            await before.RejectAsync(Topic, Group, [.. (await before.NextAsync()).Select(static one => one.Entry.Receipt)]);
            await before.UntilAsync(static at => at.Lag == 0);
            await before.DiscardDeadLettersAsync(new(Topic, Group, new() { Letters = [new(0, 1)] }));
            foreach (string topic in areLettersUploaded ? [Topic, Dead] : (string[])[Topic])
            {
                await before.ConfigureAsync(topic, Tiered.Patch("remote.storage.enable=true", "segment.ms=1"));
                await Wait.UntilAsync(async () => (await before.DescribeAsync(topic)).Partitions[0].Segments[0].Object is not null);
            }
        }

        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { ObjectStore = store });
        await using WalrusClient client = Connect(broker.Address);
        await WalrusCli.RunAsync("restore", store.Location, "--adopt", "--addr", broker.Address);

        await client.UntilAsync(static at => at.Archiving == 0);

        // A letter that was uploaded after the last snapshot of the offsets is also written again.
        DeadLetterListDocument open = await client.ListDeadLettersAsync(new(Topic, Group));
        open.Letters.Select(static letter => letter.SourceOffset).Distinct().ShouldBe([0, 2]);
    }

    [Fact]
    public async Task Rebuild_WithoutTheUploadOfAHostedConsumersLetter_Warns()
    {
        using TestStore store = new();
        await using (WalrusBroker lost = await WalrusBroker.StartAsync(new() { Topics = Topics, ObjectStore = store }))
        {
            await using WalrusClient before = Connect(lost.Address);
            await before.AddAsync("failed");
            await before.RegisterAsync("jobs.workers.dead");
            await before.PutAsync("jobs.workers.dead", "failed");
            await (await before.NextAsync())[0].AckAsync();
            await before.ConfigureAsync(Topic, Tiered.Patch("remote.storage.enable=true", "segment.ms=1"));
            await Wait.UntilAsync(async () => (await before.DescribeAsync(Topic)).Partitions[0].Segments[0].Object is not null);
        }

        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { ObjectStore = store });

        string notes = await WalrusCli.NotesAsync("restore", store.Location, "--adopt", "--addr", broker.Address);

        notes.ShouldContain("offset 0 of jobs.workers.dead/0 were not uploaded: reset group workers of jobs");
    }

    [Fact]
    public async Task Deletion_OfAHostedConsumersLetters_Warns()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { Topics = [new("jobs.workers.dead")] });
        await using WalrusClient client = Connect(broker.Address);
        await client.PutAsync("jobs.workers.dead", "failed");

        (await WalrusCli.NotesAsync("topics", "delete", "jobs.workers.dead", "--addr", broker.Address)).ShouldContain("be retried");
    }

    [Fact]
    public async Task Deletion_OverHttp_Warns()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { Topics = Topics, HttpPort = 0 });
        await using WalrusClient client = Connect(broker.Address);
        using HttpClient http = new() { BaseAddress = broker.HttpAddress };
        using HttpRequestMessage request = new(HttpMethod.Delete, $"api/v1/topics/{Dead}");
        request.Content = new StringContent("{}", Encoding.UTF8, "application/json");
        await client.SetAsync(DeadLetters);

        using HttpResponseMessage response = await http.SendAsync(request);

        (await response.Content.ReadAsStringAsync()).ShouldContain("was a dead-letter topic");
    }

    [Fact]
    public async Task Deletion_OfAGroupsDeadLetterTopic_Warns()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync(new() { Topics = Topics });
        await using WalrusClient client = Connect(broker.Address);
        await client.SetAsync(DeadLetters);

        (await WalrusCli.NotesAsync("topics", "delete", Topic, "--addr", broker.Address)).ShouldBeEmpty();
        (await WalrusCli.NotesAsync("topics", "delete", Dead, "--addr", broker.Address)).ShouldContain("dead-letter topic of 1 group");
    }

    private static async Task<IReadOnlyList<Delivery>> AcceptOneAndRejectOneAsync(WalrusClient client)
    {
        await client.SetAsync(DeadLetters, "errors.deadletterqueue.copy.record.enable=true");
        await client.AddAsync("accepted", "rejected");
        IReadOnlyList<Delivery> batch = await client.NextAsync();
        await Task.WhenAll(batch[0].AckAsync(), batch[1].RejectAsync());
        await client.UntilAsync(at => at.Position == 2);
        return batch;
    }
}
