using Microsoft.VisualBasic.FileIO;
using Walrus.Client;
using Walrus.EndToEnd.Tests.Clusters;
using Walrus.EndToEnd.Tests.Kafka.Traffic;
using Walrus.Testing.Processes;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Releases;

[Trait("Run", "long")]
public sealed class LevelThreeBuildTests(LevelThreeBuild older) : MixedBuildsTests(older), IClassFixture<LevelThreeBuild>
{
    [Fact]
    public async Task Data_WrittenByThisBuildAtLevelThree_SurvivesARollback()
    {
        await using TestCluster cluster =
            await TestCluster.StartAsync(1, settings => LevelThreeData.Settings(settings) with { Program = OlderProgram });
        await SwitchAsync(cluster, 1, program: null);
        await LevelThreeData.WriteAsync(cluster, BuiltProgram.PathOf("src/Walrus.Cli", "walrus-cli"));

        await SwitchAsync(cluster, 1, OlderProgram);

        await LevelThreeData.CheckRecordsAndQueueAsync(cluster);
        await LevelThreeData.CheckWritersAsync(cluster);
    }

    [Fact]
    public async Task KafkaTraffic_ThroughRolloversInARollingUpgrade_LosesAndRepeatsNothing()
    {
        const int segmentEntries = 10;
        await using TestCluster cluster =
            await TestCluster.StartAsync(3, settings => settings with { Program = OlderProgram, SegmentEntries = segmentEntries });
        await cluster.StrongAsync();
        await using (WalrusClient client = cluster[1].Connect())
        {
            await cluster.RegisterAsync(client, Topic, KafkaTraffic.Partitions);
        }

        await using ConfluentTraffic traffic = new(string.Join(',', cluster.Running.Select(cluster.ClientAddress)), Topic);
        foreach (int node in cluster.Running)
        {
            await traffic.FlowAsync(2 * segmentEntries);
            await SwitchAsync(cluster, node, program: null);
            await cluster.StrongAsync();
        }

        await traffic.FlowAsync(2 * segmentEntries);
        await WalrusCli.RunAsync("cluster", "level", $"{FormatLevel.Newest}", "--addr", cluster.ClientAddress(1));
        await traffic.FlowAsync(2 * segmentEntries);
        await traffic.FinishAsync();
        traffic.Ledger.Faults.ShouldBeEmpty($"{traffic.Log}\n{cluster.Logs}");
    }

    [Fact]
    public async Task HostedConsumer_CompiledAgainstTheRelease_KeepsItsDeadLettersWithTheseLibraries()
    {
        const string assembly = "Walrus.Samples.Service.dll";
        await using TestCluster cluster = await TestCluster.StartAsync(1, settings => settings with { Program = OlderProgram });
        (string released, string mixed) = (Path.Combine(cluster.Folder, "released"), Path.Combine(cluster.Folder, "mixed"));
        string source = RepositoryFile.Read("tests/Walrus.EndToEnd.Tests/Releases/Programs/HostedConsumer.cs");
        await Older.PublishAgainstPackagesAsync(Path.GetFileNameWithoutExtension(assembly), source, released);
        FileSystem.CopyDirectory(Path.GetDirectoryName(BuiltProgram.PathOf("samples/Service", assembly))!, mixed);
        File.Copy(Path.Combine(released, assembly), Path.Combine(mixed, assembly), overwrite: true);

        await FailOrderAsync(released, offset: 0);
        await SwitchAsync(cluster, 1, program: null);
        await FailOrderAsync(mixed, offset: 1);
        await WalrusCli.RunAsync("cluster", "level", $"{FormatLevel.Newest}", "--addr", cluster.ClientAddress(1));
        await FailOrderAsync(released, offset: 2);
        await FailOrderAsync(mixed, offset: 3);

        (await RunAsync(mixed, "retry")).ShouldBe("handled order-0 order-1 order-2 order-3, lag 0");

        async Task FailOrderAsync(string folder, int offset) =>
            (await RunAsync(folder, $"order-{offset}")).ShouldBe($"orders {offset} billing 2 declined");

        async Task<string> RunAsync(string folder, string argument)
        {
            await using ChildProcess program = ChildProcess.Start("dotnet", [assembly, cluster.ClientAddress(1), argument], folder);
            (await program.WaitForExitAsync()).ShouldBe(0, program.Errors.Text);
            return program.Output.Text;
        }
    }

    private static async Task SwitchAsync(TestCluster cluster, int node, string? program)
    {
        (await cluster.StopAsync(node)).ShouldBe(0);
        cluster.Configure(node, settings => settings with { Program = program });
        await cluster.RestartAsync(node);
    }
}
