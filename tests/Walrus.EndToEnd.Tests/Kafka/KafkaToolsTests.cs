using System.IO.Compression;
using Confluent.Kafka;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Protocol;
using Walrus.Testing.Processes;

namespace Walrus.EndToEnd.Tests.Kafka;

/// <summary>Runs Apache Kafka's own command-line tools against three nodes.</summary>
[Trait("Run", "long")]
[Trait("Part", "kafka-java")]
public sealed class KafkaToolsTests
{
    private static readonly string? Libs = Environment.GetEnvironmentVariable("KAFKA_LIBS");

    [Fact]
    public async Task AdminTools_OnACluster_WorkOrNameTheEquivalent()
    {
        Assert.SkipWhen(string.IsNullOrEmpty(Libs), "set KAFKA_LIBS to the libs directory of Apache Kafka 4");
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        await cluster.CreateKafkaTopicAsync("orders", partitions: 3, replicas: 3);
        await using WalrusClient client = cluster[1].Connect();
        await client.ChangeAccessAsync(new AccessPatch { Users = [new UserPatch("shop")] });
        using IProducer<Null, string> producer =
            new ProducerBuilder<Null, string>(new ProducerConfig { BootstrapServers = cluster.ClientAddress(1), TransactionalId = "pay" })
                .Build();
        producer.InitTransactions(Wait.Timeout);
        producer.BeginTransaction();
        await producer.ProduceAsync(new TopicPartition("orders", 0), new() { Value = "open" });
        await File.WriteAllTextAsync(
            Path.Combine(cluster.Folder, "move.json"), """{"version":1,"partitions":[{"topic":"orders","partition":0,"replicas":[1]}]}""");
        await File.WriteAllTextAsync(
            Path.Combine(cluster.Folder, "reverse.json"), """{"partitions":[{"topic":"orders","partition":1,"replicas":[3,2,1]}]}""");
        (string Command, string Expected)[] steps =
        [
            ("TransactionsCommand list", @"pay\s+\d+\s+\d+\s+Ongoing"),
            ("TransactionsCommand describe --transactional-id pay", "orders-0"),
            ("TransactionsCommand describe-producers --topic orders --partition 0", @"CurrentTransactionStartOffset\s*\n.*\s0\s*$"),
            ("TopicCommand --describe --topic orders --partition-size-limit-per-response 2",
                "(?s)Partition: 0.*Partition: 1.*Partition: 2"),
            ("ConfigCommand --alter --user shop --add-config producer_byte_rate=5000", "Completed"),
            ("ConfigCommand --describe --entity-type users", "'shop' are producer_byte_rate=5000"),
            ("ConfigCommand --alter --client app --add-config producer_byte_rate=5000", "only for a named user"),
            ("ConfigCommand --alter --group billing --add-config consumer.session.timeout.ms=9000", "Completed"),
            ("ConfigCommand --describe --entity-type groups", "consumer.session.timeout.ms=9000"),
            ("ShareGroupCommand --group workers --reset-offsets --topic orders --to-earliest --execute", @"workers\s+orders\s+2\s+0"),
            ("ShareGroupCommand --group workers --describe", @"workers\s+orders\s+2\s+0\s+0"),
            ("GroupsCommand --list", @"workers\s+Share"),
            ("MetadataQuorumCommand describe --replication", @"(?s)Leader.*Follower.*Follower"),
            ("MetadataQuorumCommand describe --status", @"CurrentVoters:.*1.*2.*3"),
            ("LeaderElectionCommand --election-type preferred --topic orders --partition 0", "Valid replica already elected"),
            ("ReassignPartitionsCommand --list", "No partition reassignments found"),
            ("ReassignPartitionsCommand --execute --reassignment-json-file move.json", "name all 3 to lower it"),
            ("ReassignPartitionsCommand --execute --throttle 1000 --reassignment-json-file reverse.json", "Successfully started"),
            ("ReassignPartitionsCommand --verify --reassignment-json-file reverse.json", "Clearing topic-level throttles"),
            ("ClientMetricsCommand --list", @"\A\s*\z"),
            ("FeatureCommand describe", @"group\.version.*FinalizedVersionLevel: 1"),
        ];
        foreach ((string command, string expected) in steps)
        {
            await using ChildProcess tool = Start(cluster, command);
            await tool.WaitForExitAsync();
            (tool.Output.Text + tool.Errors.Text).ShouldMatch(expected, command);
        }
    }

    [Fact]
    public async Task JavaConsumer_InAGroupWithConfluentKafkaWhileNodesAreKilled_SharesEveryRecordOnce()
    {
        Assert.SkipWhen(string.IsNullOrEmpty(Libs), "set KAFKA_LIBS to the libs directory of Apache Kafka 4");
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        await cluster.CreateKafkaTopicAsync("orders", partitions: 4, replicas: 3);
        string servers = string.Join(',', cluster.Running.Select(cluster.ClientAddress));
        await using ChildProcess java =
            Start(cluster, "ConsoleConsumer --topic orders --group billing --from-beginning --command-property group.protocol=consumer");
        ConsumerConfig config = new()
        {
            BootstrapServers = servers, GroupId = "billing", GroupProtocol = GroupProtocol.Consumer,
            AutoOffsetReset = AutoOffsetReset.Earliest,
        };
        using IConsumer<Ignore, string> consumer = new ConsumerBuilder<Ignore, string>(config).SetLogHandler(static (_, _) => { }).Build();
        using IProducer<Null, string> producer = new ProducerBuilder<Null, string>(
            new ProducerConfig { BootstrapServers = servers, EnableIdempotence = true }).SetLogHandler(static (_, _) => { }).Build();
        consumer.Subscribe("orders");
        await Wait.UntilAsync(() => consumer.Consume(100) is null && consumer.Assignment.Count == 2);
        TopicPartition[] own = [.. consumer.Assignment];
        List<string> expected = [];
        foreach (int node in (int[])[1, 2, 3])
        {
            await cluster.KillAsync(node);
            for (int partition = 0; partition < 4; partition++)
            {
                string value = $"record {node} {partition}";
                await producer.ProduceAsync(new TopicPartition("orders", partition), new() { Value = value });
                if (own.Any(one => one.Partition == partition))
                {
                    consumer.Consume(Wait.Timeout).Message.Value.ShouldBe(value);
                    continue;
                }

                expected.Add(value);
                await java.Output.FindAsync(line => line == value);
            }

            await cluster.RestartAsync(node);
            await cluster.StrongAsync();
        }

        java.Output.Text.Split('\n', StringSplitOptions.RemoveEmptyEntries).ShouldBe(expected);
        await using ChildProcess describe = Start(cluster, "ConsumerGroupCommand --describe --group billing --state");
        await describe.Output.FindAsync(
            static line => line.Contains("uniform", StringComparison.Ordinal) && line.Contains("Stable", StringComparison.Ordinal));
    }

    private static ChildProcess Start(TestCluster cluster, string command)
    {
        string[] words = command.Split(' ');
        using ZipArchive tools = ZipFile.OpenRead(Directory.GetFiles(Libs!, "kafka-tools-?.*.jar").Single());
        string main =
            tools.Entries.SingleOrDefault(entry => entry.Name == $"{words[0]}.class")?.FullName[..^".class".Length].Replace('/', '.')
            ?? $"kafka.admin.{words[0]}";
        return ChildProcess.Start(
            "java",
            [
                "-Xmx256m", "-XX:TieredStopAtLevel=1", "-Dorg.slf4j.simpleLogger.defaultLogLevel=error", "-cp", Path.Combine(Libs!, "*"),
                main,
                "--bootstrap-server", string.Join(',', cluster.Running.Select(cluster.ClientAddress)), .. words[1..],
            ],
            cluster.Folder);
    }
}
