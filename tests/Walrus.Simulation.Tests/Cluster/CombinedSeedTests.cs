using Walrus.Simulation.Cluster;

namespace Walrus.Simulation.Tests.Cluster;

public sealed class CombinedSeedTests(ITestOutputHelper output)
{
    private const int FixedSeeds = 300;

    [Fact]
    [Trait("Run", "long")]
    [Trait("Gate", "yes")]
    public async Task FixedSeeds_WithEveryPairOfFeatures_HoldAllInvariants()
    {
        FleetReport report =
            await ClusterProgram.Fleet().RunAsync(CombinedPlan.FirstSeed, FixedSeeds, nameof(Mistake), 1, CancellationToken.None);

        PairCoverage pairs = new(report.CombinedSeeds);
        output.WriteLine($"{pairs}");
        report.Failures.ShouldBeEmpty("replay one with: make simulate-cluster SEED=n");
        report.Seeds.ShouldBe(FixedSeeds);
        pairs.Missing.ShouldBeEmpty();
    }

    [Fact]
    public void PairCoverage_OfSeedsWithoutOnePair_NamesThatPair() => new PairCoverage(
            Enumerable.Range(CombinedPlan.FirstSeed, 2_000).Where(static seed => Features.Of(seed) is not { Tiering: true, Nodes: 5 }))
        .Missing.ShouldBe(["Tiering with Nodes=5"]);
}
