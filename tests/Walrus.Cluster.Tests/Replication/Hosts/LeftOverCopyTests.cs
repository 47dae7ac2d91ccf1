using Walrus.Cluster.Metadata;
using Walrus.Cluster.Tests.Sealing;
using Walrus.Storage;
using Walrus.Testing.Disks;
using Walrus.Testing.Faults;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Replication.Hosts;

/// <summary>
/// Copies that a node finds at its start, and for which the metadata does not name it: somebody may have asked its former life for them,
/// and be about to name it.
/// </summary>
public sealed class LeftOverCopyTests
{
    [Fact]
    public async Task Copy_MadeForARepair_IsThereWhenTheNodeIsNamedAfterARestart()
    {
        await using HostCluster cluster = await HostCluster.StartAsync();
        (PartitionId partition, SegmentId segment) = await RestartedAsync(cluster);
        cluster.Extent(3, segment).End.ShouldBe(new Offset(5), "its former life said that it keeps it");

        cluster.Scene.Does(new SetReplicas(partition, SegmentNumber.First, Nodes(1, 2), Nodes(1, 2, 3)));
        cluster.Publish();
        cluster.Time.Advance(ClusterTimeouts.CopyKeptMax);
        await cluster.UntilAsync(() => cluster.Time.GetElapsedTime(0) > ClusterTimeouts.CopyKeptMax, "the end of that time");

        cluster.Extent(3, segment).End.ShouldBe(new Offset(5));
    }

    [Fact]
    public async Task Copy_ThatNobodyNames_GoesAfterItsTime()
    {
        await using HostCluster cluster = await HostCluster.StartAsync();
        (_, SegmentId segment) = await RestartedAsync(cluster);

        cluster.Time.Advance(ClusterTimeouts.CopyKeptMax);

        await cluster.UntilAsync(() => cluster[3].Host.Find(segment) is null, "the copy to go");
    }

    [Fact]
    public async Task Copy_NobodyAsksAgain_IsLetGoAfterItsTime()
    {
        await using HostCluster cluster = await HostCluster.StartAsync();
        PartitionId partition = cluster.Create("orders", 1, 2, 3);
        SegmentId segment = new(partition, SegmentNumber.First);
        await cluster.FillAsync(1, partition, 5);
        await cluster.UntilAsync(
            () => cluster.Extent(2, segment).End == new Offset(5) && cluster.Extent(3, segment).End == new Offset(5), "the entries on all");
        cluster[2].Host.KeepDuringCopy(segment);
        cluster[3].Host.KeepDuringCopy(segment);
        cluster.Scene.Does(Complete(partition, 1, 1, Life(1), 5, On(1)));
        cluster.Scene.Does(new SetReplicas(partition, SegmentNumber.First, Nodes(1, 2, 3), Nodes(1)));
        cluster.Publish();

        cluster.Time.Advance(ClusterTimeouts.CopyKeptMax / 2);
        cluster.Extent(2, segment).End.ShouldBe(new Offset(5));
        cluster[3].Host.KeepDuringCopy(segment);
        cluster.Time.Advance(ClusterTimeouts.CopyKeptMax / 2);

        await cluster.UntilAsync(() => cluster[2].Host.Find(segment) is null, "the copy that was not asked for again to go");
        cluster.Extent(3, segment).End.ShouldBe(new Offset(5));
        cluster.Time.Advance(ClusterTimeouts.CopyKeptMax / 2);
        await cluster.UntilAsync(() => cluster[3].Host.Find(segment) is null, "the other copy to go");
    }

    /// <summary>A gap was being filled while the metadata gave the copy to another node: the next piece must not bring it back.</summary>
    [Fact]
    public async Task Fill_OfACopyThatWasGivenAway_MakesNoneAgain_ButWhoAsksForOneGetsIt()
    {
        await using HostCluster cluster = await HostCluster.StartAsync();
        PartitionId partition = cluster.Create("orders", 1, 2, 3);
        SegmentId segment = new(partition, SegmentNumber.First);
        await cluster.FillAsync(1, partition, 5);
        await cluster.UntilAsync(() => cluster.Extent(3, segment).End == new Offset(5), "the entries on all");
        cluster.Scene.Does(Complete(partition, 1, 1, Life(1), 5, On(1, 2)));
        cluster.Publish();
        using BatchReadResult all =
            cluster[1].Engine.FindTopic(new TopicName("__seg.1.0.1"))!.Partitions[0].ReadBatches(Offset.Zero, 1 << 20, Visibility.Written);
        cluster.Scene.Does(new SetReplicas(partition, SegmentNumber.First, Nodes(1, 2, 3), Nodes(1, 2)));
        cluster.Publish();

        (await cluster[3].Host.FillAsync(segment, Offset.Zero, new CopiedBatches(all.Batches), CancellationToken.None))
            .ShouldBe(Offset.Zero);
        cluster[3].Host.Find(segment).ShouldBeNull();

        // The log of the former copy is still being deleted: the new one must not be that.
        cluster[3].Host.KeepDuringCopy(segment);
        (await cluster[3].Host.FillAsync(segment, Offset.Zero, new CopiedBatches(all.Batches), CancellationToken.None))
            .ShouldBe(new Offset(5));
        cluster.Read(3, segment, 0, 5).Count.ShouldBe(5);
    }

    /// <summary>
    /// The batches are lent: whoever gives up the fill gives them back, and by the time that the copy has its log they may be those of
    /// another segment.
    /// </summary>
    [Fact]
    public async Task Fill_CancelledWhileItWaitsForItsLog_StoresNothingAfterwards()
    {
        await using HostCluster cluster = await HostCluster.StartAsync();
        SimFileSystem disk = await cluster[3].CrashAsync();
        FaultFileSystem faults = new(disk);
        await cluster.StartNodeAsync(3, disk, faults: faults);
        PartitionId partition = cluster.Create("orders", 1, 2, 3);
        SegmentId segment = new(partition, SegmentNumber.First);
        await cluster.FillAsync(1, partition, 5);
        await cluster.UntilAsync(() => cluster.Extent(3, segment).End == new Offset(5), "the entries on all");
        using BatchReadResult all =
            cluster[1].Engine.FindTopic(new TopicName("__seg.1.0.1"))!.Partitions[0].ReadBatches(Offset.Zero, 1 << 20, Visibility.Written);
        cluster.Scene.Does(Complete(partition, 1, 1, Life(1), 5, On(1, 2)));
        cluster.Scene.Does(new SetReplicas(partition, SegmentNumber.First, Nodes(1, 2, 3), Nodes(1, 2)));
        faults.HoldFlushes();
        cluster.Publish();
        await faults.Held.Soon(); // Deleting the former copy does not end.
        cluster[3].Host.KeepDuringCopy(segment);
        using CancellationTokenSource giveUp = new();
        Task<Offset> filling = cluster[3].Host.FillAsync(segment, Offset.Zero, new CopiedBatches(all.Batches), giveUp.Token).AsTask();

        await giveUp.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(filling.Soon());
        faults.ReleaseFlushes();

        // Its turn comes after whatever is left of the other fill.
        (await cluster[3].Host.FillAsync(segment, new Offset(5), default, CancellationToken.None).AsTask().Soon()).ShouldBe(Offset.Zero);
    }

    /// <summary>Node 3 has started again with a whole copy of a sealed segment that is said to be on nodes 1 and 2.</summary>
    private static async Task<(PartitionId Partition, SegmentId Segment)> RestartedAsync(HostCluster cluster)
    {
        PartitionId partition = cluster.Create("orders", 1, 2, 3);
        SegmentId segment = new(partition, SegmentNumber.First);
        await cluster.FillAsync(1, partition, 5);
        await cluster.UntilAsync(() => cluster.Extent(3, segment).End == new Offset(5), "the entries on all");
        cluster.Scene.Does(Complete(partition, 1, 1, Life(1), 5, On(1, 2)));
        cluster.Scene.Does(new SetReplicas(partition, SegmentNumber.First, Nodes(1, 2, 3), Nodes(1, 2)));
        await cluster.StartNodeAsync(3, await cluster[3].CrashAsync(isPowerCut: false), incarnation: 2);
        cluster.Scene.Does(Register(3, incarnation: 2));
        cluster.Publish();
        return (partition, segment);
    }
}
