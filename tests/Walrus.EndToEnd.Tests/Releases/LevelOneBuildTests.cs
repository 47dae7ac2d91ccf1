using System.Text;
using Confluent.Kafka;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Kafka.Traffic;
using Walrus.Protocol;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Releases;

[Trait("Run", "long")]
public sealed class LevelOneBuildTests(LevelOneBuild older) : MixedBuildsTests(older), IClassFixture<LevelOneBuild>
{
    private const string Password = "a long password";

    [Fact]
    public async Task CompactedTopic_OfTheOlderBuild_KeepsEverythingUntilTheLevelIsRaised_AndIsListedBefore()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3, settings => settings with { Program = OlderProgram });
        using (IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = cluster.ClientAddress(1) }).Build())
        {
            await admin.CreateTopicsAsync(
                [new() { Name = "table", NumPartitions = 1, Configs = new(StringComparer.Ordinal) { ["cleanup.policy"] = "compact" } }]);
        }

        await using (WalrusClient writer = cluster[1].Connect())
        {
            await writer.PutAsync("table", new EntryData("old") { Key = "a"u8.ToArray() });
            await writer.PutAsync("table", new EntryData("new") { Key = "a"u8.ToArray() });
        }

        foreach (int node in cluster.Running)
        {
            await cluster.StrongAsync();
            (await cluster.StopAsync(node)).ShouldBe(0);
            cluster.Configure(node, settings => settings with { Program = null });
            await cluster.RestartAsync(node);
        }

        await cluster.StrongAsync();
        string[] at = ["--addr", cluster.ClientAddress(1)];
        (await WalrusCli.FailAsync(["topics", "compact", "table", .. at])).ShouldContain("level");
        (await WalrusCli.RunAsync(["export", "table", "--values-only", .. at])).ShouldBe("old\nnew\n");
        (await WalrusCli.NotesAsync(["cluster", "level", .. at])).ShouldContain("these topics: table");

        await WalrusCli.RunAsync(["cluster", "level", "2", .. at]);

        await Wait.UntilAsync(async () => await WalrusCli.RunAsync(["export", "table", "--values-only", .. at]) == "new\n");
    }

    [Fact]
    public async Task OlderCli_TailingAcrossCompactions_MissesNoRemainingRecord()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        await using WalrusClient client = cluster[1].Connect();
        await client.CreateTopicAsync("table", settings: new SettingsPatch().WithConfig("cleanup.policy", "compact"));
        await PutAsync("a", "first");
        await using ChildProcess tail = ChildProcess.Start(
            $"{OlderProgram}-cli", ["tail", "table", "--follow", "--addr", cluster.ClientAddress(1)], cluster.Folder);
        await tail.Output.FindAsync(static line => line == "first");

        tail.Send(Signal.Stop);
        await PutAsync("b", "superseded");
        await PutAsync("c", "second");
        await PutAsync("b", "third");
        await WalrusCli.RunAsync("topics", "compact", "table", "--addr", cluster.ClientAddress(1));
        await PutAsync("d", "fourth");
        tail.Send(Signal.Continue);

        await tail.Output.FindAsync(static line => line == "fourth");
        tail.Output.Text.TrimEnd().ShouldEndWith("second\nthird\nfourth");

        Task PutAsync(string key, string value) => client.PutAsync("table", new EntryData(value) { Key = Encoding.UTF8.GetBytes(key) });
    }

    [Fact]
    public async Task ClusterWithAPassword_UpgradedUnderKafkaTraffic_WarnsUntilItsPeerPortIsProtected()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(
            3, settings => settings with { Program = OlderProgram, AdminPassword = Password });
        await using (WalrusClient client = cluster[1].Connect())
        {
            await cluster.RegisterAsync(client, Topic, KafkaTraffic.Partitions);
        }

        cluster.Configure(1, settings => settings with { Join = cluster[2].Raft.ToString() }); // The status warns of a node without it.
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
