using Walrus.Cluster.Metadata;
using Walrus.Storage;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Replication.Hosts;

/// <summary>A sealed copy that was found damaged: out of service at once, replaced, and only then dropped.</summary>
public sealed class DamagedCopyTests
{
    private static readonly StoreCorruptException Damage = new("/data/packs/1", 4096, "the checksum does not fit");

    [Fact]
    public async Task Copy_ThatIsCondemned_IsNotReadAndNotWhole_UntilAnotherHasItsPlace()
    {
        await using HostCluster cluster = await HostCluster.StartAsync();
        SegmentId segment = await SealedAsync(cluster);
        SegmentHost host = cluster[3].Host;
        host.SealedReplicas.ToScrub.ShouldBe([segment]);

        host.MarkDamaged(segment, Damage);

        host.Find(segment).ShouldBeNull();
        host.Read(segment, Offset.Zero, new Offset(6), 1 << 20).ShouldBeNull();
        host.Damaged.ShouldBe([segment]);
        host.SealedReplicas.ToScrub.ShouldBeEmpty();
        host.SealedReplicas.Check(segment, null, 1024).ShouldBe(SealedPiece.Gone);
        (await cluster.EndAsync(host.SealedReplicas.ReplaceAsync(segment, CancellationToken.None), "no replacement")).ShouldBeFalse();
        await HealAsync(cluster, segment);

        cluster.Extent(3, segment).ShouldBe(new ReplicaExtent(Offset.Zero, new Offset(6), new Offset(6)));
        host.Damaged.ShouldBeEmpty();
        cluster[3].Engine.FindTopic(new TopicName("__seg.1.0.1")).ShouldBeNull("the damaged one is dropped");
        host.SealedReplicas.Check(segment, null, 1 << 20).IsLast.ShouldBeTrue();

        await cluster.StartNodeAsync(3, await cluster[3].CrashAsync(), incarnation: 2);
        cluster.Scene.Does(Register(3, incarnation: 2));
        cluster.Publish();
        cluster.Extent(3, segment).End.ShouldBe(new Offset(6), "the new one is found again");
        cluster[3].Host.Gaps.ShouldBeEmpty();
    }

    [Fact]
    public async Task Replacement_ThatACrashInterrupts_IsGivenUpForTheCopyThatWasThere()
    {
        await using HostCluster cluster = await HostCluster.StartAsync();
        SegmentId segment = await SealedAsync(cluster);
        cluster[3].Host.MarkDamaged(segment, Damage);
        SealedReplacement? begun =
            await cluster.EndAsync(cluster[3].Host.SealedReplicas.BeginReplacementAsync(segment, CancellationToken.None), "the beginning");
        begun.ShouldBe(new SealedReplacement(Offset.Zero, new Offset(6)));

        await cluster.StartNodeAsync(3, await cluster[3].CrashAsync(), incarnation: 2);
        cluster.Scene.Does(Register(3, incarnation: 2));
        cluster.Publish();

        cluster.Extent(3, segment).End.ShouldBe(new Offset(6));
        await cluster.UntilAsync(() => cluster[3].Engine.FindTopic(new TopicName("__seg.1.0.1.1")) is null, "the leftover to go");
        cluster[3].Host.MarkDamaged(segment, Damage);
        await HealAsync(cluster, segment);
        cluster.Extent(3, segment).End.ShouldBe(new Offset(6));
    }

    [Fact]
    public async Task Copy_ThatNobodyElseHas_IsServedDamagedAndStays()
    {
        await using HostCluster cluster = await HostCluster.StartAsync();
        SegmentId segment = await SealedAsync(cluster);
        cluster[3].Host.MarkDamaged(segment, Damage);

        cluster[3].Host.SealedReplicas.ServeDamaged(segment).ShouldBeTrue();

        cluster[3].Host.SealedReplicas.ServeDamaged(segment).ShouldBeFalse("it is said once");
        using BatchReadResult read = cluster[3].Host.Read(segment, Offset.Zero, new Offset(6), 1 << 20).ShouldNotBeNull();
        cluster[3].Host.Damaged.ShouldBe([segment], "it is not healed by that");
        cluster[3].Engine.FindTopic(new TopicName("__seg.1.0.1")).ShouldNotBeNull();
    }

    [Fact]
    public async Task Copy_ThatIsTheOnlyOne_IsServedAtOnce()
    {
        await using HostCluster cluster = await HostCluster.StartAsync(1);
        PartitionId partition = cluster.Create("orders", 1);
        SegmentId segment = new(partition, SegmentNumber.First);
        await cluster.FillAsync(1, partition, 6);
        cluster.Scene.Does(Complete(partition, 1, 1, Life(1), 6, On(1)));
        cluster.Publish();

        cluster[1].Host.MarkDamaged(segment, Damage);

        cluster.Extent(1, segment).End.ShouldBe(new Offset(6));
        cluster[1].Host.Damaged.ShouldBe([segment]);
        cluster[1].Host.SealedReplicas.ServeDamaged(segment).ShouldBeFalse("it was said when it was found");
    }

    [Fact]
    public async Task Copy_WithAnotherFault_IsNotCondemned()
    {
        await using HostCluster cluster = await HostCluster.StartAsync();
        SegmentId segment = await SealedAsync(cluster);
        cluster[3].Host.MarkDamaged(segment, new TopicDeletedException(new TopicName("gone")));
        cluster[3].Host.Damaged.ShouldBeEmpty();
    }

    [Fact]
    public async Task Copy_OfAnOpenSegment_IsScrubbedAndServesUntilItsSeal()
    {
        await using HostCluster cluster = await HostCluster.StartAsync();
        PartitionId partition = cluster.Create("orders", 1, 2, 3);
        SegmentId segment = new(partition, SegmentNumber.First);
        await cluster.FillAsync(1, partition, 6);
        await cluster.UntilAsync(() => cluster.Extent(3, segment).End == new Offset(6), "the follower to have all");
        SegmentHost host = cluster[3].Host;
        host.SealedReplicas.ToScrub.ShouldBe([segment]);
        host.SealedReplicas.Check(segment, null, 1 << 20).Next.ShouldBe(new Offset(6));

        host.MarkDamaged(segment, Damage);

        host.Damaged.ShouldBe([segment]);
        host.Find(segment).ShouldNotBeNull();
        cluster.Scene.Does(Complete(partition, 1, 1, Life(1), 6, On(1, 2, 3)));
        cluster.Publish();
        host.Find(segment).ShouldBeNull();
        await HealAsync(cluster, segment);
        host.Damaged.ShouldBeEmpty();
    }

    [Theory]
    [InlineData(1, new[] { 2 }, new[] { 2 }, true)]
    [InlineData(1, new[] { 2 }, new[] { 3 }, false)] // The only intact replica is down.
    [InlineData(1, new int[0], new[] { 2, 3 }, false)]
    [InlineData(3, new int[0], new[] { 1 }, true)]
    [InlineData(3, new int[0], new[] { 2 }, false)] // The leader's failure starts a seal anyway.
    public void Seal_OfACorruptOpenSegment_StartsOnlyIfAnIntactReplicaIsReachable(int own, int[] upToDate, int[] live, bool expected)
    {
        Scene scene = Of(3);
        scene.Does(Create("orders", On(1, 2, 3)));
        NodeId[] followers = [.. upToDate.Select(node => new NodeId(node))];

        CorruptSegmentSealer.ShouldSeal(scene.Chain(1).Last, new NodeId(own), followers, node => live.Contains((int)node.Value))
            .ShouldBe(expected);
    }

    /// <summary>A sealed segment with six entries on all nodes.</summary>
    private static async Task<SegmentId> SealedAsync(HostCluster cluster)
    {
        PartitionId partition = cluster.Create("orders", 1, 2, 3);
        SegmentId segment = new(partition, SegmentNumber.First);
        await cluster.FillAsync(1, partition, 6);
        await cluster.UntilAsync(() => cluster.Extent(3, segment).End == new Offset(6), "the follower to have all");
        Offset? end = await cluster.EndAsync(cluster[1].Host.DrainAsync(segment, SegmentEpoch.First, CancellationToken.None), "the drain");
        cluster.Scene.Does(Complete(partition, 1, 1, Life(1), end!.Value.Value, On(1, 2, 3)));
        cluster.Publish();
        return segment;
    }

    private static async Task HealAsync(HostCluster cluster, SegmentId segment)
    {
        SegmentHost host = cluster[3].Host;
        _ = await cluster.EndAsync(host.SealedReplicas.BeginReplacementAsync(segment, CancellationToken.None), "the beginning");
        using BatchReadResult batches = cluster[1].Host.Read(segment, Offset.Zero, new Offset(6), 1 << 20).ShouldNotBeNull();
        (await cluster.EndAsync(
            host.SealedReplicas.FillReplacementAsync(segment, Offset.Zero, new CopiedBatches(batches.Batches), CancellationToken.None),
            "the fill")).ShouldBe(new Offset(6));
        (await cluster.EndAsync(host.SealedReplicas.ReplaceAsync(segment, CancellationToken.None), "the replacement")).ShouldBeTrue();
    }
}
