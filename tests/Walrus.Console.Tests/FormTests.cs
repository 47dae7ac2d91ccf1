using Confluent.Kafka;
using Walrus.Broker;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Testing;

namespace Walrus.Console.Tests;

[Collection(SceneCollection.Name)]
public sealed class FormTests(Scene scene) : IAsyncLifetime
{
    private const string Weight = """{"type":"record","name":"Catch","fields":[{"name":"weight","type":"int"}]}""";
    private const string Boat =
        """{"type":"record","name":"Catch","fields":[{"name":"weight","type":"int"},{"name":"boat","type":"string"}]}""";

    private WalrusBroker _broker = null!;

    private WalrusClient Client { get; set; } = null!;

    public async ValueTask InitializeAsync()
    {
        _broker = await WalrusBroker.StartAsync(new() { HttpPort = 0, Topics = [new("catches")] });
        Client = new WalrusClient(new WalrusClientOptions { Address = _broker.Address });
    }

    public async ValueTask DisposeAsync()
    {
        await Client.DisposeAsync();
        await _broker.DisposeAsync();
    }

    [Fact]
    public async Task Subject_InTheConsole_IsRegisteredComparedConfiguredAndDeleted()
    {
        await using Visitor visitor = await VisitAsync("/registry");
        using TempDirectory folder = new();
        await File.WriteAllTextAsync(folder.File("catch.avsc"), Weight, System.Text.Encoding.Unicode);
        await visitor.ClickAsync("button", "New schema");
        await (await visitor.Page.WaitForSelectorAsync("input[type=file]")).UploadFileAsync(folder.File("catch.avsc"));
        await visitor.UntilAsync("text => document.querySelector('[name=text]').value === text", Weight);
        await visitor.SubmitAsync("Check", ("subject", "catches-value"));
        await visitor.SubmitAsync("Register");

        await visitor.ClickAsync("button", "New version");
        await visitor.SubmitAsync("Check", ("text", Boat));
        await visitor.ReviewAsync("schema-incompatible", "Catch.boat");
        await visitor.ClickAsync("dialog button", "Cancel");
        await visitor.ClickAsync("button", "Compatibility…");
        await visitor.SubmitAsync("Save", ("level", "FORWARD"));
        await visitor.SeesAsync("AVRO, FORWARD");
        await visitor.ClickAsync("button", "New version");
        await visitor.SubmitAsync("Check", ("text", Boat));
        await visitor.SubmitAsync("Register");
        await visitor.ReviewAsync("schema-diff", "+      \"name\": \"boat\"");

        await visitor.ClickAsync("button", "Delete v1…");
        await visitor.SubmitAsync("Soft-delete");
        await visitor.SeesAsync("soft-deleted");
        (await Client.ListSubjectsAsync()).Subjects[0].Versions.ShouldBe([new(1, 1, Deleted: true), new(2, 2)]);
    }

    [Fact]
    public async Task Record_EditedOrNew_IsEncodedWithItsSchema()
    {
        await Client.RegisterSchemaAsync(new("catches-value", new("AVRO", System.Text.Encoding.UTF8.GetBytes(Weight), [])));
        await _broker.TestKit.SeedAsync("catches", new WalrusRecord("c-1", """{"weight":42}""") { ValueSubject = "catches-value" });
        await using Visitor visitor = await VisitAsync("/messages?topic=catches&from=start&offset=0");

        await visitor.ClickAsync("button", "Send again…");
        await visitor.UntilAsync("text => document.querySelector('[name=value]')?.value === text", """{"weight":42}""");
        await visitor.SubmitAsync("Send", ("value", """{"weight":"heavy"}"""));
        await visitor.ReviewAsync("send", "$.weight: expected int");
        await visitor.SubmitAsync("Send", ("key", "c-15"), ("value", """{"weight":4}"""));
        await visitor.IsNotifiedAsync("offset 1");
        await visitor.ClickAsync("button", "New record");
        await visitor.SeesAsync("Schema of the value");
        await visitor.SubmitAsync("Send", ("value", """{"weight":1}"""));

        (await _broker.TestKit.WaitForRecordsAsync("catches", count: 3))
            .Select(record => Convert.ToHexString(record.ValueBytes!.Value.Span))
            .ShouldBe(["000000000154", "000000000108", "000000000102"]);
        foreach (string search in (string[])["key=c-1", "field=weight%3D4"])
        {
            await visitor.GoAsync($"/messages?topic=catches&from=t0&{search}");
            await visitor.ReviewAsync("search", "3 read, 1 found");
        }
    }

    [Fact]
    public async Task Topic_CreatedWithSettings_IsProtectedButItsRecordsCanBeDeleted()
    {
        await using Visitor visitor = await VisitAsync("/topics");
        await visitor.ClickAsync("button", "New topic");
        await visitor.FillAsync(("name", "safe"), ("retention_age", "7 d"), ("deletion.protection", "on"), ("others", "segment.ms = 1 h"));
        await visitor.ReviewAsync("new-topic", "Other settings");
        await visitor.SubmitAsync("Create");
        await visitor.ClickAsync("button", "Delete…");
        await visitor.SubmitAsync("Delete permanently", ("name", "safe"));
        await visitor.SeesAsync("topic safe is protected");
        await visitor.ClickAsync("dialog button", "Cancel");
        await _broker.TestKit.SeedAsync("safe", "a", "b");

        await visitor.ClickAsync("button", "Delete records…");
        await visitor.SubmitAsync("Preview");
        await visitor.ReviewAsync("delete-records", "0 to 1");
        await _broker.TestKit.SeedAsync("safe", "after the preview");
        await visitor.SubmitAsync("Delete permanently");
        await visitor.IsNotifiedAsync("The records were deleted");

        DescriptionDocument topic = await Client.DescribeAsync("safe");
        (topic.Settings.RetentionAge, topic.Configs!["segment.ms"], topic.Partitions[0].Start).ShouldBe((604_800_000, "3600000", 2));
    }

    [Fact]
    public async Task Group_ShiftedToAnOpenTransaction_LinksToIt()
    {
        await _broker.TestKit.SeedAsync("catches", "a", "b");
        await Client.ResetOffsetsAsync(new("scales", GroupKind.Kafka, "catches", new LogPosition(LogPositionKind.Offset, 1)));
        ProducerConfig config = new() { BootstrapServers = _broker.Address, TransactionalId = "boat-7", TransactionTimeoutMs = 600_000 };
        using IProducer<Null, string> producer = new ProducerBuilder<Null, string>(config).Build();
        producer.InitTransactions(Wait.Timeout);
        producer.BeginTransaction();
        await producer.ProduceAsync("catches", new() { Value = "open" });
        await using Visitor visitor = await VisitAsync("/groups");

        await visitor.ClickAsync("td a", "scales");
        await visitor.ClickAsync("button", "Reset offsets…");
        await visitor.FillAsync(("place", "shift"), ("shift", "1"));
        await visitor.ReviewAsync("shift", "Shift by");
        await visitor.SubmitAsync("Preview");
        await visitor.SubmitAsync("Reset");

        await visitor.ReviewAsync("blocked", "Partition 0 is blocked");
        await visitor.ClickAsync("a", "boat-7");
        await visitor.SeesAsync("Ongoing");
    }

    [Fact]
    public async Task DeadLetters_OfAQueue_AreRepublishedByTheRetryButton()
    {
        await Client.CreateTopicAsync("spoiled", 1, new SettingsPatch().WithConfig("errors.deadletterqueue.group.enable", "true"));
        await Client.ConfigureGroupAsync("scales", new Dictionary<string, string?> { ["errors.deadletterqueue.topic.name"] = "spoiled" });
        await _broker.TestKit.SeedAsync("catches", "rejected", "held");
        await (await Client.ReceiveBatchAsync("catches", "scales", 2, TimeSpan.FromHours(1)))[0].RejectAsync();
        await Wait.UntilAsync(async () => (await Client.GroupAsync("catches", "scales")).Partitions[0].Position == 1);
        await using Visitor visitor = await VisitAsync("/groups");

        await visitor.ClickAsync("td a", "scales");
        await visitor.SeesAsync("1 in flight, 0 awaiting a retry");
        await visitor.ClickAsync("a", "1 open dead letter");
        await visitor.SeesAsync("rejected by a consumer");
        await visitor.ClickAsync("button", "Retry all…");
        await visitor.ReviewAsync("retry", "Their records are appended to catches again");
        await visitor.SubmitAsync("Retry 1");

        await visitor.IsNotifiedAsync("Republished 1 record");
        await visitor.SeesAsync("0 open dead letters");
        (await Client.ReceiveBatchAsync("catches", "scales", 2)).ShouldHaveSingleItem().Data.Text.ShouldBe("rejected");
    }

    [Fact]
    public async Task OrderedQueue_WithAHeldKey_ShowsWhatWaitsBehindIt()
    {
        await Client.ConfigureGroupAsync("scales", new Dictionary<string, string?> { ["walrus.share.order"] = "key" });
        await _broker.TestKit.SeedAsync("catches", Enumerable.Repeat(new WalrusRecord("boat", "herring"), 3));
        await Client.ReceiveBatchAsync("catches", "scales", 3, TimeSpan.FromHours(1));
        await using Visitor visitor = await VisitAsync("/groups");

        await visitor.ClickAsync("td a", "scales");

        await visitor.SeesAsync("boat");
        await visitor.ReviewAsync("ordered", "2 behind offset 0 (delivery count 1)");
    }

    [Fact]
    public async Task ScheduleTopic_ThatIsPaused_ShowsWhatIsPendingAndOverdue()
    {
        await Client.RegisterAsync("catches");
        await Client.CreateScheduleAsync("catches");
        await Client.ConfigureAsync("catches.later", new SettingsPatch().WithConfig(ScheduleNames.Paused, "true"));
        await _broker.TestKit.SeedAsync("catches.later", "herring");

        await using Visitor visitor = await VisitAsync("/topics?name=catches.later");

        await visitor.SeesAsync("1 record pending for catches");
        await visitor.ReviewAsync("schedule", "Delivery is overdue by");
    }

    private Task<Visitor> VisitAsync(string path)
    {
        Skip.IfMissing(Browser.Missing);
        return scene.VisitAsync(_broker.HttpAddress!, path);
    }
}
