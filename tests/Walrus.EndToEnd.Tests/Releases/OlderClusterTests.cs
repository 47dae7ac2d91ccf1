using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Protocol;
using Walrus.Testing.Processes;

namespace Walrus.EndToEnd.Tests.Releases;

/// <summary>The upgrade of a cluster below the baseline level: all nodes stop, and start on this release.</summary>
public sealed class OlderClusterTests
{
    private const string Password = "a long password";

    /// <summary>Release 0.1.1267 stored these in <c>table</c> (compact) and <c>recent</c> (compact,delete for 1 s).</summary>
    private static readonly string[] History = ["a1", "b1", "a2", "a3", "b2"];

    [Fact]
    public async Task Cluster_OfLevelOneWithANodeDown_KeepsItsHistory_AndProtectsItsPeerPortWhenTheNodeReturns()
    {
        await using TestCluster cluster = await TestCluster.OpenAsync(
            2,
            folder => StoreArchive.Unpack(Path.Combine(StoreArchive.Folder, "0.1.1267", "history.tar.gz"), folder),
            settings => StoreWriter.Settings(settings) with { AdminPassword = Password });
        await using WalrusClient client = cluster[1].Connect();

        cluster.Logs.ShouldMention("level 1 to 5", "topics configure table cleanup.policy=compact`", "cluster secret: 1 at");
        cluster.Logs.ShouldMention("topics configure recent cleanup.policy=compact,delete`");
        (await client.ClusterAsync()).Warnings.ShouldNotBeNull().ShouldContain(static text => text.Contains("peer port is not protected"));
        (await Should.ThrowAsync<ServerErrorException>(() => client.CompactTopicAsync("table"))).Message.ShouldMention("compact");

        await cluster.AddAsync(3);
        await Task.WhenAll(cluster.Running.Select(
            node => cluster[node].FindLogAsync(static line => line.Contains("peer port is protected", StringComparison.Ordinal))));
        await cluster.StrongAsync();
        (await ReadAsync(client, "table")).ShouldBe(History);
        (await ReadAsync(client, "recent")).ShouldBe(History);

        await client.ConfigureAsync("table", new SettingsPatch().WithConfig("cleanup.policy", "compact"));
        await client.CompactTopicAsync("table");
        await Wait.UntilAsync(async () => await ReadAsync(client, "table") is ["a3", "b2"]);
        (await ReadAsync(client, "recent")).ShouldBe(History);
    }

    [Theory]
    [InlineData("0.1.0")]
    [InlineData("0.1.1267+0.3.2219")]
    [InlineData("0.1.1536+0.1.1536")]
    [InlineData("0.1.1873")]
    [InlineData("0.2.2070")]
    [Trait("Run", "long")]
    [Trait("Part", "releases")]
    public async Task Cluster_KilledDuringTheUpgrade_OpensWithEverythingInIt(string build)
    {
        await using TestCluster cluster = TestCluster.Prepare(
            3, folder => StoreArchive.Unpack(Path.Combine(StoreArchive.Folder, build, "three.tar.gz"), folder), StoreWriter.Settings);

        // The first kill follows the announcement of the upgrade, and the second the first node that has passed it.
        await KillAsync(cluster, "Raising the cluster");
        await KillAsync(cluster, "is active in cluster");

        await cluster.RestartAsync(1, 2, 3);
        await ReleasedStoreTests.CheckContentAsync(cluster, build, "three");
    }

    private static async Task KillAsync(TestCluster cluster, string logged)
    {
        ChildProcess[] nodes = [.. Enumerable.Range(1, 3).Select(node => NodeProcess.Launch(cluster.SettingsOf(node)))];
        try
        {
            await await Task.WhenAny(nodes.Select(node => node.Errors.FindAsync(line => line.Contains(logged, StringComparison.Ordinal))));
        }
        finally
        {
            Array.ForEach(nodes, static node => node.Kill());
            await Task.WhenAll(nodes.Select(static node => node.DisposeAsync().AsTask()));
        }
    }

    private static ValueTask<List<string?>> ReadAsync(WalrusClient client, string topic) => client
        .ReadAsync(topic, ReadFrom.Start, new ReadOptions { AlwaysRetries = true }).Select(static entry => entry.Data.Text).ToListAsync();
}
