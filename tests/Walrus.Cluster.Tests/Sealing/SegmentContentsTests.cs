using Walrus.Cluster.Metadata;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Sealing;

/// <summary>What a segment's record says of its content, by what its replicas know.</summary>
public sealed class SegmentContentsTests
{
    private static readonly CompleteSeal Seal = Complete(Partition(1), 1, 1, Life(1), 110, On(1));

    [Fact]
    public void Describe_WithAClockThatIsWrong_GoesByTheMiddleOne()
    {
        CompleteSeal described = Describe(Copy(110, 1_000, 2_000), Copy(110, 9_000_000, 9_000_001), Copy(105, 1_010, 2_010));
        described.Facts.ShouldBe(new SealedSegmentStats(500, new SegmentTimes(new EntryTimestamp(1_010), new EntryTimestamp(2_010))));
        described.Holes.ShouldBe(0);
    }

    [Fact]
    public void Describe_OfTwoClocks_GoesByTheLater() =>
        Describe(Copy(110, 1_000, 2_000), Copy(110, 900, 1_900)).Facts.Times
            .ShouldBe(new SegmentTimes(new EntryTimestamp(1_000), new EntryTimestamp(2_000)));

    [Theory]
    [InlineData(false)]
    [InlineData(false, 1)]
    [InlineData(false, 1, 2)]
    [InlineData(true, 1, 3)]
    [InlineData(false, 1, 1, 9_000)]
    [InlineData(false, 1, 1, 1, 9_000)]
    [InlineData(true, 9_000, 1, 1, 9_000)]
    public void AreTimesTied_ReplicasAtTheseHours_IsTrueWithoutAnAgreeingMajority(bool isTied, params int[] hours) =>
        SegmentContents.AreTimesTied(hours.Select(static hour => Copy(110, 1, hour * TimeSpan.MillisecondsPerHour))).ShouldBe(isTied);

    /// <summary>A copy that is shorter, or a node that was away, does not know.</summary>
    [Fact]
    public void Describe_WhatNobodyKnows_StaysUnknown()
    {
        Describe().Facts.ShouldBe(SealedSegmentStats.Unknown);
        Describe(Copy(105, 1_000, 2_000) with { Times = null }).Facts.ShouldBe(SealedSegmentStats.Unknown);
    }

    [Fact]
    public void Describe_ACopyWithFewerEntriesThanOffsets_CountsTheHoles() =>
        Describe(Copy(110, 1, 2) with { Entries = 97 }).Holes.ShouldBe(3);

    /// <summary>Just after a rollover, the leader may not have created the replica of the new segment.</summary>
    [Theory]
    [InlineData(0, 0L)]
    [InlineData(1, null)]
    public async Task MeasureAsync_OpenSegmentWithoutAReplica_HasASizeOnlyIfItIsEmpty(long highWatermark, long? bytes)
    {
        Scene scene = Of(1);
        scene.Does(Create("logs", On(1)));
        await using TestNodes nodes = await TestNodes.StartAsync(new FakeCluster(scene), 1);
        SegmentContents contents = new(nodes[1].View, nodes[1].Peers, TimeProvider.System);

        (await contents.MeasureAsync(Partition(1), scene.State.FindPartition(Partition(1))!, new Offset(highWatermark))).ShouldBe(bytes);
    }

    private static CompleteSeal Describe(params ReplicaStats[] copies) => SegmentContents.Describe(Seal, new Offset(10), copies);

    private static ReplicaStats Copy(long end, long first, long last) =>
        new(new Offset(end), end - 10, 500, new SegmentTimes(new EntryTimestamp(first), new EntryTimestamp(last)));
}
