using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Testing.Processes;

namespace Walrus.EndToEnd.Tests.Membership;

/// <summary>What an operator reads when a node stops.</summary>
public sealed class HandOverLogTests
{
    [Fact]
    [Trait("Run", "long")]
    public async Task Stop_OfANodeThatLeadsManySegments_SaysWhereTheyGoInOneLineWithNames()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(
            3, settings => settings with { Flags = ["--node-name", $"orders-{(char)('a' + settings.NodeId - 1)}"] });
        await using WalrusClient client = cluster[1].Connect();
        await cluster.RegisterAsync(client, "orders", partitions: 30);
        await cluster.StrongAsync();
        await using WalrusClient stopping = cluster[2].Connect();
        for (int partition = 0; partition < 30; partition++)
        {
            await stopping.PutAsync("orders", new EntryData("x"), partition);
        }

        NodeProcess node = cluster[2];
        (await cluster.StopAsync(2)).ShouldBe(0);

        node.Log.Split('\n').Where(static line => line.Contains("LeaderDrains", StringComparison.Ordinal)).ShouldHaveSingleItem()
            .ShouldMatch(
                @"Node 2 \(orders-b\) is transferring its leaderships; "
                    + @"\d+ partitions are now led by nodes 1 \(orders-a\) and 3 \(orders-c\)");
    }
}
