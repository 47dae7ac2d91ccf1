using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Confluent.Kafka;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Kafka.Recorded;
using Walrus.Testing.Processes;

namespace Walrus.Broker.Tests;

/// <summary>Kafka groups whose coordinator is cut off or moves.</summary>
public sealed class GroupCoordinatorTests
{
    private const string Group = "billing";
    private const string GroupLog = "__walrus_groups";
    private static readonly int GroupPartition = (int)(Crc32C.Compute(Encoding.UTF8.GetBytes(Group)) % 16);

    [Fact]
    [Trait("Run", "long")]
    public async Task Coordinator_CutOffFromItsPeers_ServesNoStaleState()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync();
        int old = await PrepareAsync(cluster);
        int[] others = [.. Enumerable.Range(1, 3).Where(node => node != old)];
        Array.ForEach(others, other => cluster.CutLink(old, other));
        await UntilAsync(async () => await CommitAsync(cluster, others[0], "orders", 200) == ErrorCode.NoError);

        JsonObject[] responses = await Task.WhenAll(
            FetchAsync(cluster, old, version: 7),
            FetchAsync(cluster, old, version: 1),
            SendAsync(cluster, old, "ListGroups", 2, []),
            SendAsync(cluster, old, "DescribeGroups", 2, new JsonObject { ["groups"] = new JsonArray(Group) }),
            SendAsync(cluster, old, "Heartbeat", 2, new JsonObject { ["group"] = Group, ["member"] = "a" }));

        ErrorOf(responses[0]).ShouldBe(ErrorCode.GroupLoadInProgress);
        ErrorOf(PartitionOf(responses[1])).ShouldBe(ErrorCode.GroupLoadInProgress, "version 1 has no top-level error");
        ErrorOf(responses[2]).ShouldBe(ErrorCode.GroupLoadInProgress);
        ErrorOf(responses[3]["groups"]![0]!).ShouldBe(ErrorCode.NotCoordinatorForGroup);
        ErrorOf(responses[4]).ShouldBe(ErrorCode.NotCoordinatorForGroup);
        (await CommitAsync(cluster, old, "created-meanwhile", 1))
            .ShouldBeOneOf(ErrorCode.GroupCoordinatorNotAvailable, ErrorCode.NotCoordinatorForGroup);
    }

    [Fact]
    public async Task OffsetFetch_WhileTheCoordinatorIsReplaced_ReturnsLoadInProgressOrTheOffset()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync();
        int old = await PrepareAsync(cluster);
        await cluster.WaitForCopiesAsync();
        JsonObject response = [];

        cluster.Kill(old);
        await UntilAsync(async () => ErrorOf(response = await FetchAsync(cluster, (old % 3) + 1, 7)) != ErrorCode.GroupLoadInProgress);

        (ErrorOf(response), PartitionOf(response).Number("offset")).ShouldBe((ErrorCode.NoError, 100));
    }

    [Fact]
    [Trait("Run", "long")]
    public async Task Member_With20000Topics_JoinsThroughARelayAndSurvivesACoordinatorChange()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync();
        int relay = (await PrepareAsync(cluster) % 3) + 1;
        JsonArray names = new([.. Enumerable.Range(0, 20_000).Select(number => JsonValue.Create($"{number}".PadLeft(200, 't')))]);
        JsonObject joined = await SendAsync(cluster, relay, "JoinGroup", 3, new JsonObject
        {
            ["group"] = Group,
            ["sessionTimeout"] = 600_000,
            ["rebalanceTimeout"] = 600_000,
            ["kind"] = "consumer",
            ["protocols"] = new JsonArray(new JsonObject { ["name"] = "range", ["metadata"] = new JsonObject { ["topics"] = names } }),
        });
        ErrorOf(joined).ShouldBe(ErrorCode.NoError);
        (string member, string assignment) = ($"{joined["member"]}", $"{joined["members"]![0]!["metadata"]}");
        JsonObject sync = new() { ["group"] = Group, ["generation"] = 1, ["member"] = member };
        sync["assignments"] = new JsonArray(new JsonObject { ["member"] = member, ["assignment"] = assignment });
        ErrorOf(await SendAsync(cluster, relay, "SyncGroup", 2, sync)).ShouldBe(ErrorCode.NoError);

        await cluster.MoveLeaderAsync(GroupLog, GroupPartition);

        sync.Remove("assignments");
        await UntilAsync(async () => $"{(await SendAsync(cluster, relay, "SyncGroup", 2, sync))["assignment"]}" == assignment);
    }

    /// <summary>Commits offset 100 of a new topic, and returns the coordinator.</summary>
    private static async Task<int> PrepareAsync(WalrusCluster cluster)
    {
        await using WalrusClient client = new(new WalrusClientOptions { Address = cluster.BootstrapServers });
        await client.RegisterAsync("orders");
        await SendAsync(cluster, 1, "FindCoordinator", 1, new JsonObject { ["key"] = Group });
        await UntilAsync(async () => await CommitAsync(cluster, 1, "orders", 100) == ErrorCode.NoError);
        return await cluster.LeaderOfAsync(GroupLog, GroupPartition);
    }

    private static async Task<ErrorCode> CommitAsync(WalrusCluster cluster, int node, string topic, long offset)
    {
        JsonArray topics = Topics(topic, new JsonObject { ["offset"] = offset });
        JsonObject commit = new() { ["group"] = Group, ["generation"] = -1, ["topics"] = topics };
        return ErrorOf(PartitionOf(await SendAsync(cluster, node, "OffsetCommit", 7, commit)));
    }

    private static Task<JsonObject> FetchAsync(WalrusCluster cluster, int node, int version) =>
        SendAsync(cluster, node, "OffsetFetch", version, new JsonObject { ["group"] = Group, ["topics"] = Topics("orders", 0) });

    private static async Task<JsonObject> SendAsync(WalrusCluster cluster, int node, string api, int version, JsonObject request)
    {
        using KafkaLine line = await KafkaLine.ConnectAsync(IPEndPoint.Parse(cluster.AddressOf(node)));
        await line.SendAsync(api, version, request);
        return await line.ReceiveAsync();
    }

    private static async Task UntilAsync(Func<Task<bool>> condition)
    {
        using CancellationTokenSource timeout = new(Wait.Timeout);
        using PeriodicTimer poll = new(TimeSpan.FromMilliseconds(20));
        while (!await condition())
        {
            await poll.WaitForNextTickAsync(timeout.Token);
        }
    }

    private static JsonArray Topics(string topic, JsonNode partition) =>
        new(new JsonObject { ["name"] = topic, ["partitions"] = new JsonArray(partition) });

    private static JsonNode PartitionOf(JsonObject response) => response["topics"]![0]!["partitions"]![0]!;

    private static ErrorCode ErrorOf(JsonNode response) => (ErrorCode)response.Number("error");
}
