using System.Text.Json.Nodes;
using Confluent.Kafka;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Kafka.Recorded;
using Walrus.Testing;

namespace Walrus.EndToEnd.Tests.Kafka;

/// <summary>Groups whose coordinators are other nodes, or become so.</summary>
[Trait("Run", "long")]
[Trait("Part", "kafka")]
public sealed class CoordinatorTests
{
    [Fact]
    public async Task Node_AskedAboutGroupsOfSeveralCoordinators_AnswersForAllInTheirOrder()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        await using WalrusClient client = cluster[1].Connect();
        await cluster.RegisterAsync(client, "orders");
        using KafkaLine line = await KafkaLine.ConnectAsync(cluster[1].Client);
        string[] groups = [.. Enumerable.Range(0, 20).Select(number => $"group-{number}")];
        HashSet<long> coordinators = [];
        foreach ((int offset, string group) in groups.Index())
        {
            coordinators.Add(await CommitAsync(cluster, line, group, offset));
        }

        coordinators.Count.ShouldBeGreaterThan(1);
        JsonArray positions = await AskAsync(
            line, "OffsetFetch", 9, [.. groups.Select(group => new JsonObject { ["group"] = group, ["topics"] = null })], "groups");
        positions.Select(group => group!["topics"]![0]!["partitions"]![0]!.Number("offset"))
            .ShouldBe(groups.Select((_, offset) => (long)offset));
        JsonArray described = await AskAsync(line, "DescribeGroups", 5, [.. groups.Select(group => JsonValue.Create(group))], "groups");
        described.Select(group => $"{group!["group"]} {group["state"]}").ShouldBe(groups.Select(group => $"{group} Empty"));
        JsonArray deleted = await AskAsync(line, "DeleteGroups", 1, [.. groups.Select(group => JsonValue.Create(group))], "results");
        deleted.Select(group => $"{group!["group"]} {group["error"]}").ShouldBe(groups.Select(group => $"{group} 0"));
    }

    [Fact]
    public async Task Node_ThatStops_TellsAMemberToLookForItsCoordinatorBeforeItCloses()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        await using WalrusClient client = cluster[1].Connect();
        await cluster.RegisterAsync(client, "orders");
        await cluster.StrongAsync();
        using KafkaLine first = await KafkaLine.ConnectAsync(cluster[1].Client);
        int coordinator = (int)await CommitAsync(cluster, first, "billing", 0);
        using KafkaLine member = await KafkaLine.ConnectAsync(cluster[coordinator].Client);
        (await HeartbeatAsync(member)).ShouldBe(ErrorCode.UnknownMemberId);

        Task<int> stop = cluster.StopAsync(coordinator);
        await Wait.UntilAsync(
            async () => await HeartbeatAsync(member) == ErrorCode.NotCoordinatorForGroup,
            "the member is sent elsewhere",
            () => cluster.Logs);

        (await stop).ShouldBe(0);
    }

    [Fact]
    public async Task FindCoordinator_OnANodeWithBrokenLinks_NamesANodeThatReachesTheCoordinator()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Needs Linux.");
        await using PeerRoads links = new();
        await using TestCluster cluster = await TestCluster.StartAsync(5, settings =>
        {
            links.Add(settings.NodeId, settings.RaftPort);
            return settings with { Flags = ["--raft-advertise-host", PeerRoads.Host] };
        });
        using KafkaLine line = await KafkaLine.ConnectAsync(cluster[5].Client);
        await Wait.UntilAsync(async () => (await FindCoordinatorsAsync(line)).IsSupersetOf([3, 4]));

        links.Cut(5, 3);
        links.Cut(5, 4);

        await Wait.UntilAsync(async () => (await FindCoordinatorsAsync(line)).IsSubsetOf([1, 2]));
    }

    /// <summary>Returns the nodes that are named for many groups. An error counts as node -1.</summary>
    private static async Task<HashSet<long>> FindCoordinatorsAsync(KafkaLine line)
    {
        HashSet<long> nodes = [];
        for (int group = 0; group < 40; group++)
        {
            await line.SendAsync("FindCoordinator", 1, new JsonObject { ["key"] = $"group-{group}", ["kind"] = 0 });
            nodes.Add((await line.ReceiveAsync()).Number("node"));
        }

        return nodes;
    }

    private static async Task<ErrorCode> HeartbeatAsync(KafkaLine line)
    {
        await line.SendAsync("Heartbeat", 3, new JsonObject { ["group"] = "billing", ["generation"] = 1, ["member"] = "a" });
        return (ErrorCode)(await line.ReceiveAsync()).Number("error");
    }

    private static async Task<JsonArray> AskAsync(KafkaLine line, string request, int version, JsonNode[] groups, string list)
    {
        await line.SendAsync(request, version, new JsonObject { ["groups"] = new JsonArray(groups) });
        return (await line.ReceiveAsync())[list]!.AsArray();
    }

    /// <summary>Commits a position as soon as the group has a coordinator, and gives that node.</summary>
    private static async Task<long> CommitAsync(TestCluster cluster, KafkaLine line, string group, int offset)
    {
        long node = -1;
        await Wait.UntilAsync(
            async () =>
            {
                await line.SendAsync("FindCoordinator", 1, new JsonObject { ["key"] = group, ["kind"] = 0 });
                node = (await line.ReceiveAsync()).Number("node");
                JsonObject topic =
                    new() { ["name"] = "orders", ["partitions"] = new JsonArray(new JsonObject { ["index"] = 0, ["offset"] = offset }) };
                await line.SendAsync(
                    "OffsetCommit", 7, new JsonObject { ["group"] = group, ["generation"] = -1, ["topics"] = new JsonArray(topic) });
                return (await line.ReceivePartitionsAsync())[0].Number("error") == 0 && node > 0;
            },
            $"{group} has a position",
            () => cluster.Logs);
        return node;
    }
}
