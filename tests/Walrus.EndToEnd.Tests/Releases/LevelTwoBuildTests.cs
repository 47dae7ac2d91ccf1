using Walrus.EndToEnd.Tests.Clusters;
using Walrus.Testing.Programs;

namespace Walrus.EndToEnd.Tests.Releases;

[Trait("Run", "long")]
public sealed class LevelTwoBuildTests(LevelTwoBuild older) : MixedBuildsTests(older), IClassFixture<LevelTwoBuild>
{
    [Fact]
    public async Task Data_WrittenByThisBuildAtLevelTwo_SurvivesARollback()
    {
        await using TestCluster cluster =
            await TestCluster.StartAsync(1, settings => FeatureData.Settings(settings) with { Program = OlderProgram });
        await SwitchAsync(program: null);
        await FeatureData.WriteAsync(cluster);
        (await WalrusCli.FailAsync("cluster", "rotate-secret", "--addr", cluster.ClientAddress(1))).ShouldMention("format level");

        await SwitchAsync(OlderProgram);

        await FeatureData.CheckAsync(cluster);

        async Task SwitchAsync(string? program)
        {
            (await cluster.StopAsync(1)).ShouldBe(0);
            cluster.Configure(1, settings => settings with { Program = program });
            await cluster.RestartAsync(1);
        }
    }
}
