using Walrus.EndToEnd.Tests.Clusters;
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
    public Task KafkaTraffic_ThroughRolloversInARollingUpgrade_LosesAndRepeatsNothing() => UpgradeUnderKafkaTrafficAsync();

    [Fact]
    public async Task HostedConsumer_CompiledAgainstTheRelease_KeepsItsDeadLettersWithTheseLibraries()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1, settings => settings with { Program = OlderProgram });
        ReleasedProgram released = await ReleasedProgram.PublishAsync(Older, "HostedConsumer.cs", Path.Combine(cluster.Folder, "released"));
        ReleasedProgram mixed = released.WithTheseLibraries(Path.Combine(cluster.Folder, "mixed"));

        await FailOrderAsync(released, offset: 0);
        await SwitchAsync(cluster, 1, program: null);
        await FailOrderAsync(mixed, offset: 1);
        await WalrusCli.RunAsync("cluster", "level", $"{FormatLevel.Newest}", "--addr", cluster.ClientAddress(1));
        await FailOrderAsync(released, offset: 2);
        await FailOrderAsync(mixed, offset: 3);

        (await mixed.RunAsync(cluster, "retry")).ShouldBe("handled order-0 order-1 order-2 order-3, lag 0");

        async Task FailOrderAsync(ReleasedProgram program, int offset) =>
            (await program.RunAsync(cluster, $"order-{offset}")).ShouldBe($"orders {offset} billing 2 declined");
    }
}
