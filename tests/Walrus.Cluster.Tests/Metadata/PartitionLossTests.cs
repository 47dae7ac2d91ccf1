using Walrus.Cluster.Metadata;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Metadata;

public sealed class PartitionLossTests
{
    private const long Skipped = PartitionLoss.SkippedOffsets;

    private readonly Scene _scene = Of(1, level: 6);

    public PartitionLossTests() => _scene.Does(Create("orders", On(1)));

    private SegmentMetadata Open => _scene.Chain(1).Last;

    [Fact]
    public void Loss_AfterARolloverAndASnapshot_IsStillKnown()
    {
        Lose(end: 7);
        _scene.Does(new CompleteSeal(Partition(1), Open.Number, Open.Epoch, Life(1), Open.Base, On(1)));

        SnapshotCodec.Read(_scene.Snapshot())!.FindPartition(Partition(1))!.Loss
            .ShouldBe(new PartitionLoss(new Offset(7), new Offset(7 + Skipped), new EntryTimestamp(1000)));
    }

    [Fact]
    public void Loss_OfTheSegmentThatSkippedAnEarlierLoss_SkipsThatSegmentsOffsetsToo()
    {
        Lose(end: 7);
        Lose(end: 7);

        _scene.Chain(1).Loss!.ResumeAt.Value.ShouldBe(7 + (2 * Skipped));
    }

    private void Lose(long end)
    {
        _scene.Does(new BeginSeal(Partition(1), Open.Number, Open.Epoch, Life(1)));
        TopicMetadata topic = _scene.State.FindTopic(Partition(1).Topic)!;
        PartitionLoss loss = PartitionLoss.Of(topic, _scene.Chain(1), new Offset(end), new EntryTimestamp(1000));
        _scene.Does(new CompleteSeal(Partition(1), Open.Number, Open.Epoch, Life(1), loss.From, On(1)) { Loss = loss });
    }
}
