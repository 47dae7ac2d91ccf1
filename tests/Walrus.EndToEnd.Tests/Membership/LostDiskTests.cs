using Confluent.Kafka;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Protocol;
using Walrus.Testing;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Membership;

public sealed class LostDiskTests
{
    private const string Topic = "ledger";

    [Fact]
    public async Task Records_AfterTwoDrainsAndTheLossOfTheActiveNodesDisk_AreAllThere()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        await RunAsync(cluster, "topics", "create", Topic);
        await cluster.StrongAsync();
        await WriteAsync(cluster, "before");

        await RunAsync(cluster, "node", "drain", "2");
        await RunAsync(cluster, "node", "drain", "3");
        await UntilAsync(cluster, static status => status.Nodes is [_, { SegmentsLed: 0 }, { SegmentsLed: 0 }]);
        await WriteAsync(cluster, "after");
        await UntilAsync(cluster, static status => status.UnderReplicatedSegments == 0);
        await cluster.KillAsync(1);
        await cluster.ReplaceDiskAsync(1);

        await UntilAsync(cluster, static status => status is { UnderReplicatedSegments: 0, Raft.Voters.Count: 3 });
        (await ReadAsync(cluster)).ShouldBe(["before", "after"]);
    }

    [Fact]
    public async Task Status_AfterARemovalBelowTheFactor_FailsUntilTheFactorIsLowered()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        await RunAsync(cluster, "topics", "create", Topic);
        await WriteAsync(cluster, "before");

        await RunAsync(cluster, "node", "remove", "3");

        await UntilAsync(cluster, static status => status.Nodes[2].Replicas == 0);
        (await WalrusCli.FailAsync("--addr", cluster.ClientAddress(1), "cluster", "status")).ShouldMention("under-replicated");
        await UntilAsync(cluster, static status => Warns(status, "replication_factor=2"));
        await RunAsync(cluster, "cluster", "defaults", "replication_factor=2");
        await UntilAsync(cluster, static status => status.UnderReplicatedSegments == 0);
        (await ReadAsync(cluster)).ShouldBe(["before"]);
    }

    [Fact]
    public async Task Groups_AfterTheOnlyReplicaOfAnOpenSegmentIsLost_SkipNoNewRecord()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        await RunAsync(cluster, "topics", "create", Topic, "replication_factor=1");
        await cluster.StrongAsync();
        await WriteAsync(cluster, "lost 1", "lost 2");
        ConsumeInGroup(cluster, count: 2);
        (await RunAsync(cluster, "consume", Topic, "--group", "native")).ShouldMention("lost 2");

        int leader = await FindLeaderAsync(cluster);
        await cluster.KillAsync(leader);
        await cluster.ReplaceDiskAsync(leader);
        await UntilAsync(cluster, static status => Warns(status, "possible data loss in topic ledger") && status.Raft.Voters.Count == 3);
        await WriteAsync(cluster, "new 1", "new 2", "new 3");
        await cluster.KillAsync(cluster.Running);
        await cluster.RestartAsync(1, 2, 3);

        await UntilAsync(cluster, static status => Warns(status, "possible data loss in topic ledger"));
        ConsumeInGroup(cluster, count: 3).ShouldBe([(1_000_000_000, "new 1"), (1_000_000_001, "new 2"), (1_000_000_002, "new 3")]);
        (await RunAsync(cluster, "consume", Topic, "--group", "native")).ShouldMention("new 1", "new 2", "new 3");
        (await ReadAsync(cluster)).ShouldBe(["new 1", "new 2", "new 3"]);
    }

    [Fact]
    public async Task Topic_AfterItsOnlyReplicaIsLostThreeTimes_IsReadableWithoutATrim()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        await RunAsync(cluster, "topics", "create", Topic, "replication_factor=1");
        await cluster.StrongAsync();

        for (int loss = 1; loss <= 3; loss++)
        {
            string resumption = $"continue at offset {loss}000000000";
            await WriteAsync(cluster, "lost");
            int leader = await FindLeaderAsync(cluster);
            await cluster.KillAsync(leader);
            await cluster.ReplaceDiskAsync(leader);
            await UntilAsync(cluster, status => Warns(status, resumption) && status.Raft.Voters.Count == 3);
        }

        await WriteAsync(cluster, "kept");

        ConsumeInGroup(cluster, count: 1).ShouldBe([(3_000_000_000, "kept")]);
        (await ReadAsync(cluster)).ShouldBe(["kept"]);
        using TempDirectory backups = new();
        (await RunAsync(cluster, "backup", backups.File("b"), "--json")).ShouldMatch("\"entries\":[1-4],");
        (await RunAsync(cluster, "restore", backups.File("b"), Topic, "--as", "copy", "--json")).ShouldContain("\"entries\":1,");
    }

    private static bool Warns(ClusterDocument status, string text) =>
        status.Warnings?.Any(warning => warning.Contains(text, StringComparison.Ordinal)) == true;

    private static Task<string> RunAsync(TestCluster cluster, params string[] arguments) =>
        WalrusCli.RunAsync(["--addr", cluster.ClientAddress(1), .. arguments]);

    private static async Task<int> FindLeaderAsync(TestCluster cluster)
    {
        await using WalrusClient client = cluster[1].Connect();
        return (int)(await client.StateAsync(Topic)).Partitions[0].LeaderNode;
    }

    private static async Task WriteAsync(TestCluster cluster, params string[] values)
    {
        await using WalrusConnection walrus = new(cluster.ClientAddress(1));
        await walrus.Producer.ProduceBatchAsync(Topic, [.. values.Select(static value => new ProducerRecord<string>("key", value))]);
    }

    private static async Task<List<string>> ReadAsync(TestCluster cluster)
    {
        await using WalrusConnection walrus = new(cluster.ClientAddress(1));
        return await walrus.Reader.ReadAsync<string>(Topic).Select(static record => record.Value).ToListAsync();
    }

    /// <summary>Commits without a leader epoch, as older clients do, so that the group cannot detect a truncation.</summary>
    private static (long Offset, string Value)[] ConsumeInGroup(TestCluster cluster, int count)
    {
        ConsumerConfig config = new()
        {
            BootstrapServers = cluster.ClientAddress(1),
            GroupId = "billing",
            AutoOffsetReset = AutoOffsetReset.Earliest,
            EnableAutoCommit = false,
        };
        using IConsumer<Ignore, string> consumer = new ConsumerBuilder<Ignore, string>(config).Build();
        using CancellationTokenSource timeout = new(Wait.Timeout);
        consumer.Assign(new TopicPartition(Topic, 0));
        ConsumeResult<Ignore, string>[] records = [.. Enumerable.Range(0, count).Select(_ => consumer.Consume(timeout.Token))];
        consumer.Commit([new TopicPartitionOffset(Topic, 0, records[^1].Offset + 1)]);
        return [.. records.Select(static record => (record.Offset.Value, record.Message.Value))];
    }

    private static async Task UntilAsync(TestCluster cluster, Predicate<ClusterDocument> holds)
    {
        await using WalrusClient client = cluster[1].Connect();
        await Wait.UntilAsync(async () => holds(await client.ClusterAsync()), "the status is as expected", () => cluster.Logs);
    }
}
