using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Testing.Processes;

namespace Walrus.EndToEnd.Tests.Faults;

[Trait("Run", "long")]
[Trait("Part", "faults")]
public sealed class HungDiskTests
{
    [Fact]
    public async Task Node_WhoseDiskHangs_SendsNativeClientsToOtherNodesAndStillExits()
    {
        Skip.IfMissing(SlowDisk.Missing);
        using SlowDisk disk = await SlowDisk.CreateAsync();
        await using TestCluster cluster =
            await TestCluster.StartAsync(3, settings => settings.NodeId == 1 ? settings with { Variables = disk.Variables } : settings);
        await cluster.StrongAsync();
        await using WalrusClient hung = cluster[1].Connect();
        string addresses = $"{cluster.ClientAddress(1)},{cluster.ClientAddress(2)}";
        await using WalrusClient client = new(new WalrusClientOptions { Address = addresses });
        await cluster.RegisterAsync(client, "orders");
        await client.PutAsync("orders", "before");

        disk.SetDelay(SlowDisk.Hung);
        await Wait.UntilAsync(async () => (await hung.ClusterAsync()).Nodes[0].Condition == "disk_hung");

        await client.PutAsync("orders", "after");
        await client.CreateTopicAsync("invoices");
        (await Should.ThrowAsync<ServerErrorException>(() => hung.CreateTopicAsync("refunds"))).IsTransient.ShouldBeTrue();
        (await cluster.StopAsync(1)).ShouldBe(1);
    }
}
