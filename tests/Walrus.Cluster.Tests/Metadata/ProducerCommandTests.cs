using Walrus.Cluster.Metadata;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Metadata;

public sealed class ProducerCommandTests
{
    private readonly Scene _scene = Scene.Of(3, level: 0); // Without a seed, IDs start at 1.

    [Fact]
    public void ReserveProducers_Repeated_NeverGivesAnIdTwice()
    {
        _scene.Does(new ReserveProducers(ProducerTransitions.IdBlock))
            .ShouldBe([new ProducersReserved(new ProducerId(1), ProducerTransitions.IdBlock)]);
        _scene.Do(new ReserveProducers(5)).Count.ShouldBe(1 + ProducerTransitions.IdBlock);
        _scene.Do(new ReserveProducers(1)).Count.ShouldBe(6 + ProducerTransitions.IdBlock);
        ClusterMetadata restored = SnapshotCodec.Read(_scene.Snapshot()).ShouldNotBeNull();
        restored.NextProducer.ShouldBe(new ProducerId(7 + ProducerTransitions.IdBlock));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(ProducerTransitions.IdBlock + 1)]
    public void ReserveProducers_OfAnotherCountThanThereIs_IsRefused(int count) =>
        MetadataRules.Apply(_scene.State, new ReserveProducers(count)).Result.Rejection.ShouldBe(MetadataError.InvalidValue);

    [Fact]
    public void ReserveProducers_AtTheEndOfAllNumbers_IsRefused() => MetadataRules
        .Apply(_scene.State with { NextProducer = new ProducerId(Offset.NumberMax) }, new ReserveProducers(1)).Result.Rejection
        .ShouldBe(MetadataError.InvalidValue);

    [Fact]
    public void MarkSequenced_ByTheLeader_StaysWithTheSegment()
    {
        _scene.Does(Create("logs", On(1, 2)));
        MarkSequenced mark = new(Partition(1), Segment(1), Epoch(1), Life(1));
        _scene.Does(mark).ShouldBe([new SegmentMarkedSequenced(Partition(1), Segment(1))]);
        _scene.IsAlreadyApplied(mark);
        _scene.Does(Complete(Partition(1), 1, 1, Life(1), 10, On(2, 3)));
        _scene.Does(new SetReplicas(Partition(1), Segment(1), Nodes(1, 2), Nodes(1, 3)));
        SnapshotCodec.Read(_scene.Snapshot())!.FindPartition(Partition(1))!.Segments.Select(segment => segment.IsSequenced)
            .ShouldBe([true, false]);
    }

    [Fact]
    public void MarkSequenced_ByAnybodyElseOrTooLate_IsRefused()
    {
        _scene.Does(Create("logs", On(1, 2)));
        MarkSequenced mark = new(Partition(1), Segment(1), Epoch(1), Life(1));
        _scene.Refuses(mark with { Leader = Life(2) }, MetadataError.NotTheLeader);
        _scene.Refuses(mark with { Epoch = Epoch(2) }, MetadataError.WrongEpoch);
        _scene.Refuses(mark with { Segment = Segment(2) }, MetadataError.UnknownSegment);
        _scene.Refuses(mark with { Partition = Partition(9) }, MetadataError.UnknownTopic);
        _scene.Does(new BeginSeal(Partition(1), Segment(1), Epoch(1), Life(2)));
        _scene.Refuses(mark, MetadataError.WrongEpoch);
        _scene.Does(Complete(Partition(1), 1, 2, Life(2), 10, On(2, 3)));
        _scene.Refuses(mark, MetadataError.SegmentSealed);
    }
}
