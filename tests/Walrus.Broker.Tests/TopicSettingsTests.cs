using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Testing;
using Walrus.Testing.Processes;

namespace Walrus.Broker.Tests;

public sealed class TopicSettingsTests : IAsyncLifetime
{
    private static readonly SettingsPatch OneHour = new() { RetentionAge = new(TimeSpan.FromHours(1)) };

    private WalrusBroker _broker = null!;
    private WalrusClient _client = null!;
    private IAdminClient _admin = null!;

    public async ValueTask InitializeAsync()
    {
        _broker = await WalrusBroker.StartAsync();
        _client = new WalrusClient(new WalrusClientOptions { Address = _broker.Address });
        _admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = _broker.Address }).Build();
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await _broker.DisposeAsync();
        _admin.Dispose();
    }

    [Fact]
    public async Task Retention_SetToTheValueOfTheDefault_StaysWhileTheOtherLimitFollowsTheDefault()
    {
        await CreateAsync("kafka", "retention.ms=-1");
        await _client.RegisterAsync("native");
        await _client.ConfigureAsync("native", new SettingsPatch { RetentionAge = new(TimeSpan.Zero), RetentionBytes = new(null) });

        await _client.SetDefaultsAsync(OneHour with { RetentionBytes = new(5_000) });

        foreach (string topic in (string[])["kafka", "native"])
        {
            (await DescribeAsync(topic, "retention.ms")).ShouldBe(("-1", ConfigSource.DynamicTopicConfig));
            (await DescribeAsync(topic, "retention.bytes")).ShouldBe(("5000", ConfigSource.DynamicDefaultBrokerConfig));
            (await _client.DescribeAsync(topic)).Settings.RetentionAge.ShouldBe(0);
        }

        await _client.ConfigureAsync("kafka", new SettingsPatch { RetentionAge = new(null) });
        (await DescribeAsync("kafka", "retention.ms")).ShouldBe(("3600000", ConfigSource.DynamicDefaultBrokerConfig));
    }

    [Fact]
    public async Task Defaults_InADryRun_ListTheTopicsThatTheyWouldShorten()
    {
        await CreateAsync("explicit", "retention.ms=-1");
        await CreateAsync("compacted", "cleanup.policy=compact");
        await CreateAsync("both", "cleanup.policy=compact,delete");

        (await WalrusCli.RunAsync("cluster", "defaults", "retention_age=1h", "--dry-run", "--addr", _broker.Address))
            .ShouldBe("both\nlogs\n");

        (await _client.DefaultsAsync()).RetentionAge.ShouldBe(0);
        await _client.SetDefaultsAsync(OneHour);
        (await _client.DescribeAsync("both")).Settings.RetentionAge.ShouldBe(3_600_000);
        (await _client.DescribeAsync("compacted")).Settings.RetentionAge.ShouldBe(0);
        (await _client.PreviewDefaultsAsync(new SettingsPatch { RetentionAge = new(TimeSpan.FromHours(2)) })).ShouldBeEmpty();
    }

    [Fact]
    public async Task CreateTopics_WithAValueThatKafkaRejects_IsInvalidConfig()
    {
        string[] invalid =
        [
            "compression.type=bogus",
            "min.cleanable.dirty.ratio=7",
            "min.cleanable.dirty.ratio=NaN",
            "delete.retention.ms=-1",
            "segment.ms=0",
            "compression.gzip.level=0",
            "preallocate=1",
            "retention.ms=-2",
            "leader.replication.throttled.replicas=x",
            "cleanup.policy=Compact",
            "min.compaction.lag.ms=9;max.compaction.lag.ms=8", "max.message.bytes=20000000",
        ];
        foreach (string settings in invalid)
        {
            (await ErrorOfAsync(CreateAsync("topic", settings.Split(';')))).ShouldBe(ErrorCode.InvalidConfig, settings);
        }
    }

    [Fact]
    public async Task CreateTopics_WithAValueThatKafkaAccepts_DescribesItAsKafkaDoes()
    {
        (string Name, string Value, string Described)[] valid =
        [
            ("preallocate", "False", "false"), ("segment.ms", " 5 ", "5"), ("cleanup.policy", "compact, delete", "compact,delete"),
            ("retention.ms", "31536000000000", "31536000000000"), ("retention.ms", "0", "0"), ("retention.bytes", "-5", "-5"),
            ("retention.bytes", "9223372036854775807", "9223372036854775807"),
        ];
        foreach ((int index, (string name, string value, string described)) in valid.Index())
        {
            await CreateAsync($"topic{index}", $"{name}={value}");
            (await DescribeAsync($"topic{index}", name)).ShouldBe((described, ConfigSource.DynamicTopicConfig));
        }
    }

    [Fact]
    public async Task Topic_WithTheNameOfAnInternalKafkaTopic_IsCreatedOnlyByARestore()
    {
        const string name = "__consumer_offsets";
        (await ErrorOfAsync(CreateAsync(name))).ShouldBe(ErrorCode.TopicException);
        await Should.ThrowAsync<ServerErrorException>(_client.RegisterAsync(name));
        _admin.GetMetadata(name, Wait.Timeout).Topics.Single().Error.Code.ShouldBe(ErrorCode.UnknownTopicOrPart);

        using TempDirectory backup = new();
        await WalrusCli.RunAsync("backup", backup.Path, "--addr", _broker.Address);
        await WalrusCli.RunAsync("restore", backup.Path, "logs", "--as", name, "--addr", _broker.Address);

        await _client.RegisterAsync(name);
        (await ProduceAsync(name, 1)).Offset.Value.ShouldBe(0);
    }

    [Fact]
    public async Task DeleteRecords_OfACompactedTopic_NeedsDeleteInItsPolicy()
    {
        await CreateAsync("compacted", "cleanup.policy=compact");
        await CreateAsync("both", "cleanup.policy=compact,delete");

        DeleteRecordsException failed =
            await Should.ThrowAsync<DeleteRecordsException>(_admin.DeleteRecordsAsync([new("compacted", 0, 0), new("both", 0, 0)]));

        failed.Results.Select(result => (result.Topic, result.Error.Code))
            .ShouldBe([("compacted", ErrorCode.PolicyViolation), ("both", ErrorCode.NoError)], ignoreOrder: true);
    }

    [Fact]
    public async Task Message_UpToTheTopicsLimit_NeedsNoBrokerFlag_AndOtherTopicsKeepTheDefault()
    {
        const int bytes = FrameLimits.BytesMax - 100;
        await CreateAsync("large", $"max.message.bytes={FrameLimits.BytesMax}");
        byte[] text = new byte[bytes];
        Array.Fill(text, (byte)'x');

        await ProduceAsync("large", bytes);
        await _client.PutAsync("large", text);

        (await _client.GetAsync("large"))!.Value.Length.ShouldBe(bytes);
        using IConsumer<Ignore, byte[]> consumer = NewConsumer();
        consumer.Assign(new TopicPartitionOffset("large", 0, 1));
        consumer.Consume(Wait.Timeout).Message.Value.Length.ShouldBe(bytes);
        (await Should.ThrowAsync<KafkaException>(ProduceAsync("logs", 2_000_000))).Error.Code.ShouldBe(ErrorCode.MsgSizeTooLarge);
        await Should.ThrowAsync<WalrusException>(async () => await _client.PutAsync("logs", text.AsMemory(0, 2_000_000)));
    }

    [Fact]
    public async Task Topic_CreatedAgain_StartsAboveItsPredecessorsLeaderEpoch()
    {
        List<int?> epochs = [];
        foreach (string topic in (string[])["orders", "orders", "other"])
        {
            await CreateAsync(topic);
            await ProduceAsync(topic, 1);
            using IConsumer<Ignore, byte[]> consumer = NewConsumer();
            consumer.Assign(new TopicPartitionOffset(topic, 0, 0));
            epochs.Add(consumer.Consume(Wait.Timeout).LeaderEpoch);
            await _client.DeleteAsync(topic);
        }

        epochs.ShouldBe([0, 1, 0]);
    }

    private static async Task<ErrorCode> ErrorOfAsync(Task creating) =>
        (await Should.ThrowAsync<CreateTopicsException>(creating)).Results.Single().Error.Code;

    private Task CreateAsync(string topic, params string[] settings) => _admin.CreateTopicsAsync(
    [
        new TopicSpecification
        {
            Name = topic,
            Configs = settings.Select(setting => setting.Split('=')).ToDictionary(pair => pair[0], pair => pair[1], StringComparer.Ordinal),
        },
    ]);

    private async Task<(string Value, ConfigSource Source)> DescribeAsync(string topic, string name)
    {
        ConfigEntryResult entry =
            (await _admin.DescribeConfigsAsync([new() { Type = ResourceType.Topic, Name = topic }])).Single().Entries[name];
        return (entry.Value, entry.Source);
    }

    private IConsumer<Ignore, byte[]> NewConsumer() =>
        new ConsumerBuilder<Ignore, byte[]>(new ConsumerConfig { BootstrapServers = _broker.Address, GroupId = "reader" }).Build();

    private async Task<DeliveryResult<Null, byte[]>> ProduceAsync(string topic, int bytes)
    {
        ProducerConfig config = new() { BootstrapServers = _broker.Address, MessageMaxBytes = BatchLimits.BytesMax };
        using IProducer<Null, byte[]> producer = new ProducerBuilder<Null, byte[]>(config).Build();
        return await producer.ProduceAsync(topic, new Message<Null, byte[]> { Value = new byte[bytes] });
    }
}
