using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Load;

namespace Walrus.EndToEnd.Tests.Faults;

/// <summary>All processes end at once while clients write.</summary>
public sealed class PowerCutTests
{
    private const string Topic = "events";

    [Fact]
    [Trait("Run", "long")]
    [Trait("Part", "faults")]
    public async Task Cluster_KilledAsAWholeUnderLoad_HasEveryAcknowledgedEntry_AndTakesMore()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3, settings => settings with { SegmentEntries = 100 });
        await using (WalrusClient client = cluster[1].Connect())
        {
            await cluster.RegisterAsync(client, Topic, 3);
        }

        await using Writing writing = Writing.Start(cluster, Topic, [[1], [2], [3], [1, 2, 3]], bytes: 500, partitions: 3);
        await writing.MoreAsync(100);
        await cluster.KillAsync(1, 2, 3);
        await cluster.RestartAsync(1, 2, 3);

        await writing.MoreAsync(20);
        await writing.StopAsync();
        await writing.VerifyAsync();
    }
}
