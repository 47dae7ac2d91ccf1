using System.Text.Json.Nodes;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Kafka.Recorded;

namespace Walrus.EndToEnd.Tests.Releases;

/// <summary>Writes and checks a cluster of three nodes with a partition reassignment, which is pending because node 3 is down.</summary>
internal static class ReassignmentData
{
    public const string Archive = "reassignment.tar.gz";

    private const string Topic = "moved";

    public static async Task WriteAsync(TestCluster cluster)
    {
        await cluster.StrongAsync();
        (await cluster.StopAsync(3)).ShouldBe(0);
        using KafkaLine line = await KafkaLine.ConnectAsync(cluster[1].Client);
        await Wait.UntilAsync(async () => (await CallAsync(line, "Metadata", 9, """{"topics":[]}"""))["nodes"]!.AsArray().Count == 2);
        await using WalrusClient client = cluster[1].Connect();
        await client.CreateTopicAsync(Topic);
        await client.PutAsync(Topic, "before");

        JsonObject response = await CallAsync(
            line, "AlterPartitionReassignments", 0, $$"""{"topics":[{"name":"{{Topic}}","partitions":[{"replicas":[3,2,1]}]}]}""");
        response["topics"]![0]!["partitions"]![0]!.Number("error").ShouldBe(0);
        (await ListPendingAsync(line)).ShouldBe(["[3,2,1]"]);
    }

    /// <summary>Starts node 3 beside the two that run, and checks that the partition moves to it.</summary>
    public static async Task CheckAsync(TestCluster cluster)
    {
        using KafkaLine line = await KafkaLine.ConnectAsync(cluster[1].Client);
        (await ListPendingAsync(line)).ShouldBe(["[3,2,1]"]);

        await cluster.AddAsync(3);

        await Wait.UntilAsync(async () => (await ListPendingAsync(line)).Length == 0, "the partition has moved", () => cluster.Logs);
        await using WalrusClient client = cluster[1].Connect();
        (await client.StateAsync(Topic)).LeaderNode.ShouldBe(3);
        (await client.ReadAsync(Topic, ReadFrom.Start).SingleAsync()).Data.Text.ShouldBe("before");
    }

    /// <summary>Returns the replicas of each pending reassignment.</summary>
    private static async Task<string[]> ListPendingAsync(KafkaLine line)
    {
        JsonObject response = await CallAsync(line, "ListPartitionReassignments", 0, """{"topics":null}""");
        response.Number("error").ShouldBe(0);
        return [.. response["topics"]!.AsArray().Select(static topic => topic!["partitions"]![0]!["replicas"]!.ToJsonString())];
    }

    private static async Task<JsonObject> CallAsync(KafkaLine line, string api, int version, string request)
    {
        await line.SendAsync(api, version, JsonNode.Parse(request)!.AsObject());
        return await line.ReceiveAsync();
    }
}
