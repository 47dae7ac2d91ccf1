using Walrus.Broker.Hosting;
using Walrus.Broker.Node.Clustering;
using Walrus.Client;
using Walrus.Cluster;

namespace Walrus.Node.Tests.Bounds;

/// <summary>Bounds of a node in a cluster that only make sense together.</summary>
public sealed class ClusterBoundTests
{
    /// <summary>What clients of the seeds wait before they give up.</summary>
    private static readonly TimeSpan ClientPatience = TimeSpan.FromSeconds(10);

    [Fact]
    public void Waits_OfARequest_EndBeforeItsClientGivesUp()
    {
        ClusterTimeouts.RouteWaitMax.ShouldBeLessThan(ClientPatience);
        ClusterTimeouts.ReadWaitMax.ShouldBeLessThan(ClusterTimeouts.RouteWaitMax, "or nobody would hear why");
        RolloverMonitor.DrainMax.ShouldBeLessThan(
            ClusterTimeouts.RouteWaitMax, "a rollover that is called off must leave time for the appends that waited for it");
        MetadataLease.TopicLookupMax.ShouldBeLessThan(ClusterTimeouts.RouteWaitMax);
        ClusterTimeouts.ReadPause.ShouldBeLessThan(ClusterTimeouts.ReadWaitMax / 10);
        (ClusterTimeouts.EndWaitMax + TimeSpan.FromSeconds(1)).ShouldBeLessThanOrEqualTo(
            new WalrusProducerOptions().RequestTimeout, "a producer asks which partitions there are, and needs no end");
        RolloverMonitor.RetryPause.ShouldBeLessThan(RolloverMonitor.DrainMax / 10);
        Reconciler.LeaseInterval.ShouldBe(TimeSpan.FromMilliseconds(100), "the seeds' interval");
    }

    [Fact]
    public void Stop_HandOverDrainAndClose_FitIntoTheGraceOfMostSupervisors() =>
        (ClusterNode.HandOverMax + NodeHost.ShutdownDrainMax + NodeHost.ShutdownCloseMax)
            .ShouldBeLessThanOrEqualTo(TimeSpan.FromSeconds(30));
}
