using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Cluster.Tests.Compaction;
using Walrus.Storage;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Replication.Hosts;

public sealed class CompactionOutputTests
{
    private static readonly SegmentId Slot = new(CompactedScene.Id, Segment(2));

    [Fact]
    public async Task Output_WhileARestartedNodeReplaysItsUnusedSlot_IsKept()
    {
        await using HostCluster cluster = await HostCluster.StartAsync(level: 5);
        ClusterMetadata beforeThePass = await WriteOutputAsync(cluster);
        cluster.Scene.Does(CompactedScene.Finish(slot: 2, cleanEnd: 5));
        cluster.Publish();

        await cluster.RestartAllAsync();
        cluster[1].Host.Reconcile(beforeThePass);
        cluster.Publish();

        cluster.Extent(1, Slot).End.ShouldBe(new Offset(5));
    }

    [Fact]
    public async Task Output_OfAnAbortedPass_IsDeletedAndTheInputStays()
    {
        await using HostCluster cluster = await HostCluster.StartAsync(level: 5);
        await WriteOutputAsync(cluster);

        cluster.Scene.Does(new AbortCompaction(Slot.Partition, Slot.Number));
        cluster.Publish();

        cluster[1].Host.Find(Slot).ShouldBeNull();
        cluster.Read(1, Slot with { Number = Segment(1) }, 0, 5).Count.ShouldBe(5);
    }

    /// <summary>Returns the metadata from before the pass began.</summary>
    private static async Task<ClusterMetadata> WriteOutputAsync(HostCluster cluster)
    {
        cluster.Scene.Does(Create("table", On(1, 2, 3)) with { Configuration = CompactedScene.WithPolicy("compact") });
        cluster.Publish();
        await cluster.FillAsync(1, Slot.Partition, 5);
        cluster.Scene.Roll(5);
        ClusterMetadata before = cluster.Scene.State;
        cluster.Scene.Does(CompactedScene.Begin(slot: 2));
        cluster.Publish();
        using BatchReadResult input = cluster[1].Host.Read(Slot with { Number = Segment(1) }, Offset.Zero, new Offset(5), 1 << 20)!;
        cluster[1].Host.KeepDuringCopy(Slot);
        (await cluster[1].Host.FillAsync(Slot, Offset.Zero, new CopiedBatches(input.Batches), CancellationToken.None)).Value.ShouldBe(5);
        return before;
    }
}
