using Walrus.Cluster.Metadata;
using Walrus.Storage;
using Walrus.Testing.Disks;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Replication.Hosts;

/// <summary>
/// Whether nodes that have started again stand by a segment's leader: by what belongs to their earlier lives they must not.
/// </summary>
public sealed class StandingTests
{
    private static readonly SegmentEpoch Two = new(2);

    [Fact]
    public async Task AcceptsLeader_OfALeaderThatStartedAgain_IsNoWordForItsEarlierLife()
    {
        await using HostCluster cluster = await HostCluster.StartAsync();
        (_, SegmentId segment) = await FilledAsync(cluster);
        await cluster.StartNodeAsync(1, await cluster[1].CrashAsync(isPowerCut: false), incarnation: 2);

        cluster[1].Host.AcceptsLeader(segment, SegmentEpoch.First).ShouldBeFalse("it knows no metadata yet");
        cluster.Publish();
        cluster.Extent(1, segment)
            .ShouldBe(new ReplicaExtent(Offset.Zero, new Offset(5), Offset.Zero), "it does not know what was committed");
        cluster[1].Host.AcceptsLeader(segment, SegmentEpoch.First).ShouldBeFalse("by metadata from before its start it leads");
        cluster.Scene.Does(Register(1, incarnation: 2));
        cluster.Publish();
        cluster[1].Host.AcceptsLeader(segment, SegmentEpoch.First)
            .ShouldBeFalse("its earlier life led, and what that one acknowledged is not known here");
        cluster[2].Host.AcceptsLeader(segment, SegmentEpoch.First).ShouldBeTrue();
    }

    /// <summary>It had promised, and the next segment had begun; both are forgotten in the metadata that it sees first.</summary>
    [Fact]
    public async Task AcceptsLeader_OfAFollowerThatStartedAgainWithOlderMetadata_WaitsForThatOfItsOwnLife()
    {
        await using HostCluster cluster = await HostCluster.StartAsync();
        (PartitionId partition, SegmentId segment) = await FilledAsync(cluster);
        ClusterMetadata older = cluster.Scene.State;
        cluster.Scene.Does(new BeginSeal(partition, SegmentNumber.First, SegmentEpoch.First, Life(3)));
        foreach (int node in (int[])[2, 3])
        {
            _ = await cluster.EndAsync(cluster[node].Host.SealAsync(segment, Two, CancellationToken.None), "the promise");
        }

        cluster.Scene.Does(Complete(partition, 1, 2, Life(3), 5, On(3, 1, 2)));
        cluster.Publish(2, 3);
        await cluster.StartNodeAsync(2, await cluster[2].CrashAsync(isPowerCut: false), incarnation: 2);
        cluster[2].Host.Reconcile(older);

        cluster[1].Host.AcceptsLeader(segment, SegmentEpoch.First).ShouldBeTrue("the old leader has heard of nothing");
        cluster[2].Host.AcceptsLeader(segment, SegmentEpoch.First).ShouldBeFalse("together they would deny what the next segment holds");
    }

    [Fact]
    public async Task AcceptsLeader_OfAFollowerThatStartedAgain_GoesOnOnceItKnowsItsLife()
    {
        await using HostCluster cluster = await HostCluster.StartAsync();
        (_, SegmentId segment) = await FilledAsync(cluster);
        await cluster.StartNodeAsync(2, await cluster[2].CrashAsync(isPowerCut: false), incarnation: 2);
        cluster.Scene.Does(Register(2, incarnation: 2));
        cluster.Publish();

        cluster[2].Host.AcceptsLeader(segment, SegmentEpoch.First).ShouldBeTrue();
    }

    [Fact]
    public async Task AcceptsLeader_OfAStoreThatReplacedALostOne_IsNoWordAlsoAfterAnotherStart()
    {
        await using HostCluster cluster = await HostCluster.StartAsync();
        (_, SegmentId segment) = await FilledAsync(cluster);
        await cluster[3].CrashAsync();
        SimFileSystem disk = new();
        await cluster.StartNodeAsync(3, disk, incarnation: 2, replacesStore: true);
        cluster.Scene.Does(Register(3, incarnation: 2, store: 50) with { ReplacesStore = true });
        cluster.Publish();
        await cluster.UntilAsync(() => cluster[3].Host.Settled.IsCompleted, "the doubts");
        cluster.Publish();
        cluster[3].Host.AcceptsLeader(segment, SegmentEpoch.First).ShouldBeFalse("the lost store may have promised");

        await cluster[3].CrashAsync();
        await cluster.StartNodeAsync(3, disk.CrashLosingUnflushed(), incarnation: 3, replacesStore: true);
        cluster.Scene.Does(Register(3, incarnation: 3, store: 50));
        cluster.Publish();

        cluster[3].Host.AcceptsLeader(segment, SegmentEpoch.First).ShouldBeFalse("and nobody has learnt more since");
    }

    /// <summary>Five entries that all three nodes hold, led by node 1.</summary>
    private static async Task<(PartitionId Partition, SegmentId Segment)> FilledAsync(HostCluster cluster)
    {
        PartitionId partition = cluster.Create("orders", 1, 2, 3);
        SegmentId segment = new(partition, SegmentNumber.First);
        await cluster.FillAsync(1, partition, 5);
        await cluster.UntilAsync(
            () => cluster.Extent(2, segment).End == new Offset(5) && cluster.Extent(3, segment).End == new Offset(5), "the entries on all");
        return (partition, segment);
    }
}
