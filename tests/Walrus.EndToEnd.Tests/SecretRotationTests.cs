using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Load;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests;

public sealed class SecretRotationTests
{
    [Fact]
    [Trait("Run", "long")]
    public async Task Rotations_UnderLoad_LoseNothing_AreAudited_AndAdmitNewNodes()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        await using WalrusClient client = cluster[1].Connect();
        await cluster.RegisterAsync(client, "events", partitions: 3);
        await using Writing writing = Writing.Start(cluster, "events", [[1, 2, 3], [2, 3, 1], [3, 1, 2]], partitions: 3);

        foreach (int turn in cluster.Running)
        {
            await cluster.StrongAsync();
            await WalrusCli.RunAsync("cluster", "rotate-secret", "--addr", cluster.ClientAddress(turn));
            await FindLogAsync(turn, $"started rotation {turn}");
            await Task.WhenAll(cluster.Running.Select(node => FindLogAsync(node, $"Rotation {turn} of the cluster secret is complete")));
            await writing.MoreAsync(60);
        }

        await cluster.AddAsync(4);
        await writing.StopAsync();
        await writing.VerifyAsync();

        Task FindLogAsync(int node, string text) => cluster[node].FindLogAsync(line => line.Contains(text, StringComparison.Ordinal));
    }
}
