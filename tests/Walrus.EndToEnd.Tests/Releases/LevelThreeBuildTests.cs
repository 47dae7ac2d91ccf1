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
}
