using Walrus.Client;

namespace Walrus.EndToEnd.Tests.Clusters;

/// <summary>Forces leader changes without a fault. A full segment causes none for a partition that Kafka clients use.</summary>
internal static class LeaderMoves
{
    /// <summary>Drains the leader of a topic's first partition until another node leads it, and then cancels the drain.</summary>
    public static async Task MoveLeaderAsync(this TestCluster cluster, string topic)
    {
        await using WalrusClient client = cluster[cluster.Running[0]].Connect();
        long leader = (await client.StateAsync(topic)).Partitions[0].LeaderNode;
        await cluster.DrainLeaderAsync(topic, leader);
        await client.UndrainNodeAsync(leader);
    }

    /// <summary>Drains a node until it does not lead the topic's first partition. Rebalancing cannot return that to the node.</summary>
    public static async Task DrainLeaderAsync(this TestCluster cluster, string topic, long leader)
    {
        await using WalrusClient client = cluster[cluster.Running[0]].Connect();
        await client.DrainNodeAsync(leader);
        await Wait.UntilAsync(
            async () => (await client.StateAsync(topic)).Partitions[0].LeaderNode != leader,
            $"node {leader} has transferred {topic}",
            () => cluster.Logs);
    }
}
