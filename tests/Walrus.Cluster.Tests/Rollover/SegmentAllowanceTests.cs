using Walrus.Cluster.Metadata;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Rollover;

public sealed class SegmentAllowanceTests
{
    private const int Allowance = 2_000;

    private readonly Scene _scene = Of(1);

    public SegmentAllowanceTests()
    {
        TopicConfiguration tiny = new()
        {
            ReplicationFactor = 1,
            SegmentEntriesMax = 10,
            SegmentBytesMax = 100,
            Extra = ExtraTopicSettings.None.With(TierSettings.Enable, "true")!.With("segment.ms", "1000")!,
        };
        _scene.Does(Create("busy", On(1)) with { Configuration = tiny });
        _scene.Does(Create("other", On(1)) with { Configuration = tiny });
    }

    [Fact]
    public void RolloversByAge_EverySecondForADay_SlowDownOnlyTheirTopic()
    {
        for (int second = 0, opened = 0; second < 86_400; second++)
        {
            if (IsOld(topic: 1, second - opened))
            {
                RollOver();
                opened = second;
            }
        }

        _scene.State.SegmentCount.ShouldBeInRange(100, Allowance / 10);
        IsOld(topic: 2, seconds: 1).ShouldBeTrue();
    }

    [Fact]
    public void RolloversOfSmallSegments_AtHalfOfTheAllowance_StopForTheirTopic()
    {
        while (IsFull(Open(1, entries: 10), allowance: 100) && _scene.State.SegmentCount < 100)
        {
            RollOver();
        }

        _scene.State.SegmentCount.ShouldBe(51);
        IsFull(Open(1, entries: 10, bytes: 64 << 20), allowance: 100).ShouldBeTrue();
        IsFull(Open(2, entries: 10), allowance: 100).ShouldBeTrue();
    }

    [Theory]
    [InlineData(20, 500, false)]
    [InlineData(39, 999, false)]
    [InlineData(40, 600, true)]
    [InlineData(21, 1_000, true)]
    public void Segment_WithASnapshotAboveItsLimits_RollsOverAtTwiceTheSnapshot(long entries, long bytes, bool rolls) =>
        IsFull(Open(1, entries, bytes) with { Snapshot = (20, 500) }).ShouldBe(rolls);

    [Theory]
    [InlineData(10_000, 25, true)]
    [InlineData(10_000, 23, false)]
    [InlineData(5_100, 500, false)]
    public void CoordinatorSegment_AfterADay_RollsOverOnlyWithManyChanges(long entries, int hours, bool rolls) =>
        RolloverPolicy.HasOldChanges(Open(1, entries) with { Snapshot = (5_000, 1) }, DateTimeOffset.UnixEpoch.AddHours(hours))
            .ShouldBe(rolls);

    private OpenSegmentFacts Open(int topic, long entries, long bytes = 1) =>
        new(Partition(topic), _scene.Chain(topic).Last.Number, _scene.Chain(topic).Last.Epoch, entries, bytes) { FirstAppend = new(0) };

    private bool IsOld(int topic, int seconds) =>
        TierPolicy.ShouldRoll(_scene.State, Open(topic, 1), new(seconds * 1_000L), TimeSpan.Zero, new(_scene.State, Allowance));

    private bool IsFull(OpenSegmentFacts open, long allowance = Allowance) =>
        !RolloverPolicy.Decide(_scene.State, Life(1), [open], static _ => true, segmentsMax: allowance).IsEmpty;

    private void RollOver()
    {
        SegmentMetadata last = _scene.Chain(1).Last;
        _scene.Does(new CompleteSeal(Partition(1), last.Number, last.Epoch, Life(1), last.Base + 1, On(1)));
    }
}
