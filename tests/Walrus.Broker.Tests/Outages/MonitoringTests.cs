using System.Text.Json.Nodes;
using Confluent.Kafka;
using Walrus.Broker.Tests.Tools;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Kafka.Recorded;
using Walrus.Kafka;
using static Walrus.Broker.Tests.Outages.WireCluster;

namespace Walrus.Broker.Tests.Outages;

/// <summary>What Kafka's monitoring and provisioning tools see and change.</summary>
public sealed class MonitoringTests
{
    [Fact]
    public async Task Metadata_WithANodeDown_ListsAllReplicasAndFewerInSync()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync();
        await cluster.CreateTopicAsync();
        await ReassignAsync(cluster, "[3,2,1]", KafkaError.None);
        await UntilAsync(cluster, "3 [3,2,1] [3,2,1]");

        cluster.Kill(3);
        await Wait.UntilAsync(async () => await DescribeAsync(cluster) is "1 [1,2,3] [1,2]" or "2 [2,1,3] [2,1]");
        await Wait.UntilAsync(async () => (await cluster.CallAsync(1, "Metadata", 9, "'topics':[]"))["nodes"]!.AsArray().Count == 2);

        await cluster.RestartAsync(3);
        await Wait.UntilAsync(async () => (await PartitionAsync(cluster))["inSync"]!.AsArray().Count == 3);
    }

    [Fact]
    public async Task Partition_WhoseOnlyReplicaIsDown_HasNoLeaderAndKeepsItsLag()
    {
        await using Workbench bench = await Workbench.StartAsync(new() { HttpPort = 0 }, nodes: 3);
        WalrusCluster cluster = bench.Cluster;
        await cluster.CreateTopicAsync(replicas: 1);
        await cluster.CallAsync(1, "FindCoordinator", 3, "'key':'billing'");
        await Wait.UntilAsync(async () =>
            (await cluster.CallAsync(1, "OffsetCommit", 8, $"'group':'billing','generation':-1,{Partition("'offset':0")}")).Error()
                == KafkaError.None);
        foreach (int node in (int[])[2, 3])
        {
            await ReassignAsync(cluster, $"[{node}]", KafkaError.None);
            await UntilAsync(cluster, $"{node} [{node}] [{node}]");
        }

        cluster.Kill(3);

        await UntilAsync(cluster, "-1 [3] []");
        (await PartitionAsync(cluster)).Error().ShouldBe(KafkaError.LeaderNotAvailable);
        await UntilSeriesAsync(cluster, "walrus_cluster_partitions_offline 1", 1);
        await UntilSeriesAsync(cluster, """walrus_group_lag{group="billing",topic="orders"} 1""", 1, 2);
    }

    [Fact]
    public async Task Reassignment_ToMoreReplicas_RaisesTheFactorAndWaitsForANodeThatIsDown()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync();
        await cluster.CreateTopicAsync(replicas: 2);
        await ReassignAsync(cluster, "[1,2,9]", KafkaError.InvalidReplicaAssignment);
        await ReassignAsync(cluster, "[1,1]", KafkaError.InvalidReplicaAssignment);
        await ReassignAsync(cluster, "[3,2,1]", KafkaError.InvalidReplicationFactor, mayChangeFactor: false);
        await ReassignAsync(cluster, "null", KafkaError.NoReassignmentInProgress);
        await ReassignAsync(cluster, "[2,1]", KafkaError.None);
        await UntilAsync(cluster, "2 [2,1] [2,1]");
        cluster.Kill(3);
        await Wait.UntilAsync(async () => (await cluster.CallAsync(1, "Metadata", 9, "'topics':[]"))["nodes"]!.AsArray().Count == 2);

        await ReassignAsync(cluster, "[3,2,1]", KafkaError.None);

        (await ListAsync()).FirstPartition()["adding"]!.ToJsonString().ShouldBe("[3]");
        await UntilAsync(cluster, "2 [2,1,3] [2,1]");
        await cluster.RestartAsync(3);
        await UntilAsync(cluster, "3 [3,2,1] [3,2,1]");
        (await ListAsync())["topics"]!.AsArray().ShouldBeEmpty();
        (await cluster.CommandAsync(1, $"GET {Topic}")).ShouldBe("OK x");

        Task<JsonNode> ListAsync() => cluster.CallAsync(1, "ListPartitionReassignments", 0, "'topics':null");
    }

    [Fact]
    public async Task Follower_WithAFullDisk_IsOutOfSyncInEveryView()
    {
        await using Workbench bench = await Workbench.StartAsync(new() { HttpPort = 0 }, nodes: 3);
        WalrusCluster cluster = bench.Cluster;
        await CreateAssignedAsync(cluster, "[1,3,2]");

        cluster.FillDisk(3);

        // A node notices a full disk only when it writes.
        await Wait.UntilAsync(async () =>
        {
            (await cluster.CallAsync(1, "Produce", 9, Produce(acks: -1))).Error().ShouldBe(KafkaError.None);
            return await DescribeAsync(cluster) == "1 [1,3,2] [1,2]";
        });
        await Wait.UntilAsync(async () => await bench.Client.ClusterAsync() is var status
            && status.UnderReplicatedSegments > 0
            && await HasSeriesAsync(cluster, $"walrus_cluster_segments_under_replicated {status.UnderReplicatedSegments}", 2));
        await Wait.UntilAsync(async () =>
            (await bench.CliAsync("cluster status", code: 4)).Contains("has a full disk", StringComparison.Ordinal));
        await UntilSeriesAsync(cluster, """walrus_cluster_node_unhealthy{cause="disk_full",node_id="3"} 1""", 2);
        using HttpClient http = new();
        JsonNode topic = JsonNode.Parse(await http.GetStringAsync(new Uri(cluster.HttpAddressOf(1), $"api/v1/topics/{Topic}")))!;
        topic.Number("under_replicated").ShouldBe(1);

        cluster.EmptyDisk(3);
        await UntilAsync(cluster, "1 [1,3,2] [1,3,2]");
    }

    [Fact]
    public async Task Node_WithoutAMajority_ReportsItsPartitionsAsOffline()
    {
        await using Workbench bench = await Workbench.StartAsync(new() { HttpPort = 0 }, nodes: 3);
        await CreateAssignedAsync(bench.Cluster, "[1,2,3]");
        await bench.Cluster.WaitForCopiesAsync();

        bench.Cluster.Kill(2);
        bench.Cluster.Kill(3);

        await UntilSeriesAsync(bench.Cluster, "walrus_cluster_has_majority 0", 1);
        long partitions = (await bench.Client.ClusterAsync()).Nodes.Sum(static node => node.SegmentsLed); // No topic can be added now.
        partitions.ShouldBePositive();
        await UntilSeriesAsync(bench.Cluster, $"walrus_cluster_partitions_offline {partitions}", 1);
        (await bench.CliAsync("cluster status", code: 4)).ShouldNotContain("node remove");
    }

    [Fact]
    public async Task Assignment_OfNewPartitions_KeepsItsOrder()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync();
        await CreateAssignedAsync(cluster, "[1,3,2]");
        const string Added = "'count':3,'assignments':[{'nodes':[2,3,1]},{'nodes':[3,2,1]}]";
        string growth = $"'timeout':30000,'topics':[{{'name':'{Topic}',{Added}}}]";
        string tooFew = growth.Replace(",1]", "]", StringComparison.Ordinal);

        (await cluster.CallAsync(1, "CreatePartitions", 1, tooFew)).Error().ShouldBe(KafkaError.InvalidReplicaAssignment);
        (await cluster.CallAsync(1, "CreatePartitions", 1, growth)).Error().ShouldBe(KafkaError.None);

        JsonArray partitions = (await cluster.CallAsync(1, "Metadata", 9, TopicOnly))["topics"]![0]!["partitions"]!.AsArray();
        partitions.Select(static partition => partition!["replicas"]!.ToJsonString()).ShouldBe(["[1,3,2]", "[2,3,1]", "[3,2,1]"]);
        (await cluster.CallAsync(1, "ListPartitionReassignments", 0, "'topics':null"))["topics"]!.AsArray().ShouldBeEmpty();
    }

    [Fact]
    public async Task Reassignment_ThatHasFinished_LeavesNoRecordOnTheOldNode()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync();
        await CreateAssignedAsync(cluster, "[3]");
        (await cluster.CallAsync(1, "Produce", 9, Produce(acks: -1))).Error().ShouldBe(KafkaError.None);

        await ReassignAsync(cluster, "[1]", KafkaError.None);
        await UntilAsync(cluster, "1 [1] [1]");
        cluster.Kill(3);

        JsonNode fetched = await cluster.CallAsync(1, "Fetch", 11, Fetch(0));
        fetched.Error().ShouldBe(KafkaError.None);
        fetched.FirstPartition()["records"]!.ToJsonString().ShouldContain("\"x\"");
    }

    [Fact]
    public async Task Lag_AfterTheConsumerHasStopped_CountsPartitionsWithoutACommit()
    {
        await using Workbench bench = await Workbench.StartAsync(new() { HttpPort = 0, Topics = [new(Topic, 2)] });
        await bench.CliAsync("produce orders --partition 0", "a\nb\n");
        await bench.CliAsync("produce orders --partition 1", "c\nd\ne\n");
        ConsumerConfig config = new()
        {
            BootstrapServers = bench.Cluster.BootstrapServers,
            GroupId = "billing",
            AutoOffsetReset = AutoOffsetReset.Earliest,
            EnableAutoCommit = false,
        };
        using IConsumer<Ignore, string> consumer = new ConsumerBuilder<Ignore, string>(config).Build();
        consumer.Subscribe(Topic);
        consumer.Consume(Wait.Timeout).ShouldNotBeNull();
        consumer.Commit([new TopicPartitionOffset(Topic, 0, 1)]);

        consumer.Close();

        (await bench.CliAsync("groups describe billing")).ShouldContain("lag 4");
        await UntilSeriesAsync(bench.Cluster, """walrus_group_lag{group="billing",topic="orders"} 4""", 1);
    }

    [Fact]
    public async Task Lag_OfAQueueBeforeItsFirstAcknowledgement_IsExported()
    {
        await using Workbench bench = await Workbench.StartAsync(new() { HttpPort = 0, Topics = [new("jobs")] });
        await bench.CliAsync("produce jobs", "a\nb\nc\n");

        await using IAsyncEnumerator<Delivery> deliveries = bench.Client.ReceiveAsync("jobs", "workers").GetAsyncEnumerator();
        (await deliveries.MoveNextAsync()).ShouldBeTrue();
        await bench.CliAsync("groups reset idle --topic jobs --kind native --to earliest");

        await UntilSeriesAsync(bench.Cluster, """walrus_group_lag{group="workers",topic="jobs"} 3""", 1);
        await UntilSeriesAsync(bench.Cluster, """walrus_group_lag{group="idle",topic="jobs"} 3""", 1);
    }

    private static async Task CreateAssignedAsync(WalrusCluster cluster, string replicas)
    {
        // A new cluster spreads its leaders. It could move this one between the creation and the assignment.
        await using WalrusClient client = new(new WalrusClientOptions { Address = cluster.AddressOf(1) });
        await Wait.UntilAsync(async () => (await client.ClusterAsync()).Nodes.All(static node => node.SegmentsLed >= 2));

        string topic = $"'name':'{Topic}','partitions':-1,'replicas':-1,'assignments':[{{'index':0,'nodes':{replicas}}}]";
        (await cluster.CallAsync(1, "CreateTopics", 5, $"'timeout':30000,'topics':[{{{topic}}}]")).Error().ShouldBe(KafkaError.None);
    }

    private static async Task ReassignAsync(WalrusCluster cluster, string replicas, KafkaError expected, bool mayChangeFactor = true)
    {
        string request = $"'mayChangeFactor':{(mayChangeFactor ? "true" : "false")},{Partition($"'replicas':{replicas}")}";
        (await cluster.CallAsync(1, "AlterPartitionReassignments", 1, request)).Error().ShouldBe(expected);
    }

    private static async Task<JsonNode> PartitionAsync(WalrusCluster cluster) =>
        (await cluster.CallAsync(1, "Metadata", 9, TopicOnly)).FirstPartition();

    /// <summary>Returns the leader, the replicas and the in-sync replicas.</summary>
    private static async Task<string> DescribeAsync(WalrusCluster cluster)
    {
        JsonNode partition = await PartitionAsync(cluster);
        return $"{partition.Number("leader")} {partition["replicas"]!.ToJsonString()} {partition["inSync"]!.ToJsonString()}";
    }

    private static Task UntilAsync(WalrusCluster cluster, string expected) =>
        Wait.UntilAsync(async () => await DescribeAsync(cluster) == expected);

    private static Task UntilSeriesAsync(WalrusCluster cluster, string line, params int[] nodes) =>
        Wait.UntilAsync(() => HasSeriesAsync(cluster, line, nodes));

    private static async Task<bool> HasSeriesAsync(WalrusCluster cluster, string line, params int[] nodes)
    {
        using HttpClient http = new();
        string[] bodies = await Task.WhenAll(nodes.Select(node => http.GetStringAsync(new Uri(cluster.HttpAddressOf(node), "metrics"))));
        return bodies.Any(body => body.Split('\n').Contains(line));
    }
}
