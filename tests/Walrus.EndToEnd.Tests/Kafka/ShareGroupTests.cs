using System.Text.Json.Nodes;
using Confluent.Kafka;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Kafka.Moving;
using Walrus.EndToEnd.Tests.Kafka.Recorded;
using Walrus.Testing;
using Walrus.Testing.Network;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;
using static Walrus.EndToEnd.Tests.Kafka.ShareProgram;

namespace Walrus.EndToEnd.Tests.Kafka;

[Trait("Run", "long")]
[Trait("Part", "kafka-java")]
public sealed class ShareGroupTests
{
    private const int RecordsPerRound = 1_000;

    private static readonly TimeSpan BufferedMax = TimeSpan.FromSeconds(5);

    [Fact]
    public async Task JavaClient_OnKafkaAndOnOneAndThreeNodes_PassesTheSameChecks()
    {
        Skip.IfMissing(Missing);
        using TempDirectory folder = new();
        await CompileAsync(folder.Path);
        foreach (int nodes in (int[])[1, 3])
        {
            await using TestCluster cluster = await TestCluster.StartAsync(nodes);
            await CheckAsync(cluster.ClientAddress(1));
        }

        using TestAuthority authority = new("source");
        await using SecureKafka kafka = await SecureKafka.StartAsync(Libs, folder.Path, authority);
        await CheckAsync(kafka.PlainAddress);

        async Task CheckAsync(string address)
        {
            await using ChildProcess java = Start(folder.Path, address, "check");
            Finished end = await java.FinishAsync(Wait.LongTimeout);
            end.Output.ShouldContain("passed", customMessage: end.Errors);
        }
    }

    [Fact]
    public async Task TwentyConsumers_WhileNodesAndConsumersAreKilled_AcceptOrDeadLetterEveryRecord()
    {
        Skip.IfMissing(Missing);
        await using TestCluster cluster = await TestCluster.StartAsync(3, static settings => settings with { SegmentEntries = 200 });
        string servers = string.Join(',', cluster.Running.Select(cluster.ClientAddress));
        await Task.WhenAll(CompileAsync(cluster.Folder), CreateQueueAsync(cluster));
        ProducerConfig config = new() { BootstrapServers = servers, EnableIdempotence = true };
        using IProducer<int, string> producer = new ProducerBuilder<int, string>(config).SetLogHandler(static (_, _) => { }).Build();
        await using ChildProcess steady = Start(cluster.Folder, servers, "work", "10");
        QueueLedger ledger = new();
        for (int node = 1; node <= 3; node++)
        {
            await using ChildProcess doomed = Start(cluster.Folder, servers, "work", "10");
            await UntilMembersAsync(cluster, 10 + (10 * node));
            await Task.WhenAll(Enumerable.Range(node * RecordsPerRound, RecordsPerRound)
                .Select(number => producer.ProduceAsync("jobs", new() { Key = number, Value = $"{number}" })));
            await doomed.Output.FindAsync(static line => line.StartsWith("CONFIRMED", StringComparison.Ordinal));
            await cluster.KillAsync(node);
            await KillAsync(doomed, ledger, BufferedMax);
            await cluster.RestartAsync(node);
            await cluster.StrongAsync();
        }

        await using WalrusClient client = cluster[1].Connect();
        await Wait.UntilAsync(async () => (await client.GroupAsync("jobs", "workers")).Partitions.All(static at => at.Lag == 0));
        await KillAsync(steady, ledger, BufferedMax);
        string[] letters = (await WalrusCli.RunAsync("consume", "dead", "--addr", servers)).Split('\n');
        Enumerable.Range(RecordsPerRound, 3 * RecordsPerRound).ShouldAllBe(job => ledger.IsAccepted(job) || letters.Contains($"{job}"));
        ledger.Returned.ShouldBeEmpty();
    }

    private static async Task CreateQueueAsync(TestCluster cluster)
    {
        await cluster.CreateKafkaTopicAsync("jobs", partitions: 3, replicas: 3);
        await cluster.CreateKafkaTopicAsync("dead", partitions: 1, replicas: 3);
        await WalrusCli.RunAsync(
            "topics", "configure", "dead", "errors.deadletterqueue.group.enable=true", "--addr", cluster.ClientAddress(1));
        await WalrusCli.RunAsync(
            "groups", "config", "workers", "errors.deadletterqueue.topic.name=dead", "errors.deadletterqueue.copy.record.enable=true",
            "share.auto.offset.reset=earliest", "share.record.lock.duration.ms=8000", "share.session.timeout.ms=1800000",
            "--addr", cluster.ClientAddress(1));
    }

    /// <summary>Killed members still count, because of the long session timeout.</summary>
    private static async Task UntilMembersAsync(TestCluster cluster, int count)
    {
        using KafkaLine line = await KafkaLine.ConnectAsync(cluster[1].Client);
        await Wait.UntilAsync(async () =>
        {
            await line.SendAsync("ShareGroupDescribe", 1, new() { ["groups"] = new JsonArray("workers") });
            return (await line.ReceiveAsync())["groups"]![0]!["members"]!.AsArray().Count == count;
        });
    }
}
