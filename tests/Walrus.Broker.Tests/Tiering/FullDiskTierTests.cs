using Confluent.Kafka;
using Walrus.Client;
using Walrus.Testing;
using Walrus.Testing.Processes;
using static Walrus.Broker.Tests.Compaction.Table;

namespace Walrus.Broker.Tests.Tiering;

[Trait("Run", "long")]
[Trait("Part", "buckets")]
public sealed class FullDiskTierTests
{
    /// <summary>The segment holds the producer state until its successor has a snapshot, which must therefore fit on a full disk.</summary>
    [Fact]
    public async Task Disk_ThatOneSegmentOfAnIdempotentProducerFills_IsFreedByItsUpload()
    {
        using TempMount? disk = TempMount.TryCreate("tmpfs", "size=32m", out string reason);
        Assert.SkipWhen(disk is null, reason);
        using TempDirectory tier = new();
        await using NodeProcess node =
            await NodeProcess.StartAsync(NodeSettings.SmallJournal(Path.Combine(disk.Path, "data")) with { Flags = ["--tier", tier.Path] });
        await using WalrusClient client = node.Connect();
        await client.CreateTopicAsync(Topic, settings: Tiered.Patch("remote.storage.enable=true", "local.retention.bytes=0"));
        ProducerConfig config =
            new() { BootstrapServers = $"{node.Client}", EnableIdempotence = true, MessageTimeoutMs = 0, BatchSize = 200_000 };
        using IProducer<Null, byte[]> producer = new ProducerBuilder<Null, byte[]>(config).SetLogHandler(static (_, _) => { }).Build();
        Task[] sent = [.. Enumerable.Range(0, 400).Select(_ => producer.ProduceAsync(Topic, new() { Value = new byte[100_000] }))];
        await node.FindLogAsync(static line => line.Contains("No space left", StringComparison.Ordinal));

        await client.ConfigureAsync(Topic, Tiered.Patch("segment.ms=1"));

        await Task.WhenAll(sent).Soon();
        (await client.StateAsync(Topic)).Partitions[0].EndOffset.ShouldBe(sent.Length);
    }
}
