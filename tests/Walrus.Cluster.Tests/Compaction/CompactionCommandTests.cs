using Walrus.Cluster.Metadata;
using static Walrus.Cluster.Tests.Compaction.CompactedScene;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Compaction;

public sealed class CompactionCommandTests
{
    private readonly Scene _scene = CompactedScene.Create();

    /// <summary>Segments 1 and 3 hold ten offsets each, 2 and 4 are slots, and 5 is open.</summary>
    public CompactionCommandTests()
    {
        _scene.Roll(10);
        _scene.Roll(20);
    }

    [Fact]
    public void Seal_BelowLevel2_AddsNoSlot()
    {
        Scene old = CompactedScene.Create(level: 1);
        old.Roll(10);

        old.Chain(1).Segments.Count.ShouldBe(2);
        _scene.Chain(1).Segments.Select(static segment => segment.IsSlot).ShouldBe([false, true, false, true, false]);
    }

    [Fact]
    public void Complete_OfThePendingPass_ReplacesTheInputsAndKeepsPositions()
    {
        _scene.Does(Begin(4));
        _scene.IsAlreadyApplied(Begin(4));
        SnapshotCodec.Read(_scene.Snapshot())!.FindPartition(Id)!.PendingOutput!.SealedLength.ShouldBe(20);
        _scene.Does(Finish(4, 20, tombstonesEnd: 20));
        _scene.IsAlreadyApplied(Finish(4, 20, tombstonesEnd: 20));
        _scene.Does(new StartTombstoneRetention(Id, Segment(4), new EntryTimestamp(77)));
        _scene.Does(new RequestCompaction(Id.Topic, [new Offset(25)]));

        PartitionMetadata partition = _scene.Chain(1);
        (partition.First.Number, partition.Start, partition.CompactedEnd, partition.First.SealedEntries)
            .ShouldBe((Segment(4), Offset.Zero, new Offset(20), 2));
        partition.FindTruncation(new Offset(7), newest: Segment(1)).ShouldBeNull();
        partition.FindTruncation(new Offset(21), newest: Segment(3)).ShouldBe(new Offset(20));
        SnapshotCodec.Read(_scene.Snapshot())!.FindPartition(Id)!.Compaction.ShouldBe(partition.Compaction);
    }

    [Fact]
    public void Slot_OnceUsed_IsNeverWrittenAgain()
    {
        _scene.Does(Begin(2));
        _scene.Refuses(Begin(2, worker: 2), MetadataError.SlotUnavailable);
        _scene.Does(Begin(4, worker: 2));
        _scene.Refuses(Finish(2, 10), MetadataError.SlotUnavailable);
        _scene.Does(new AbortCompaction(Id, Segment(4)));

        _scene.Refuses(Finish(4, 20), MetadataError.SlotUnavailable);
        _scene.Refuses(Begin(4), MetadataError.SlotUnavailable);
        _scene.Refuses(Begin(3), MetadataError.SlotUnavailable);
    }

    [Fact]
    public void Begin_OverTheLastProducerState_WaitsForANewerSnapshot()
    {
        Mark();
        _scene.Roll(30);

        _scene.Refuses(Begin(6), MetadataError.SlotUnavailable);
        _scene.Does(Begin(4));
        Mark();
        _scene.Does(Begin(6));

        void Mark() => _scene.Does(new MarkSequenced(Id, _scene.Chain(1).Last.Number, _scene.Chain(1).Last.Epoch, Life(1)));
    }

    [Fact]
    public void Complete_AfterThePolicyChanged_IsRejected()
    {
        _scene.Does(Begin(4));
        _scene.Does(new ConfigureTopic(Id.Topic, _scene.State.FindTopic(Id.Topic)!.ConfigurationVersion, WithPolicy("delete")));

        _scene.Refuses(Finish(4, 20), MetadataError.NotCompacted);
    }

    [Fact]
    public void Complete_AfterTheTopicWasRecreated_IsRejected()
    {
        _scene.Does(Begin(4));
        _scene.Does(new DeleteTopic(Id.Topic));
        _scene.Does(Scene.Create("table", On(1, 2, 3)) with { Configuration = WithPolicy("compact") });

        _scene.Refuses(Finish(4, 20), MetadataError.UnknownTopic);
    }

    [Fact]
    public void Complete_AfterTheStartMoved_KeepsTheStart()
    {
        _scene.Does(Begin(4));
        _scene.Does(new AdvanceStarts([new PartitionStart(Id, new Offset(15))]));
        _scene.Does(Finish(4, 20));

        (_scene.Chain(1).First.Base, _scene.Chain(1).Start).ShouldBe((Offset.Zero, new Offset(15)));
    }

    [Fact]
    public void Complete_AfterTheStartPassedTheSlot_IsRejected()
    {
        _scene.Does(Begin(2));
        _scene.Does(new AdvanceStarts([new PartitionStart(Id, new Offset(15))]));

        _scene.Refuses(Finish(2, 10), MetadataError.SegmentTrimmed);
        _scene.Chain(1).PendingOutput.ShouldBeNull();
    }

    [Fact]
    public void SetReplicas_MovesASlotOnlyWithItsPredecessor()
    {
        _scene.Refuses(new SetReplicas(Id, Segment(2), Nodes(1, 2, 3), Nodes(1, 2)), MetadataError.InvalidValue);
        _scene.Does(new SetReplicas(Id, Segment(1), Nodes(1, 2, 3), Nodes(1, 2)));

        _scene.Chain(1).Find(Segment(2))!.Replicas.ShouldBe(Nodes(1, 2));
    }
}
