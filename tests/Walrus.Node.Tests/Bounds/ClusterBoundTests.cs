using Walrus.Client;

namespace Walrus.Node.Tests.Bounds;

/// <summary>Bounds of a node in a cluster that only make sense together.</summary>
public sealed class ClusterBoundTests
{
    /// <summary>What clients of the seeds wait before they give up.</summary>
    private static readonly TimeSpan ClientPatience = TimeSpan.FromSeconds(10);

    [Fact]
    public void Waits_OfARequest_EndBeforeItsClientGivesUp()
    {
        Limits.RouteWaitMax.ShouldBeLessThan(ClientPatience);
        Limits.ReadWaitMax.ShouldBeLessThan(Limits.RouteWaitMax, "or nobody would hear why");
        Limits.RolloverDrainMax.ShouldBeLessThan(
            Limits.RouteWaitMax, "a rollover that is called off must leave time for the appends that waited for it");
        Limits.TopicLookupMax.ShouldBeLessThan(Limits.RouteWaitMax);
        Limits.ReadPause.ShouldBeLessThan(Limits.ReadWaitMax / 10);
        (Limits.EndWaitMax + TimeSpan.FromSeconds(1)).ShouldBeLessThanOrEqualTo(
            new WalrusProducerOptions().RequestTimeout, "a producer asks which partitions there are, and needs no end");
        Limits.RolloverRetryPause.ShouldBeLessThan(Limits.RolloverDrainMax / 10);
        Limits.LeaseInterval.ShouldBe(TimeSpan.FromMilliseconds(100), "the seeds' interval");
    }

    [Fact]
    public void Stop_HandOverDrainAndClose_FitIntoTheGraceOfMostSupervisors() =>
        (Limits.HandOverMax + Limits.ShutdownDrainMax + Limits.ShutdownCloseMax).ShouldBeLessThanOrEqualTo(TimeSpan.FromSeconds(30));
}
