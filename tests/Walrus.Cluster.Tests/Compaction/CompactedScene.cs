using Walrus.Cluster.Metadata;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Compaction;

/// <summary>Builds metadata with one compacted partition, which node 1 always leads.</summary>
internal static class CompactedScene
{
    public static PartitionId Id => Partition(1);

    public static Scene Create(int level = 5)
    {
        Scene scene = Of(3, level);
        scene.Does(Scene.Create("table", On(1, 2, 3)) with { Configuration = WithPolicy("compact") });
        return scene;
    }

    public static TopicConfiguration WithPolicy(string policy) =>
        TopicConfiguration.Default with { Extra = ExtraTopicSettings.None.With(ExtraTopicSettings.CleanupPolicy, policy)! };

    /// <summary>Seals the open segment, whose records all arrived at <paramref name="atMs"/>.</summary>
    public static void Roll(this Scene scene, long end, long bytes = 100, long atMs = 0)
    {
        SegmentMetadata open = scene.Chain(1).Last;
        scene.Does(new CompleteSeal(Id, open.Number, open.Epoch, open.Leader, new Offset(end), On(1, 2, 3))
        {
            Facts = new SealedSegmentStats(bytes, new SegmentTimes(new EntryTimestamp(atMs), new EntryTimestamp(atMs))),
        });
    }

    public static BeginCompaction Begin(int slot, int worker = 1) => new(Id, Segment(slot), Life(worker), Nodes(1, 2, 3));

    public static CompleteCompaction Finish(int slot, long cleanEnd, long bytes = 100, long tombstonesEnd = 0) => new(
        Id, new CompactionResult(Segment(slot), new Offset(cleanEnd), default, default, Retained: 2, Removed: 1), bytes, new(tombstonesEnd),
        false);

    public static void Compact(this Scene scene, CompleteCompaction finish)
    {
        scene.Does(Begin(finish.Segment.Value));
        scene.Does(finish);
    }
}
