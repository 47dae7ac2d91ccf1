using Walrus.Client;
using Walrus.Testing;

namespace Walrus.Broker.Tests;

public sealed class SecretRotationTests
{
    [Fact]
    public async Task Rotation_WhileAMemberIsDown_ReportsItAndCompletesWhenItReturns()
    {
        await using WalrusCluster cluster = await WalrusCluster.StartAsync(nodes: 3);
        await using WalrusClient client = new(new WalrusClientOptions { Address = cluster.AddressOf(1) });
        cluster.Kill(3);
        await Wait.UntilAsync(async () => await client.ClusterAsync() is { Raft.Leader: 1 or 2, Nodes: [_, _, { IsLive: false }] });

        (await WalrusCli.FailAsync("cluster", "rotate-secret", "--addr", cluster.AddressOf(1))).ShouldMention("still valid", "3.");

        (await client.ClusterAsync()).Warnings.ShouldHaveSingleItem().ShouldMention("still valid", "3.");
        await cluster.RestartAsync(3);
        await Wait.UntilAsync(async () => (await client.ClusterAsync()).Warnings is null);
        cluster.Kill(2);
        await cluster.RestartAsync(2);
        await cluster.WaitForCopiesAsync();
    }
}
