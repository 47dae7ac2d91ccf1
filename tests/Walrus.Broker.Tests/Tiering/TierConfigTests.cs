using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Walrus.Client;
using Walrus.Protocol;
using Walrus.Testing;
using Walrus.Testing.Processes;
using static Walrus.Broker.Tests.Compaction.Table;

namespace Walrus.Broker.Tests.Tiering;

public sealed class TierConfigTests
{
    private const string Enable = "remote.storage.enable=true";

    [Fact]
    public async Task LocalRetention_AboveTheTotal_IsRejectedForTieredTopics()
    {
        await using WalrusBroker broker = await WalrusBroker.StartAsync();
        await using WalrusClient client = Connect(broker.Address);
        await client.CreateTopicAsync(Topic, settings: Tiered.Patch("retention.ms=1000", "local.retention.ms=1001"));

        await ShouldRejectAsync(broker.Address, "local.retention.ms=1001", Enable, "retention.ms=1000", "local.retention.ms=1001");
        await client.ConfigureAsync(Topic, Tiered.Patch(Enable, "local.retention.ms=1000"));
        await ShouldRejectAsync(broker.Address, "retention.ms=999", Enable, "retention.ms=999", "local.retention.ms=1000");
        await ShouldRejectAsync(broker.Address, "local.retention.bytes=-1", Enable, "retention.bytes=5000", "local.retention.bytes=-1");
        await client.ConfigureAsync(Topic, Tiered.Patch("retention.bytes=5000", "local.retention.bytes=-2"));
    }

    [Fact]
    public async Task NodeWithoutAStore_RejectsEnablingTiering_ButRestoresAndConfiguresAnInvalidTopic()
    {
        using TempDirectory folder = new();
        await using WalrusBroker source = await WalrusBroker.StartAsync();
        await using WalrusClient writer = Connect(source.Address);
        await writer.CreateTieredAsync("local.retention.ms=7200000");
        await writer.SetDefaultsAsync(new SettingsPatch { RetentionAge = new(TimeSpan.FromHours(1)) });
        await writer.ConfigureAsync(Topic, Tiered.Patch("retention.ms=3600000"));
        await WalrusCli.RunAsync("backup", folder.File("backup"), "--addr", source.Address);
        await using NodeProcess node = await NodeProcess.StartAsync(NodeSettings.SmallJournal(folder.File("data")));
        await using WalrusClient client = node.Connect();

        await WalrusCli.RunAsync("restore", folder.File("backup"), "--addr", $"{node.Client}");

        await client.ConfigureAsync(Topic, Tiered.Patch(Enable, "max.message.bytes=5000"));
        await client.ConfigureAsync(Topic, Tiered.Patch("remote.storage.enable=false"));
        await ShouldRejectAsync($"{node.Client}", "--tier", Enable);
    }

    /// <summary>Tries the settings on a new topic and on the existing one, through the native and the Kafka protocol.</summary>
    private static async Task ShouldRejectAsync(string address, string cause, params string[] settings)
    {
        await using WalrusClient client = Connect(address);
        SettingsPatch patch = Tiered.Patch(settings);
        (await Should.ThrowAsync<ServerErrorException>(() => client.CreateTopicAsync("new", settings: patch))).Message.ShouldMention(cause);
        (await Should.ThrowAsync<ServerErrorException>(() => client.ConfigureAsync(Topic, patch))).Message.ShouldMention(cause);

        using IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = address }).Build();
        Dictionary<string, string> configs =
            settings.Select(static setting => setting.Split('=')).ToDictionary(pair => pair[0], pair => pair[1], StringComparer.Ordinal);
        CreateTopicsException created = await Should.ThrowAsync<CreateTopicsException>(
            () => admin.CreateTopicsAsync([new() { Name = "new", Configs = configs }], new() { ValidateOnly = true }));
        List<ConfigEntry> entries = [.. configs.Select(static config => new ConfigEntry { Name = config.Key, Value = config.Value })];
        AlterConfigsException altered = await Should.ThrowAsync<AlterConfigsException>(
            () => admin.AlterConfigsAsync(new() { [new() { Type = ResourceType.Topic, Name = Topic }] = entries }));
        foreach (Error error in (Error[])[created.Results[0].Error, altered.Results[0].Error])
        {
            error.Code.ShouldBe(ErrorCode.InvalidConfig);
            error.Reason.ShouldMention(cause);
        }
    }
}
