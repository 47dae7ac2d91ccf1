using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Kafka.Traffic;

namespace Walrus.EndToEnd.Tests.Releases;

[Trait("Run", "long")]
public sealed class LevelOneBuildTests(LevelOneBuild older) : MixedBuildsTests(older), IClassFixture<LevelOneBuild>
{
    private const string Password = "a long password";

    [Fact]
    public async Task ClusterWithAPassword_UpgradedUnderKafkaTraffic_WarnsUntilItsPeerPortIsProtected()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(
            3, settings => settings with { Program = OlderProgram, AdminPassword = Password });
        await using (WalrusClient client = cluster[1].Connect())
        {
            await cluster.RegisterAsync(client, Topic, KafkaTraffic.Partitions);
        }

        await using ConfluentTraffic traffic = new(string.Join(',', cluster.Running.Select(cluster.ClientAddress)), Topic, Password);
        foreach (int node in cluster.Running)
        {
            await traffic.FlowAsync(10);
            await cluster.StrongAsync();
            (await cluster.StopAsync(node)).ShouldBe(0);
            cluster.Configure(node, settings => settings with { Program = null, AdminPassword = node == 1 ? Password : null });
            await cluster.RestartAsync(node);
            await cluster[node].FindLogAsync(static line => line.Contains("peer port is not protected", StringComparison.Ordinal));
        }

        await cluster.StrongAsync();
        await using WalrusClient admin = cluster[1].Connect();
        (await admin.ClusterAsync()).Warnings.ShouldHaveSingleItem().ShouldContain("cluster level 2");
        (await NodeStarts.RefusedAsync(cluster.StrangerOf(1, 4) with { Program = null, AdminPassword = null })).ExitCode.ShouldBe(1);

        await admin.RaiseLevelAsync(FormatLevel.Two.Value);

        await Task.WhenAll(cluster.Running.Select(
            node => cluster[node].FindLogAsync(static line => line.Contains("peer port is protected", StringComparison.Ordinal))));
        (await admin.ClusterAsync()).Warnings.ShouldBeNull();
        await cluster.StrongAsync();
        await cluster.KillAsync(2);
        await cluster.RestartAsync(2);
        await traffic.FlowAsync(10);
        await traffic.FinishAsync();
        traffic.Ledger.Faults.ShouldBeEmpty($"{traffic.Log}\n{cluster.Logs}");
    }
}
