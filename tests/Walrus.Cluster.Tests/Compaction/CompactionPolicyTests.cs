using Walrus.Cluster.Metadata;
using static Walrus.Cluster.Tests.Compaction.CompactedScene;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Compaction;

public sealed class CompactionPolicyTests
{
    private static readonly CompactionSettings Default = CompactionSettings.Default;

    private readonly Scene _scene = CompactedScene.Create();

    [Theory]
    [InlineData(99, 0.5, false)]
    [InlineData(100, 0.5, true)]
    [InlineData(1, 0, true)]
    public void Pass_ByTheDirtyRatio_IsDue(long dirtyBytes, double ratio, bool isDue)
    {
        _scene.Roll(10);
        _scene.Compact(Finish(2, 10, bytes: 100));
        _scene.Roll(20, dirtyBytes);

        Decide(10_000, Default with { MinDirtyRatio = ratio }).ShouldBe(isDue ? CompactionStep.Compact : CompactionStep.None);
        Decide(10_000, Default with { MinDirtyRatio = ratio, MaxLagMs = 10_000 }).ShouldBe(CompactionStep.Compact);
    }

    [Fact]
    public void DirtyRange_WithAMinimumLag_EndsBeforeYoungerSegments_EvenOnRequest()
    {
        _scene.Roll(10, atMs: 0);
        _scene.Roll(20, atMs: 50_000);
        _scene.Does(new RequestCompaction(Id.Topic, [new Offset(20)]));

        Policy(59_999, Default with { MinLagMs = 60_000 }).DirtyEnd.Value.ShouldBe(0);
        Policy(60_000, Default with { MinLagMs = 60_000 }).DirtyEnd.Value.ShouldBe(10);
        Policy(50_000, Default).DirtyEnd.Value.ShouldBe(20);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Request_ThatCoversTheOpenSegment_RollsItOverBeforeThePassUnlessItIsStuck(bool isStuck)
    {
        _scene.Roll(10);
        _scene.Does(new RequestCompaction(Id.Topic, [new Offset(15)]));
        OpenSegmentFacts open = new(Id, Segment(3), Epoch(1), Entries: 5, 100) { IsStuck = isStuck };

        Policy(10_000, Default).Decide(open, static _ => true).ShouldBe(isStuck ? CompactionStep.Compact : CompactionStep.Roll);
        _scene.Roll(15);
        Policy(10_000, Default).Decide(open, static _ => true).ShouldBe(CompactionStep.Compact);
    }

    [Fact]
    public void Pass_WhoseKeyMapWasTooSmall_IsContinuedInANewSlot()
    {
        _scene.Roll(10);
        _scene.Compact(Finish(2, cleanEnd: 4));

        Decide(10_000, Default).ShouldBe(CompactionStep.Roll);
        _scene.Roll(10);
        Decide(10_000, Default).ShouldBe(CompactionStep.Compact);
        Policy(10_000, Default).DirtyStart.Value.ShouldBe(4);
    }

    [Fact]
    public void Tombstones_ExpireAfterTheRetentionAndOneLease_IfTheClockIsTrusted()
    {
        _scene.Roll(10);
        _scene.Compact(Finish(2, 10, tombstonesEnd: 10));
        Decide(0, Default).ShouldBe(CompactionStep.StartTombstoneRetention);
        _scene.Does(new StartTombstoneRetention(Id, Segment(2), new EntryTimestamp(1_000)));
        long due = 1_000 + Default.DeleteRetentionMs + (long)MetadataLease.Duration.TotalMilliseconds;

        Decide(due - 1, Default).ShouldBe(CompactionStep.None);
        Decide(due, Default).ShouldBe(CompactionStep.Roll);
        (Policy(due, Default) with { TrustsClock = false }).AreTombstonesExpired.ShouldBeFalse();
        (Policy(due, Default) with { KeepsTombstones = true }).AreTombstonesExpired.ShouldBeFalse();
        Policy(due, Default with { DeleteRetentionMs = long.MaxValue }).AreTombstonesExpired.ShouldBeFalse();
    }

    [Theory]
    [InlineData(4_999, 1, 10, false)]
    [InlineData(5_000, 1, 10, true)]
    [InlineData(600_000, 604_800_000, 10, false)]
    [InlineData(600_000, 604_800_000, 2_000_000, true)]
    public void OpenSegment_ByAgeAndSize_IsRolled(long nowMs, long segmentMs, long bytes, bool rolls)
    {
        OpenSegmentFacts open = new(Id, Segment(1), Epoch(1), Entries: 1, bytes) { FirstAppend = new EntryTimestamp(0) };

        Policy(nowMs, Default with { SegmentMs = segmentMs }).Decide(open, static _ => true)
            .ShouldBe(rolls ? CompactionStep.Roll : CompactionStep.None);
    }

    [Fact]
    public void PendingPass_IsAbortedOnlyIfItsWorkerStopped()
    {
        _scene.Roll(10);
        _scene.Does(Begin(2, worker: 2));

        Decide(10_000, Default).ShouldBe(CompactionStep.None);
        Policy(10_000, Default).Decide(default, static _ => false).ShouldBe(CompactionStep.Abort);
    }

    [Fact]
    public void KeyMap_WhenFull_StillUpdatesKnownKeys()
    {
        KeyOffsetMap map = new(maxKeys: 1_000, seed: 11);
        int added = Enumerable.Range(0, 5_000).TakeWhile(key => map.TrySet(BitConverter.GetBytes(key), new Offset(key))).Count();

        added.ShouldBe(1_000);
        map.TrySet(BitConverter.GetBytes(7), new Offset(6_000)).ShouldBeTrue();
        Enumerable.Range(0, 5_000).Where(key => map.IsSuperseded(BitConverter.GetBytes(key), new Offset(key))).ShouldBe([7]);
        map = new(maxKeys: 1, seed: 12);
        map.IsSuperseded(BitConverter.GetBytes(7), Offset.Zero).ShouldBeFalse();
    }

    private CompactionPolicy Policy(long nowMs, CompactionSettings settings) =>
        new(_scene.Chain(1), settings, TimeSpan.FromSeconds(5), new EntryTimestamp(nowMs), TrustsClock: true);

    private CompactionStep Decide(long nowMs, CompactionSettings settings) => Policy(nowMs, settings).Decide(default, static _ => true);
}
