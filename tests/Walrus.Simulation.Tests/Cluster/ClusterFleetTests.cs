using Walrus.Simulation.Cluster;

namespace Walrus.Simulation.Tests.Cluster;

public sealed class ClusterFleetTests
{
    [Fact]
    public async Task Run_SeedUnfinishedAtTheEnd_ReportsIt()
    {
        ClusterFleet fleet = new(ClusterProgram.Path) { SeedTimeout = TimeSpan.Zero };

        FleetReport report = await fleet.RunAsync(7, 100, nameof(Mistake), 1, new CancellationToken(canceled: true));

        report.Failures.ShouldHaveSingleItem().ShouldStartWith("Seed 7 did not finish");
    }

    [Fact]
    public async Task Run_WorkerExitsWithoutResult_ReportsTheSeed()
    {
        FleetReport report = await new ClusterFleet("missing.dll").RunAsync(7, 100, nameof(Mistake), 1, CancellationToken.None);

        report.Failures.ShouldHaveSingleItem().ShouldStartWith("The worker reported no result for seed 7.");
    }
}
