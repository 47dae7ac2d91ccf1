using Walrus.Cluster.Metadata;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Metadata;

/// <summary>Partitions that begin later, also inside a segment.</summary>
public sealed class StartTests
{
    private readonly Scene _scene = Scene.Of(3, level: 1);

    public StartTests()
    {
        _scene.Does(Create("logs", On(1, 2), On(2, 3)));
        _scene.Does(Complete(Partition(1), 1, 1, Life(1), 10, On(2, 3)));
        _scene.Does(Complete(Partition(1), 2, 2, Life(2), 25, On(3, 1)));
    }

    [Fact]
    public void AdvanceStarts_InsideASegment_DropsThoseBelowAndKeepsTheRest()
    {
        _scene.Does(To(12)).ShouldBe(
            [new SegmentsTrimmed(Partition(1), Segment(1), Segment(1), new Offset(12)), new StartAdvanced(Partition(1), new Offset(12))]);
        PartitionMetadata chain = _scene.Chain(1);
        (chain.Start, chain.First.Number, _scene.State.SegmentCount).ShouldBe((new Offset(12), Segment(2), 3));
        chain.At(new Offset(11)).ShouldBeNull();
        chain.At(new Offset(12))!.Number.ShouldBe(Segment(2));

        _scene.IsAlreadyApplied(To(12));
        _scene.IsAlreadyApplied(To(3));
        SnapshotCodec.Read(_scene.Snapshot())!.FindPartition(Partition(1))!.Start.ShouldBe(new Offset(12));
    }

    [Fact]
    public void AdvanceStarts_OfManyPartitions_MovesThoseThatAreThereAndBeginEarlier()
    {
        AdvanceStarts many = new(
        [
            new PartitionStart(Partition(1), new Offset(25)),
            new PartitionStart(Partition(1, 1), new Offset(7)),
            new PartitionStart(Partition(1, 2), new Offset(7)),
            new PartitionStart(Partition(9), new Offset(7)),
        ]);
        _scene.Do(many).Count.ShouldBe(2);
        _scene.Chain(1).Segments.Count.ShouldBe(1);
        _scene.Chain(1, 1).Start.ShouldBe(new Offset(7));
        _scene.IsAlreadyApplied(many);
    }

    [Theory]
    [InlineData(StartTransition.StartsAtOnceMax, MetadataError.None)]
    [InlineData(StartTransition.StartsAtOnceMax + 1, MetadataError.Malformed)]
    [InlineData(0, MetadataError.InvalidValue)]
    public void AdvanceStarts_ByHowMany_AreTakenUpToTheBound(int count, MetadataError refusal) =>
        _scene.Do(
            new AdvanceStarts([.. Enumerable.Range(0, count).Select(number => new PartitionStart(Partition(1, number), new Offset(1)))]))
                .Rejection.ShouldBe(refusal);

    [Fact]
    public void AdvanceStarts_ThatAreNotInOrder_AreNoCommand() => _scene.Do(new AdvanceStarts(
        [new PartitionStart(Partition(1, 1), new Offset(7)), new PartitionStart(Partition(1), new Offset(7))])).Rejection
            .ShouldBe(MetadataError.Malformed);

    /// <summary>With one acknowledgement, say, the only copy of the end may be lost after it was given up.</summary>
    [Fact]
    public void CompleteSeal_BelowTheStart_BeginsTheNextSegmentThere()
    {
        _scene.Does(To(40));
        _scene.Does(new BeginSeal(Partition(1), Segment(3), Epoch(3), Life(1)));
        MetadataResult result = _scene.Do(Complete(Partition(1), 3, 4, Life(1), 30, On(1)));
        (result.Segment!.SealedEnd, result.Open!.Base).ShouldBe((new Offset(30), new Offset(40)));
        _scene.Chain(1).Segments.ShouldBe([result.Open]);
        (_scene.Chain(1).Start, _scene.State.SegmentCount).ShouldBe((new Offset(40), 2));
    }

    /// <summary>Who leads the next segment asks its copies for what they know of producers.</summary>
    [Fact]
    public void CompleteSeal_OfASegmentThatProducersWroteTo_KeepsItUntilTheNextIsMarked()
    {
        _scene.Does(new MarkSequenced(Partition(1), Segment(3), Epoch(3), Life(3)));
        _scene.Does(To(40));
        _scene.Does(new BeginSeal(Partition(1), Segment(3), Epoch(3), Life(1)));
        _scene.Does(Complete(Partition(1), 3, 4, Life(1), 30, On(1)));
        _scene.Does(To(41));

        PartitionMetadata chain = SnapshotCodec.Read(_scene.Snapshot())!.FindPartition(Partition(1))!;
        chain.Segments.Select(segment => (segment.Number.Value, segment.Base.Value)).ShouldBe([(3, 25), (4, 40)]);
        chain.Start.ShouldBe(new Offset(41));

        _scene.Does(new MarkSequenced(Partition(1), Segment(4), Epoch(5), Life(1)))
            .ShouldContain(new SegmentsTrimmed(Partition(1), Segment(3), Segment(3), new Offset(41)));
        (_scene.Chain(1).First.Number, _scene.Chain(1).Start, _scene.State.SegmentCount).ShouldBe((Segment(4), new Offset(41), 2));
    }

    [Fact]
    public void TrimSegments_AfterAnExactStart_NeverGoesBack()
    {
        _scene.Does(To(12));
        _scene.Does(new TrimSegments(Partition(1), Segment(2)))
            .ShouldBe([new SegmentsTrimmed(Partition(1), Segment(2), Segment(2), new Offset(25))]);
        _scene.Chain(1).Start.ShouldBe(new Offset(25));
    }

    [Fact]
    public void AdvanceStarts_BelowLevel1_IsRejected()
    {
        Scene old = Scene.Of(1, level: 0);
        old.Does(Create("logs", On(1)));
        old.Do(CommandCodec.Encode(To(1))).Rejection.ShouldBe(MetadataError.UnknownCommand, "as the nodes answer that know nothing newer");
    }

    private static AdvanceStarts To(long start) => new([new PartitionStart(Partition(1), new Offset(start))]);
}
