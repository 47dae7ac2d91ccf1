using System.Net;
using System.Text;
using Walrus.Broker;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Testing;
using Walrus.Testing.Network;

namespace Walrus.Console.Tests;

/// <summary>An operator finds and repairs failed jobs with the console alone.</summary>
[Collection(SceneCollection.Name)]
public sealed class FailedJobTests(Scene scene) : IAsyncLifetime
{
    private const string Letters = "/letters?topic=jobs&group=workers";
    private const string Markup = "<img src=x onerror=alert(1)>";

    private WalrusBroker _broker = null!;

    private WalrusClient Client { get; set; } = null!;

    public async ValueTask InitializeAsync()
    {
        _broker = await WalrusBroker.StartAsync(new() { HttpPort = 0 });
        Client = new WalrusClient(new WalrusClientOptions { Address = _broker.Address });
        await Client.CreateQueueAsync("jobs", "workers");
    }

    public async ValueTask DisposeAsync()
    {
        await Client.DisposeAsync();
        await _broker.DisposeAsync();
    }

    [Fact]
    public async Task Letter_FoundFromTheHomePage_IsEditedAndRetried()
    {
        await RejectAsync($"no total in {Markup}", new WalrusRecord("order-1", Markup));
        await using Visitor visitor = await VisitAsync("/");

        await visitor.ReviewAsync("home-letters", "1 open dead letter in 1 group");
        await visitor.ClickAsync("a", "Groups with letters");
        await visitor.ReviewAsync("groups-letters", "1 oldest");
        await visitor.ClickAsync("td a[href^='/letters']", "1");
        await visitor.ClickAsync("button", "Edit…");
        await visitor.ReviewAsync("edit-letter", "and the letter is closed");
        await visitor.SeesAsync($"no total in {Markup}");
        await visitor.SubmitAsync("Retry", ("value", """{"total":7}"""));

        await visitor.SeesAsync("0 open dead letters");
        await using WalrusConnection walrus = new(_broker.Address);
        QueueRecord<string> repaired = await walrus.Consumer.ReceiveAsync<string>("jobs", "workers").FirstAsync();
        repaired.Value.ShouldBe("""{"total":7}""");
        repaired.Key.ShouldBe("order-1");
    }

    [Fact]
    public async Task SendAgain_OnALetterWithASchema_RetriesItEncoded()
    {
        const string Schema = """{"type":"record","name":"Job","fields":[{"name":"total","type":"int"}]}""";
        await Client.RegisterSchemaAsync(new("jobs-value", new("AVRO", Encoding.UTF8.GetBytes(Schema), [])));
        await RejectAsync("negative total", new WalrusRecord("order-1", """{"total":-1}""") { ValueSubject = "jobs-value" });
        await using Visitor visitor = await VisitAsync("/messages?topic=workers.dead&from=start&offset=0");

        await visitor.ClickAsync("button", "Send again…");
        await visitor.SubmitAsync("Retry", ("value", """{"total":4}"""));
        await visitor.IsNotifiedAsync("Republished 1 record");

        Convert.ToHexString((await ReceiveAsync()).ShouldHaveSingleItem().Payload.Span).ShouldBe("000000000108");
        (await Client.ListDeadLettersAsync(new("jobs", "workers"))).Ends.ShouldBe([1]);
        await visitor.ClickAsync("button", "Send again…");
        await visitor.SeesAsync("This letter was already retried or discarded");
    }

    [Fact]
    public async Task Letters_ByReasonSelectionAndKey_AreClosedWithoutLaterOnes()
    {
        await RejectAsync("order 17 is a test", new WalrusRecord("a", "1"), new WalrusRecord("b", "2"));
        await RejectAsync("timeout", new WalrusRecord("c", "3"), new WalrusRecord("d", "4"), new WalrusRecord("e", "5"));
        await using Visitor visitor = await VisitAsync(Letters);
        await visitor.SeesAsync("5 open dead letters");

        await visitor.ClickAsync("[aria-label='Select letter 0:2']", "");
        await visitor.ClickAsync("[aria-label='Select letter 0:3']", "");
        await visitor.ReviewAsync("letters", "Retry 2 selected…");
        (await visitor.OverhangAsync(390)).ShouldBeLessThanOrEqualTo(0);
        await visitor.OverhangAsync(1280);
        await visitor.ClickAsync("button", "Retry 2 selected…");
        await visitor.SubmitAsync("Retry 2");
        await visitor.SeesAsync("3 open dead letters");
        (await ReceiveAsync()).Select(static one => one.Data.Text).ShouldBe(["3", "4"]);

        await visitor.ClickAsync("a", "order # is a test");
        await visitor.SeesAsync("2 matching dead letters");
        await visitor.ClickAsync("button", "Discard all…");
        await visitor.ReviewAsync("discard", "Discard 2 dead letters?");
        await RejectAsync("order 18 is a test", new WalrusRecord("f", "6"));
        await visitor.SubmitAsync("Discard 2");
        await visitor.IsNotifiedAsync("Discarded 2 letters");

        await visitor.ClickAsync("a", "Show all");
        await visitor.SeesAsync("2 open dead letters");
        await visitor.FillAsync(("key", "f"), ("from_time", "2020-01-01T00:00"));
        await visitor.ClickAsync("button", "Filter");
        await visitor.SeesAsync("1 matching dead letter");
        await visitor.SeesAsync("order 18 is a test");
    }

    [Fact]
    public async Task Letters_FilteredByAHeader_AreDiscardedAlone()
    {
        await RejectAsync("timeout", Job("a", "x=1"), Job("b", "x"), Job("c", "x=1"));
        await using Visitor visitor = await VisitAsync(Letters);
        await visitor.SeesAsync("3 open dead letters");

        await visitor.FillAsync(("header", "tenant=x=1"));
        await visitor.ClickAsync("button", "Filter");
        await visitor.SeesAsync("2 matching dead letters");
        await visitor.ClickAsync("button", "Discard all…");
        await visitor.SubmitAsync("Discard 2");

        await visitor.IsNotifiedAsync("Discarded 2 letters");
        (await Client.ListDeadLettersAsync(new("jobs", "workers"))).Total.ShouldBe(1);

        static WalrusRecord Job(string key, string tenant) =>
            new(key, "job") { Headers = new Dictionary<string, string?> { ["tenant"] = tenant } };
    }

    [Fact]
    public async Task Letters_BeyondTheFirstRead_ArePaged()
    {
        await Client.CreatePartitionsAsync("workers.dead", 2);
        await Client.CreatePartitionsAsync("jobs", 2);
        await RejectAsync("timeout", [.. Enumerable.Range(0, 560).Select(static number => new WalrusRecord($"key-{number}", "job"))]);
        DeadLetterId last = (await Client.ListDeadLettersAsync(new("jobs", "workers", Limit: 1_000))).Letters[^1].Id;
        await using Visitor visitor = await VisitAsync(Letters);
        await visitor.SeesAsync("560 open dead letters");

        for (int first = 1; first < 551; first += 50)
        {
            await visitor.SeesAsync($"{first}–{first + 49} of 560");
            await visitor.ClickAsync("button[aria-disabled=false]", "Next");
        }

        await visitor.SeesAsync("551–560 of 560");
        await visitor.ClickAsync($"[aria-label='Select letter {last.Partition}:{last.Offset}']", "");
    }

    [Fact]
    public async Task BlockedKey_InItsBackoff_IsRetriedAndThenDeadLettered()
    {
        await Client.ConfigureGroupAsync(
            "workers", new Dictionary<string, string?> { ["walrus.share.order"] = "key", ["walrus.share.backoff.ms"] = "600000" });
        await _broker.TestKit.SeedAsync("jobs", new WalrusRecord("boat", "first"), new WalrusRecord("boat", "second"));
        await FailNextAsync("the database is down");
        await using Visitor visitor = await VisitAsync("/groups?name=workers");

        await visitor.SeesAsync("The oldest unfinished record is");
        await visitor.SeesAsync("in 9 min");
        await visitor.ReviewAsync("blocked-key", "the database is down");
        await visitor.ClickAsync("button", "Retry now");
        await FailNextAsync("the database is still down");
        await visitor.SeesAsync("the database is still down");
        await visitor.ClickAsync("button", "Dead-letter now…");
        await visitor.SubmitAsync("Dead-letter");

        await visitor.SeesAsync("1 open dead letter");
        (await ReceiveAsync()).ShouldHaveSingleItem().Data.Text.ShouldBe("second");
    }

    [Fact]
    public async Task Queue_PausedAndResumed_DeliversOnlyAfterwards()
    {
        await using Visitor visitor = await VisitAsync("/groups?name=workers");

        await visitor.ClickAsync("button", "Pause…");
        await visitor.SubmitAsync("Pause");
        await visitor.ReviewAsync("paused", "Paused: consumers receive no records");
        await _broker.TestKit.SeedAsync("jobs", "waits");
        (await Client.ReceiveBatchAsync("jobs", "workers", 1)).ShouldBeEmpty();
        await visitor.ClickAsync("button", "Resume…");
        await visitor.SubmitAsync("Resume");

        (await ReceiveAsync()).ShouldHaveSingleItem().Data.Text.ShouldBe("waits");
    }

    [Fact]
    public async Task UnfinishedRecords_NearRetentionAndThenDeleted_AreReported()
    {
        WalrusRecord old = new("a", "job") { Timestamp = TimeProvider.System.GetUtcNow().AddMinutes(-50) };
        await _broker.TestKit.SeedAsync("jobs", old, old);
        await Client.ConfigureAsync("jobs", new SettingsPatch { RetentionAge = new(TimeSpan.FromHours(1)) });
        await using Visitor visitor = await VisitAsync("/");

        await visitor.ReviewAsync("home-retention", "Retention will soon delete unfinished records of group workers in jobs");
        await visitor.GoAsync("/groups");
        await visitor.ReviewAsync("groups-retention", "Retention will soon delete unfinished records of 1 group");
        await Client.DeleteRecordsAsync(new("jobs", new LogPosition(LogPositionKind.End)));
        await visitor.GoAsync("/groups?name=workers");
        await visitor.ReviewAsync("lost", "2 records were deleted before being processed");
        await visitor.GoAsync("/");
        await visitor.SeesAsync("Group workers has lost 2 unfinished records of jobs");
    }

    [Fact]
    public async Task DeleteDialog_OfATopicWithOpenLettersOrScheduledRecords_Warns()
    {
        await RejectAsync("timeout", new WalrusRecord("a", "1"));
        await Client.CreateScheduleAsync("jobs");
        await Client.ConfigureAsync("jobs.later", new SettingsPatch().WithConfig(ScheduleNames.Paused, "true"));
        await _broker.TestKit.SeedAsync("jobs.later", "later");
        await using Visitor visitor = await VisitAsync("/topics?name=workers.dead");

        await visitor.SeesAsync("1 open dead letter");
        await visitor.ClickAsync("button", "Delete…");
        await visitor.ReviewAsync("delete-letters", "1 open dead letter will be lost");
        await visitor.GoAsync("/topics?name=workers.dead");
        await visitor.SeesAsync("1 open dead letter");
        await visitor.ClickAsync("button", "Delete records…");
        await visitor.ClickAsync("button", "Preview");
        await visitor.SeesAsync("Those at these offsets will be lost");
        await visitor.GoAsync("/groups?name=workers");
        await visitor.SeesAsync("1 open dead letter");
        await visitor.ClickAsync("button", "Delete group…");
        await visitor.SeesAsync("Nothing will count its 1 open dead letter any more");
        await visitor.GoAsync("/topics?name=jobs.later");
        await visitor.SeesAsync("1 record pending");
        await visitor.ClickAsync("button", "Delete…");
        await visitor.SeesAsync("1 scheduled record will never be delivered to jobs");
    }

    private Task<IReadOnlyList<Delivery>> ReceiveAsync() =>
        Client.ReceiveBatchAsync("jobs", "workers", 100, TimeSpan.FromHours(1), wait: TimeSpan.FromSeconds(10));

    /// <summary>Produces the records, and waits until each is a dead letter.</summary>
    private async Task RejectAsync(string reason, params WalrusRecord[] records)
    {
        long expected = await CountLettersAsync() + records.Length;
        await _broker.TestKit.SeedAsync("jobs", records);
        int rejected = 0;
        while (rejected < records.Length)
        {
            IReadOnlyList<Delivery> batch = await ReceiveAsync();
            batch.ShouldNotBeEmpty();
            await Task.WhenAll(batch.Select(delivery => delivery.RejectAsync(reason, CancellationToken.None)));
            rejected += batch.Count;
        }

        await Wait.UntilAsync(async () => await CountLettersAsync() == expected);
    }

    private async Task<long> CountLettersAsync() => (await Client.ListDeadLettersAsync(new("jobs", "workers", Limit: 0))).Total;

    /// <summary>Releases the next record with an error, as a hosted consumer does.</summary>
    private async Task FailNextAsync(string error)
    {
        Delivery delivery = (await ReceiveAsync()).ShouldHaveSingleItem();
        using RawConnection connection = await RawConnection.ConnectAsync(IPEndPoint.Parse(_broker.Address));
        (await connection.AskAsync($"RELEASE jobs workers {delivery.Entry.Receipt} reason={Uri.EscapeDataString(error)}")).ShouldBe("OK 1");
    }

    private Task<Visitor> VisitAsync(string path)
    {
        Skip.IfMissing(Browser.Missing);
        return scene.VisitAsync(_broker.HttpAddress!, path);
    }
}
