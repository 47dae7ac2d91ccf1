using Walrus.EndToEnd.Tests.Clusters;

namespace Walrus.EndToEnd.Tests.Releases;

[Trait("Run", "long")]
public sealed class LevelFiveBuildTests(LevelFiveBuild older) : MixedBuildsTests(older), IClassFixture<LevelFiveBuild>
{
    [Fact]
    public async Task Data_WrittenByThisBuildAtLevelFive_SurvivesARollback()
    {
        await using TestCluster cluster =
            await TestCluster.StartAsync(1, settings => LevelFiveData.Settings(settings) with { Program = OlderProgram });
        await SwitchAsync(cluster, 1, program: null);
        await LevelFiveData.WriteAsync(cluster);

        await SwitchAsync(cluster, 1, OlderProgram);

        await LevelFiveData.CheckStoreAsync(cluster);
    }

    [Fact]
    public Task UnfinishedJobs_ThroughAnUpgradeARollbackAndAnotherUpgradeUnderLoad_AllRunAtTheNewLevel() =>
        UpgradeWithUnfinishedJobsAsync();

    [Fact]
    public Task KafkaTraffic_ThroughRolloversInARollingUpgrade_LosesAndRepeatsNothing() => UpgradeUnderKafkaTrafficAsync();
}
