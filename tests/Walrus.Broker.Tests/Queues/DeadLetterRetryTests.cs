using System.Text;
using Confluent.Kafka;
using Walrus.Broker.Tests.Tiering;
using Walrus.Client;
using Walrus.Protocol;
using static Walrus.Broker.Tests.Queues.Jobs;

namespace Walrus.Broker.Tests.Queues;

public sealed class DeadLetterRetryTests : IAsyncLifetime
{
    private readonly TestStore _store = new();
    private WalrusBroker _broker = null!;

    private WalrusClient Client { get; set; } = null!;

    private string[] Retry => ["groups", "retry", Topic, Group, "--addr", _broker.Address];

    public async ValueTask InitializeAsync()
    {
        _broker = await WalrusBroker.StartAsync(new() { Topics = Topics, ObjectStore = _store });
        Client = Connect(_broker.Address);
        await Client.SetAsync(DeadLetters);
    }

    public async ValueTask DisposeAsync()
    {
        await Client.DisposeAsync();
        await _broker.DisposeAsync();
        _store.Dispose();
    }

    [Fact]
    public async Task Retry_OfAMisspeltGroup_NamesTheGroup() =>
        (await WalrusCli.FailAsync("groups", "retry", Topic, "wrokers", "--addr", _broker.Address))
            .ShouldMention("unknown group wrokers");

    [Fact]
    public async Task Retry_OfADeletedGroup_Republishes()
    {
        await RejectAsync("a");
        await Client.ForgetGroupAsync(Topic, Group);

        await WalrusCli.RunAsync(Retry);

        (await ValuesAsync()).ShouldBe(["a", "a"]);
    }

    [Fact]
    public async Task Retry_OfARecordAtTheSizeLimitOfBothTopics_Republishes()
    {
        string value = new('x', 1_920);
        await Client.SetAsync("errors.deadletterqueue.copy.record.enable=true");
        await Client.ConfigureAsync(Topic, new SettingsPatch().WithConfig("max.message.bytes", "2000"));
        await Client.ConfigureAsync(Dead, new SettingsPatch().WithConfig("max.message.bytes", "2000"));
        await RejectAsync(value);

        await WalrusCli.RunAsync(Retry);

        (await ValuesAsync()).ShouldBe([value, value]);
    }

    [Fact]
    public async Task Retry_IntoACompactedTopic_KeepsTheNewerValue()
    {
        await Client.ConfigureAsync(Topic, new SettingsPatch().WithConfig("cleanup.policy", "compact"));
        await RejectAsync("old");
        await PutAsync("new");

        (await WalrusCli.FailAsync(Retry)).ShouldMention("compacted");

        (await ValuesAsync()).Last().ShouldBe("new");
    }

    [Fact]
    public async Task Retry_IntoARecreatedTopic_SkipsAnotherRecordWithTheSameOffsetAndTime()
    {
        await Client.SetAsync("errors.deadletterqueue.copy.record.enable=false");
        await RejectAsync("old");
        await Client.DeleteAsync(Topic);
        await Client.CreateTopicAsync(Topic);
        await PutAsync("new");

        (await Client.RetryDeadLettersAsync(Topic, Group)).ShouldBe(new(Republished: 0, Missing: 1));
    }

    [Fact]
    public async Task Retry_OfALetterBehindAnOpenTransaction_Fails()
    {
        ProducerConfig config = new() { BootstrapServers = _broker.Address, TransactionalId = "open", TransactionTimeoutMs = 600_000 };
        using IProducer<Null, string> producer = new ProducerBuilder<Null, string>(config).Build();
        producer.InitTransactions(Wait.Timeout);
        producer.BeginTransaction();
        await producer.ProduceAsync(Dead, new() { Value = "open" });
        await RejectAsync("a");

        (await WalrusCli.FailAsync(Retry)).ShouldMention("open transaction");
    }

    [Fact]
    public async Task Retry_ThatFailsAtAnUnreadableRecord_DoesNotRepeatTheEarlierLetters()
    {
        await Client.AddAsync("tiered");
        Delivery tiered = (await Client.NextAsync()).ShouldHaveSingleItem();
        await Client.SetAsync("errors.deadletterqueue.copy.record.enable=true");
        await Client.AddAsync("copied");
        await (await Client.NextAsync()).ShouldHaveSingleItem().RejectAsync();
        await Client.UntilAsync(static at => at.Lag == 1);
        await Client.SetAsync("errors.deadletterqueue.copy.record.enable=false");
        await tiered.RejectAsync();
        await Client.UntilAsync(static at => at.Lag == 0);
        await Client.ConfigureAsync(Topic, Tiered.Patch("remote.storage.enable=true", "segment.ms=1", "local.retention.bytes=0"));
        await Wait.UntilAsync(async () => (await Client.DescribeAsync(Topic)).Partitions[0].Segments[0].Replicas.Count == 0);
        _store.IsDown = true;
        await Should.ThrowAsync<WalrusException>(() => Client.RetryDeadLettersAsync(Topic, Group));
        _store.IsDown = false;
        await Wait.UntilAsync(async () => (await ValuesAsync()).Any(), "the node uses the store again", static () => "");

        await WalrusCli.RunAsync(Retry);

        (await ValuesAsync()).ShouldBe(["tiered", "copied", "copied", "tiered"]);
    }

    [Theory]
    [InlineData("job", true, "web")]
    [InlineData("job", false, null)]
    public async Task Retry_OfKafkasLetter_RepublishesItOnce(string? copy, bool hasOriginal, string? header)
    {
        await Client.PutAsync(Topic, new EntryData(hasOriginal ? "job" : "another") { Headers = [new("source", "web"u8.ToArray())] });
        await Client.PutAsync(Dead, KafkaLetter(copy));

        (await Client.RetryDeadLettersAsync(Topic, Group)).ShouldBe(new(Republished: 1, Missing: 0));
        (await Client.RetryDeadLettersAsync(Topic, Group)).ShouldBe(new(Republished: 0, Missing: 0));

        EntryData record = (await Client.ReplayAsync())[1];
        (record.Text, record.FindHeader("source"), record.FindHeader("__dlq.errors.topic")).ShouldBe(("job", header, null));
    }

    [Fact]
    public async Task Retry_OfKafkasLetterWithoutACopy_RunsNoRecordThatMerelyHasItsOffset()
    {
        await Client.AddAsync("another");
        await Client.PutAsync(Dead, KafkaLetter(copy: null));

        (await WalrusCli.FailAsync(Retry)).ShouldMention("cannot be identified");

        (await ValuesAsync()).ShouldBe(["another"]);
        (await Client.ListDeadLettersAsync(new(Topic, Group))).Total.ShouldBe(1);
    }

    [Fact]
    public async Task Retry_OfKafkasLetterAfterAWalrusMirror_RepublishesOnlyMirroredRecords()
    {
        await Client.PutAsync(Topic, new EntryData("job") { Headers = [new("source", "web"u8.ToArray())] });
        await Client.PutAsync(Dead, KafkaLetter(copy: null));
        await Client.PutAsync(Dead, KafkaLetter(copy: null, offset: 7));
        await using WalrusBroker target = await MirrorAsync();
        await using WalrusClient moved = Connect(target.Address);

        (await WalrusCli.FailAsync("groups", "retry", Topic, Group, "--addr", target.Address)).ShouldMention("has no offset 7 yet");

        EntryData record = (await moved.ReplayAsync())[1];
        (record.Text, record.FindHeader("source")).ShouldBe(("job", "web"));
        (await moved.ListDeadLettersAsync(new(Topic, Group))).Letters.ShouldHaveSingleItem().SourceOffset.ShouldBe(7);
    }

    [Fact]
    public async Task Mirror_OfAQueue_KeepsWhichLettersAreOpen()
    {
        foreach (string value in (string[])["a", "b", "c"])
        {
            await RejectAsync(value);
        }

        await Client.DiscardDeadLettersAsync(new(Topic, Group, new() { Letters = [new(0, 1)] }));

        await using WalrusBroker target = await MirrorAsync();

        await using WalrusClient moved = Connect(target.Address);
        (await moved.ListDeadLettersAsync(new(Topic, Group))).Letters.Select(static letter => letter.Id.Offset).ShouldBe([0, 2]);
    }

    [Fact]
    public async Task Retry_FromATopicWithKafkasLetters_Republishes()
    {
        await Client.AddAsync("job");
        await Client.CreateTopicAsync("mirrored");
        await Client.PutAsync("mirrored", KafkaLetter("job"));

        await WalrusCli.RunAsync([.. Retry, "--from", "mirrored"]);

        (await ValuesAsync()).ShouldBe(["job", "job"]);
    }

    [Theory]
    [InlineData("true")]
    [InlineData("false")]
    public async Task Retry_OfAQueueThatReadsDeadLetters_KeepsTheirHeaders(string copies)
    {
        await RejectAsync("a");
        await Client.CreateTopicAsync("deader");
        await Client.ConfigureAsync("deader", new SettingsPatch().WithConfig(Accepts, "true"));
        await Client.ConfigureGroupAsync("fixers", new Dictionary<string, string?>
        {
            ["errors.deadletterqueue.topic.name"] = "deader",
            ["errors.deadletterqueue.copy.record.enable"] = copies,
        });
        await (await Client.ReceiveBatchAsync(Dead, "fixers", 1)).ShouldHaveSingleItem().RejectAsync();
        await Wait.UntilAsync(async () => (await Client.GroupAsync(Dead, "fixers")).Partitions[0].Lag == 0);

        (await Client.RetryDeadLettersAsync(Dead, "fixers")).Republished.ShouldBe(1);

        List<EntryData> letters = await Client.ReplayAsync(Dead, "fixers");
        HeadersOf(letters[1]).ShouldBe([.. HeadersOf(letters[0]), "walrus-only-group=fixers"]);
        (await Client.RetryDeadLettersAsync(Topic, Group)).Republished.ShouldBe(1);

        static IEnumerable<string> HeadersOf(EntryData letter) =>
            letter.Headers.Select(static header => $"{header.Key}={Encoding.UTF8.GetString(header.Value!.Value.Span)}");
    }

    private static EntryData KafkaLetter(string? copy, int offset = 0) => new()
    {
        Value = copy is null ? default(ReadOnlyMemory<byte>?) : Encoding.UTF8.GetBytes(copy),
        Headers = [Header("topic", Topic), Header("partition", "0"), Header("offset", $"{offset}"), Header("group", Group)],
    };

    private static KeyValuePair<string, ReadOnlyMemory<byte>?> Header(string name, string value) =>
        new($"__dlq.errors.{name}", Encoding.UTF8.GetBytes(value));

    private async Task<WalrusBroker> MirrorAsync()
    {
        WalrusBroker target = await WalrusBroker.StartAsync();
        await WalrusCli.RunAsync("mirror", "promote", _broker.Address, Topic, Dead, "--addr", target.Address);
        return target;
    }

    private async Task PutAsync(string value) =>
        await Client.PutAsync(Topic, new EntryData(value) { Key = "k"u8.ToArray(), Time = DateTimeOffset.UnixEpoch.AddYears(50) });

    private async Task RejectAsync(string value)
    {
        await PutAsync(value);
        await (await Client.NextAsync()).ShouldHaveSingleItem().RejectAsync();
        await Client.UntilAsync(static at => at.Lag == 0);
    }

    private async Task<IEnumerable<string?>> ValuesAsync() => (await Client.ReplayAsync()).Select(static record => record.Text);
}
