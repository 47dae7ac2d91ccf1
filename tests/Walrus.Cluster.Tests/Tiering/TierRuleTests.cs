using Walrus.Cluster.Metadata;
using Walrus.Cluster.Tests.Compaction;
using Walrus.ObjectStorage;
using static Walrus.Cluster.Tests.Compaction.CompactedScene;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Tiering;

/// <summary>The metadata commands and the decisions of tiered storage.</summary>
public sealed class TierRuleTests
{
    private static readonly SealedSegmentStats Facts = new(100, new SegmentTimes(default, default));

    [Fact]
    public void StoreSegment_OfTwoUploaders_NamesTheFirst_AndMakesOnlyTheOtherObsolete()
    {
        Scene scene = Tiered(ends: [10]);
        IsObsolete(scene, segment: 1, generation: 1, id: 2).ShouldBeFalse("its commit may still arrive");

        scene.Does(Store(1, id: 1));

        scene.IsAlreadyApplied(Store(1, id: 1));
        scene.Refuses(Store(1, id: 2), MetadataError.ObjectChanged);
        scene.Refuses(Store(2), MetadataError.SegmentNotSealed);
        (IsObsolete(scene, 1, 1, id: 1), IsObsolete(scene, 1, 1, id: 2), IsObsolete(scene, 1, 2, id: 3)).ShouldBe((false, true, false));
        scene.Does(Store(1, generation: 2, id: 3));
        scene.Refuses(Store(1, id: 1), MetadataError.ObjectChanged);
        IsObsolete(scene, 1, 1, id: 1).ShouldBeTrue();
    }

    [Fact]
    public void TierCommands_AtLevel1_AreRejected()
    {
        Scene scene = Tiered(ends: [10], level: 1);

        scene.Refuses(Store(1), MetadataError.UnknownCommand);
        scene.Refuses(new BindTier(Seed), MetadataError.UnknownCommand);
        CommandLevels.LevelOf(Create("a", On(1)) with { Uuid = TopicUuid.Of(Seed), Starts = [default], FirstSegments = [Segment(2)] })
            .ShouldBe(FormatLevel.Two);
    }

    [Fact]
    public void DropReplicas_WithoutTheSeenObjectOrOfTheProducerState_KeepsThem()
    {
        Scene scene = Tiered(ends: []);
        MarkOpenSegment(scene);
        scene.Roll(10);
        scene.IsAlreadyApplied(Drop(1));
        scene.Does(Store(1));
        scene.IsAlreadyApplied(Drop(1));

        MarkOpenSegment(scene);

        scene.IsAlreadyApplied(Drop(1, generation: 2));
        scene.Does(Drop(1));
        scene.Refuses(new SetReplicas(Id, Segment(1), Nodes(1, 2, 3), Nodes(1, 2)), MetadataError.ReplicasChanged);
        NodeUse.Count(scene.State, new NodeId(1)).ShouldBe(1);
        RepairPolicy.Decide(scene.State, static _ => default, default, 10).ShouldBeEmpty();
    }

    [Theory]
    [InlineData(null, null, 0)]
    [InlineData(null, 0L, 2)]
    [InlineData(null, 200L, 1)]
    [InlineData(null, 201L, 0)]
    [InlineData(1_000L, null, 2)]
    [InlineData(1_001L, null, 0)]
    public void LocalRetention_OfThreeSegmentsWithTwoObjects_ExpiresTheOldestUploadedOnes(long? ms, long? bytes, int expired)
    {
        Scene scene = Tiered(ends: [10, 20, 30]);
        scene.Does(Store(1));
        scene.Does(Store(2));

        TierPolicy.Expired(scene.Chain(1), new TierSettings(ms, bytes, 1), new EntryTimestamp(1_000))
            .Select(static segment => segment.Number.Value).ShouldBe(Enumerable.Range(1, expired));
    }

    [Fact]
    public void LastUploaded_WithUploadsOutOfOrder_StopsBeforeThePendingOne()
    {
        Scene scene = Tiered(ends: [10, 20, 30]);
        scene.Does(Store(2));
        TierPolicy.LastUploaded(scene.Chain(1)).ShouldBeNull();

        scene.Does(Store(1));

        TierPolicy.LastUploaded(scene.Chain(1))!.SealedEnd.ShouldBe(new Offset(20));
    }

    [Fact]
    public void CompactionInputs_UntilTheOutputIsUploaded_AreNotObsolete()
    {
        Scene scene = Tiered(ends: [10], policy: "compact");
        scene.Does(Store(1));
        scene.Does(Drop(1));
        scene.Compact(Finish(slot: 2, cleanEnd: 10));
        ClusterMetadata before = scene.State;
        IsObsolete(scene, 1, 1, id: 1).ShouldBeFalse();

        scene.Does(Store(2));

        IsObsolete(scene, 1, 1, id: 1).ShouldBeTrue();
        TierPolicy.PrefixesToSweep(before, scene.State).ShouldHaveSingleItem();
    }

    [Fact]
    public void UploadedStableEnd_UnderConstantWrites_FollowsTheUploads()
    {
        Scene scene = Tiered(ends: []);
        UploadedStableEnd end = default;
        Observe(stable: 2, log: 4).ShouldBe(0);
        Observe(stable: 7, log: 9).ShouldBe(0);
        scene.Roll(10);
        Observe(stable: 12, log: 14).ShouldBe(0);

        scene.Does(Store(1));
        Observe(stable: 15, log: 18).ShouldBe(7);

        scene.Roll(20);
        scene.Does(Store(2));
        Observe(stable: 19, log: 20).ShouldBe(19);

        long Observe(long stable, long log) => (end = end.Observe(scene.Chain(1), new(stable), new(log))).Value.Value;
    }

    [Theory]
    [InlineData(10, false, true, nameof(CompactionStep.Compact))]
    [InlineData(9, false, true, nameof(CompactionStep.None))]
    [InlineData(9, true, true, nameof(CompactionStep.Roll))]
    [InlineData(9, true, false, nameof(CompactionStep.None))]
    public void Compaction_BeyondTheUploadedMarkers_WaitsOrRollsOver(long uploadedStableEnd, bool isRequested, bool isUploaded, string step)
    {
        Scene scene = Tiered(ends: [10], policy: "compact");
        if (isRequested)
        {
            scene.Does(new RequestCompaction(Id.Topic, [new(10)]));
        }

        if (isUploaded)
        {
            scene.Does(Store(1));
        }

        CompactionPolicy policy = new(scene.Chain(1), CompactionSettings.Of(ExtraTopicSettings.None), default, default, TrustsClock: true)
        {
            StableEnd = new(12),
            UploadedStableEnd = new(uploadedStableEnd),
        };

        policy.Decide(new OpenSegmentFacts { Entries = 2 }, static _ => true).ToString().ShouldBe(step);
    }

    [Fact]
    public void Manifest_AfterARolloverAnUploadAndRetention_LacksOnlyWhatARebuildNeeds()
    {
        Scene scene = Tiered(ends: []);
        ClusterMetadata saved = scene.State;

        scene.Roll(10);
        Lacks().ShouldBe((false, false));
        scene.Does(Store(1));
        Lacks().ShouldBe((true, false));
        scene.Does(new AdvanceStarts([new(Id, new(3))]));
        Lacks().ShouldBe((true, true));

        (bool, bool) Lacks() => (ManifestPolicy.LacksUploads(saved, scene.State), ManifestPolicy.LacksChanges(saved, scene.State));
    }

    [Theory]
    [InlineData(null, 1_000, null, 0)]
    [InlineData(1_000L, 1_000, null, 0)]
    [InlineData(1_001L, 1_000, null, 20)]
    [InlineData(null, null, 101L, 0)]
    [InlineData(null, null, 100L, 10)]
    public async Task Retention_OfRemoteSegments_DeletesWholeOnesByTheClusterTime(long? now, int? ageMs, long? bytes, long start)
    {
        Scene scene = Tiered(ends: [10, 20]);
        Array.ForEach<MetadataCommand>([Store(1), Store(2), Drop(1), Drop(2)], command => scene.Does(command));
        RetentionScan scan = new(null!, null!, TimeProvider.System) { ClusterTime = now is null ? null : new(now.Value) };
        PartitionMetadata remoteOnly = new(scene.Chain(1).Segments.RemoveAt(2));

        (await scan.StartOfAsync(Id, remoteOnly, new(ageMs is null ? null : TimeSpan.FromMilliseconds(ageMs.Value), bytes), default))
            .Value.ShouldBe(start);
    }

    [Theory]
    [InlineData(4, new[] { 1 }, 0)]
    [InlineData(3, new[] { 1 }, 5_000)]
    [InlineData(4, new[] { 1, 2 }, 5_000)]
    public void StoreSegment_WithOtherTimes_ReplacesOnlyThoseOfASingleReplicaAtLevelFour(int level, int[] replicas, long expectedMs)
    {
        Scene scene = Of(3, level);
        scene.Does(Create("t", On(replicas)));
        scene.Roll(10, atMs: 5_000);

        scene.Does(Store(1));

        scene.Chain(1).First.Facts.Times.ShouldNotBeNull().Last.ShouldBe(new EntryTimestamp(expectedMs));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public async Task Retention_OfARemoteSegmentFromTheFuture_ReportsIt(int hoursAhead, bool isReported)
    {
        Scene scene = Tiered(ends: []);
        scene.Roll(10, atMs: hoursAhead * 3_600_000);
        Array.ForEach<MetadataCommand>([Store(1), Drop(1)], command => scene.Does(command));
        RetentionScan scan = new(null!, null!, TimeProvider.System) { ClusterTime = new(0) };

        (await scan.StartOfAsync(Id, scene.Chain(1), new(TimeSpan.FromSeconds(1), null), default)).ShouldBe(Offset.Zero);

        scan.FutureArrivals.Select(static future => future.Segment).ShouldBe(isReported ? [new SegmentId(Id, SegmentNumber.First)] : []);
    }

    [Theory]
    [InlineData(4, 0)]
    [InlineData(100, 8)]
    public async Task Retention_OfARemoteSegmentThatEveryPassRewrites_ExpiresOnlyItsOldRecords(int seconds, int delayMax)
    {
        Scene scene = Tiered(ends: [], level: 3, policy: "compact,delete");
        for (int second = 1; second <= 3 * seconds; second++)
        {
            scene.Roll(10 * second, atMs: 1_000 * second);
            scene.Compact(Finish(slot: 2 * second, cleanEnd: 10 * second));
            scene.Does(Store(2 * second));
            scene.Does(Drop(2 * second));
            RetentionScan scan = new(null!, null!, TimeProvider.System) { ClusterTime = new((1_000 * second) + 1) };
            PartitionMetadata partition = SnapshotCodec.Read(scene.Snapshot())!.FindPartition(Id)!;

            Offset start = await scan.StartOfAsync(Id, partition, new(TimeSpan.FromSeconds(seconds), null), default);

            start.Value.ShouldBeInRange(10 * (second - seconds - delayMax), 10 * Math.Max(second - seconds, 0));
            if (start > partition.Start)
            {
                scene.Does(new AdvanceStarts([new(Id, start)]));
            }
        }
    }

    [Theory]
    [InlineData(2, false, null, false)]
    [InlineData(2, true, null, true)]
    [InlineData(3, true, null, false)]
    [InlineData(3, false, 95L, false)]
    [InlineData(3, false, 50L, true)]
    public void CompactedSegment_ThatRetentionCannotTrimRemotely_KeepsItsReplicas(int level, bool hasAge, long? bytes, bool keeps)
    {
        Scene scene = Tiered(ends: [10], level, policy: "compact,delete");
        scene.Compact(Finish(slot: 2, cleanEnd: 10, bytes: 100));
        RetentionBounds retention = new(hasAge ? TimeSpan.FromDays(1) : null, bytes);

        TierPolicy.RetentionNeedsReplicas(scene.Chain(1), scene.Chain(1).First, retention).ShouldBe(keeps);
    }

    [Theory]
    [InlineData(2, new[] { 2, 3, 7, 9 })]
    [InlineData(4, new[] { 1, 1, 1, 9 })]
    public void AttachSegments_NewestFirst_BuildsAChainThatContinuesIntoTheOpenSegment(int level, int[] leaderEpochs)
    {
        Scene scene = Of(3, level);
        scene.Does(Create("a", On(1, 2, 3), On(2)) with { Uuid = TopicUuid.Of(Seed), Starts = [new(30), new(0)],
            FirstSegments = [Segment(9), Segment(1)] });
        PartitionId id = scene.State.FindTopic(new TopicName("a"))!.PartitionId(0);

        scene.Refuses(Attach((7, 20, 29)), MetadataError.InvalidValue);
        scene.Does(Attach((7, 20, 30)));
        scene.IsAlreadyApplied(Attach((7, 20, 30)));
        scene.Does(Attach((2, 0, 10), (3, 10, 20)));

        PartitionMetadata chain = SnapshotCodec.Read(scene.Snapshot())!.FindPartition(id)!;
        (chain.Start.Value, chain.RebuiltAt.Value).ShouldBe((5, 30));
        new long[] { 5, 19, 20, 30 }.Select(offset => chain.At(new(offset))!.Number.Value).ShouldBe([2, 3, 7, 9]);
        new long[] { 5, 19, 20, 30 }.Select(offset => chain.At(new(offset))!.LeaderEpoch.Value).ShouldBe(leaderEpochs);

        AttachSegments Attach(params (int Number, long Base, long End)[] segments) => new(
            id, [.. segments.Select(static s => new AttachedSegment(new(s.Number), new(s.Base), new(s.End), 0, Facts, Store(1).Object))],
            new(5));
    }

    private static Scene Tiered(long[] ends, int level = 2, string policy = "delete")
    {
        Scene scene = Of(3, level);
        TopicConfiguration configuration = WithPolicy(policy);
        scene.Does(Create(
            "t",
            On(1, 2, 3)) with { Configuration = configuration with { Extra = configuration.Extra.With(TierSettings.Enable, "true")! } });
        Array.ForEach(ends, end => scene.Roll(end));
        return scene;
    }

    private static void MarkOpenSegment(Scene scene) =>
        scene.Does(new MarkSequenced(Id, scene.Chain(1).Last.Number, scene.Chain(1).Last.Epoch, Life(1)));

    private static StoreSegment Store(int segment, int generation = 1, long id = 1) =>
        new(Id, Segment(segment), new SegmentObject(generation, id, 200, 1, default), Facts);

    private static DropReplicas Drop(int segment, int generation = 1) => new([new(Id, Segment(segment), generation)]);

    private static bool IsObsolete(Scene scene, int segment, int generation, long id) =>
        TierPolicy.IsObsolete(new SegmentKey(default, default, Segment(segment), generation, id), scene.State.FindTopic(Id.Topic));
}
