using System.Text.Json.Nodes;
using Confluent.Kafka;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Kafka.Recorded;

namespace Walrus.EndToEnd.Tests.Kafka;

/// <summary>A node that stops sends the members of groups away before it closes their connections.</summary>
[Trait("Run", "long")]
[Trait("Part", "kafka")]
public sealed class DepartureTests
{
    private const string Group = "billing";

    /// <summary>Members of kafkajs joined at a node that was about to go, and gave up their places when it had gone.</summary>
    [Fact]
    public async Task JoinGroup_AtANodeThatStops_IsSentToLookForTheCoordinator()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        using KafkaLine first = await KafkaLine.ConnectAsync(cluster[1].Client);
        JsonObject found = [];
        await Wait.UntilAsync(
            async () => (found = await AskAsync(first, "FindCoordinator", 1, new JsonObject { ["key"] = Group, ["kind"] = 0 }))
                .Number("error") == 0,
            "the group has a coordinator",
            () => cluster.Logs);
        int node = cluster.Running.First(other => cluster[other].Client.Port != found.Number("port"));
        using KafkaLine member = await KafkaLine.ConnectAsync(cluster[node].Client);
        using KafkaLine joining = await KafkaLine.ConnectAsync(cluster[node].Client);

        // The node waits for a connection by which a member was heard.
        await AnswersAsync(
            member,
            "SyncGroup",
            2,
            new JsonObject { ["group"] = Group, ["generation"] = 1, ["member"] = "unknown" },
            ErrorCode.UnknownMemberId);
        await AnswersAsync(joining, "JoinGroup", 9, Join(), ErrorCode.UnknownMemberId);
        Task<int> stopping = cluster.StopAsync(node);

        await AnswersAsync(joining, "JoinGroup", 9, Join(), ErrorCode.NotCoordinatorForGroup);
        member.Dispose();
        (await stopping).ShouldBe(0);

        Task AnswersAsync(KafkaLine line, string request, int version, JsonObject fields, ErrorCode wanted) =>
            Wait.UntilAsync(
                async () => (await AskAsync(line, request, version, fields)).Number("error") == (long)wanted,
                $"{request} says {wanted}",
                () => cluster.Logs);
    }

    private static JsonObject Join() => new()
    {
        ["group"] = Group,
        ["sessionTimeout"] = 10_000,
        ["rebalanceTimeout"] = 10_000,
        ["member"] = "unknown",
        ["kind"] = "consumer",
        ["protocols"] = new JsonArray(new JsonObject { ["name"] = "range", ["metadata"] = "00" }),
    };

    private static async Task<JsonObject> AskAsync(KafkaLine line, string request, int version, JsonObject fields)
    {
        await line.SendAsync(request, version, fields);
        return await line.ReceiveAsync();
    }
}
