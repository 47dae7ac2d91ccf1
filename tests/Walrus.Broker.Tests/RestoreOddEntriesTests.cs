using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Walrus.Client;
using Walrus.Testing;
using Walrus.Testing.Processes;

namespace Walrus.Broker.Tests;

/// <summary>What a broker has once stored comes back from a backup, also when a new topic would not take it.</summary>
public sealed class RestoreOddEntriesTests : IDisposable
{
    private const string Topic = "orders";

    private readonly TempDirectory _folder = new();

    private string Target => _folder.File("backups");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Restore_OfTimesThatAreAheadOrNoDates_KeepsThem_AndTheTopicsOwnRuleAfterwards()
    {
        long[] times = [DateTimeOffset.UtcNow.AddYears(1).ToUnixTimeMilliseconds(), 1_700_000_000_000_000_000];
        await using WalrusBroker first = await WalrusBroker.StartAsync();
        using IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = first.Address }).Build();
        await admin.CreateTopicsAsync(
        [
            new TopicSpecification
            {
                Name = Topic,
                NumPartitions = 1,
                Configs = new(StringComparer.Ordinal) { ["message.timestamp.after.max.ms"] = $"{long.MaxValue}" },
            },
        ]);
        foreach (long time in times)
        {
            await ProduceAsync(first.Address, time);
        }

        await admin.AlterConfigsAsync(
            new Dictionary<ConfigResource, List<ConfigEntry>> { [new ConfigResource { Type = ResourceType.Topic, Name = Topic }] = [] });
        await WalrusCli.RunAsync("backup", Target, "--addr", first.Address);

        await using WalrusBroker second = await WalrusBroker.StartAsync();
        await WalrusCli.RunAsync("restore", Target, "--addr", second.Address);

        using IConsumer<Ignore, Ignore> consumer =
            new ConsumerBuilder<Ignore, Ignore>(new ConsumerConfig { BootstrapServers = second.Address, GroupId = "reader" }).Build();
        consumer.Assign(new TopicPartitionOffset(Topic, 0, Confluent.Kafka.Offset.Beginning));
        times.Select(_ => consumer.Consume(Wait.Timeout).Message.Timestamp.UnixTimestampMs).ToArray().ShouldBe(times);
        (await Should.ThrowAsync<ProduceException<Null, string>>(() => ProduceAsync(second.Address, times[0]))).Error.Code
            .ShouldBe(ErrorCode.InvalidTimestamp);
    }

    [Fact]
    public async Task Restore_OfAnEntryAboveTheDefaultFrame_NeedsNoFlag_AndRestoresTheTopicsLimit()
    {
        const int frameBytes = 4 * FrameLimits.BytesDefault;
        byte[] large = [.. Enumerable.Repeat((byte)'x', frameBytes / 2)];
        await using NodeProcess wide =
            await NodeProcess.StartAsync(new NodeSettings(_folder.File("data")) { Flags = ["--max-frame-bytes", $"{frameBytes}"] });
        string address = wide.Client.ToString();
        await using WalrusClient client = new(new WalrusClientOptions { Address = address, MaxFrameBytes = frameBytes });
        await client.RegisterAsync(Topic);
        await client.PutAsync(Topic, large);
        await WalrusCli.RunAsync("backup", Target, "--addr", address);

        await using WalrusBroker narrow = await WalrusBroker.StartAsync();
        await WalrusCli.RunAsync("restore", Target, "--addr", narrow.Address);

        await using WalrusClient restored = new(new WalrusClientOptions { Address = narrow.Address });
        (await restored.GetAsync(Topic))!.Value.Span.SequenceEqual(large).ShouldBeTrue();
        await Should.ThrowAsync<WalrusException>(async () => await restored.PutAsync(Topic, large));
    }

    private static async Task ProduceAsync(string address, long time)
    {
        using IProducer<Null, string> producer =
            new ProducerBuilder<Null, string>(new ProducerConfig { BootstrapServers = address }).Build();
        await producer.ProduceAsync(
            Topic, new Message<Null, string> { Value = "herring", Timestamp = new Timestamp(time, TimestampType.CreateTime) });
    }
}
