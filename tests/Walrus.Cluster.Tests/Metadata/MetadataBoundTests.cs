using System.Buffers;
using System.Collections.Immutable;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Metadata;

/// <summary>The bounds of the whole state, tried with small ones, and what the state costs.</summary>
public sealed class MetadataBoundTests
{
    private static readonly MetadataBounds Small = new(Topics: 2, Nodes: 3, SegmentsForRollover: 3, Segments: 4);

    [Fact]
    public void Default_Bounds_AreTheLimits() => MetadataBounds.Default.ShouldBe(
        new MetadataBounds(MetadataRules.TopicsMax, NodeId.ClusterNodesMax, MetadataRules.SegmentsRolloverMax, MetadataRules.SegmentsMax));

    [Fact]
    public void RegisterNode_AtTheBound_IsTakenAndOneMoreIsNot()
    {
        ClusterMetadata two = Scene.Of(2).State;
        MetadataTransition third = MetadataRules.Apply(two, Register(3), Small);
        third.Result.IsSuccess.ShouldBeTrue();
        MetadataResult fourth = MetadataRules.Apply(third.State, Register(4), Small).Result;
        fourth.Rejection.ShouldBe(MetadataError.TooManyNodes);
        MetadataErrorTexts.Describe(fourth).ShouldContain($"{NodeId.ClusterNodesMax}");
        MetadataRules.Apply(third.State, Register(3, incarnation: 2), Small).Result.IsSuccess.ShouldBeTrue();
    }

    [Fact]
    public void CreateTopic_AtTheBounds_IsTakenAndOneMoreIsNot()
    {
        ClusterMetadata state = Scene.Of(1).State;
        MetadataRules.Apply(state, Create("a", On(1), On(1), On(1), On(1)), Small).Result.Rejection.ShouldBe(MetadataError.TooManySegments);
        state = MetadataRules.Apply(state, Create("a", On(1)), Small).State;
        state = MetadataRules.Apply(state, Create("b", On(1)), Small).State;
        MetadataResult third = MetadataRules.Apply(state, Create("c", On(1)), Small).Result;
        third.Rejection.ShouldBe(MetadataError.TooManyTopics);
        MetadataErrorTexts.Describe(third).ShouldContain($"{MetadataRules.TopicsMax}");
    }

    /// <summary>Clean rollovers end first, so that a partition whose leader died still gets its next segment.</summary>
    [Fact]
    public void CompleteSeal_PastTheRolloverBound_IsForFailoverOnly()
    {
        ClusterMetadata state = Scene.Of(2).State;
        state = MetadataRules.Apply(state, Create("a", On(1), On(1)), Small).State;
        state = MetadataRules.Apply(state, Complete(Partition(1), 1, 1, Life(1), 1, On(1)), Small).State;
        state.SegmentCount.ShouldBe(3);
        MetadataRules.Apply(state, Complete(Partition(1), 2, 2, Life(1), 2, On(1)), Small).Result.Rejection
            .ShouldBe(MetadataError.TooManySegments);
        state = MetadataRules.Apply(state, new BeginSeal(Partition(1), Segment(2), Epoch(2), Life(2)), Small).State;
        state = MetadataRules.Apply(state, Complete(Partition(1), 2, 3, Life(2), 2, On(1)), Small).State;
        state.SegmentCount.ShouldBe(4);
        state = MetadataRules.Apply(state, new BeginSeal(Partition(1), Segment(3), Epoch(4), Life(2)), Small).State;
        MetadataRules.Apply(state, Complete(Partition(1), 3, 5, Life(2), 2, On(1)), Small).Result.Rejection
            .ShouldBe(MetadataError.TooManySegments);
    }

    [Fact]
    public void CompleteSeal_AtTheHighestSegmentNumber_IsRefused()
    {
        ClusterMetadata state = Scene.Of(1).State;
        state = MetadataRules.Apply(state, Create("a", On(1))).State;
        SegmentMetadata last = state.FindPartition(Partition(1))!.Last with
        {
            Number = new SegmentNumber(SegmentNumber.ValueMax),
            LeaderEpoch = new LeaderEpoch(SegmentNumber.ValueMax),
        };
        state = state.With(Partition(1), new PartitionMetadata([last]));
        MetadataInvariants.Check(state).ShouldBeEmpty();
        MetadataRules.Apply(state, Complete(Partition(1), SegmentNumber.ValueMax, 1, Life(1), 1, On(1))).Result.Rejection
            .ShouldBe(MetadataError.TooManySegments);
        RoundTrip(state).ShouldNotBeNull();
    }

    [Theory]
    [InlineData(NodeMetadata.NodeNameCharsMax, true)]
    [InlineData(NodeMetadata.NodeNameCharsMax + 1, false)]
    [InlineData(0, false)]
    public void IsName_ByLength_HoldsAtTheBound(int length, bool valid) => NodeMetadata.IsName(new string('n', length)).ShouldBe(valid);

    [Theory]
    [InlineData(NodeAddress.HostCharsMax, 65_535, true)]
    [InlineData(NodeAddress.HostCharsMax + 1, 1, false)]
    [InlineData(0, 1, false)]
    [InlineData(1, 0, false)]
    [InlineData(1, 65_536, false)]
    public void Address_ByLengthAndPort_HoldsAtTheBound(int length, int port, bool valid) =>
        NodeAddress.TryCreate(new string('h', length), port, out _).ShouldBe(valid);

    [Fact]
    public void Address_OfIPv6_IsWrittenInBrackets()
    {
        new NodeAddress("::1", 80).ToString().ShouldBe("[::1]:80");
        NodeAddress.TryCreate("[::1]", 80, out _).ShouldBeFalse();
        Should.Throw<ArgumentException>(() => new NodeAddress("two words", 80));
    }

    /// <summary>docs/internals/formats/metadata.md states these figures.</summary>
    [Theory]
    [InlineData(0, 13_000, 30)]
    [InlineData(1, 21_000, 48)]
    public void Snapshot_OfManySegmentsAndTopics_StaysSmall(int level, int bytesOfThousandSegments, int bytesOfATopic)
    {
        ClusterMetadata small = WithChain(Scene.Of(3, level), 1_000);
        ClusterMetadata large = WithChain(Scene.Of(3, level), 101_000);
        int perThousand = (Snapshot(large).Length - Snapshot(small).Length) / 100;
        perThousand.ShouldBeInRange(bytesOfThousandSegments - 2_000, bytesOfThousandSegments + 2_000);

        Scene topics = Scene.Of(3, level);
        int before = topics.Snapshot().Length;
        for (int i = 0; i < 100; i++)
        {
            topics.Does(Create($"topic-{i:D4}", On(1, 2, 3)));
        }

        ((topics.Snapshot().Length - before) / 100).ShouldBeInRange(bytesOfATopic - 4, bytesOfATopic + 4);
        RoundTrip(large)!.FindPartition(Partition(1))!.Segments.Count.ShouldBe(101_000);
    }

    [Fact]
    [Trait("Run", "long")]
    public void Rebuild_OfAMillionRemoteSegments_FitsItsCommandsAndASnapshot()
    {
        const int Count = 1_000_000;
        const long Records = 1_000_000;
        Scene scene = Scene.Of(3, level: 2);
        scene.Does(Create("a", On(1, 2, 3)) with
        {
            Uuid = TopicUuid.Of(Scene.Seed), Starts = [new(Count * Records)], FirstSegments = [new(Count + 1)],
        });
        (ClusterMetadata state, PartitionId id) = (scene.State, scene.State.Topics.Values.Single().PartitionId(0));

        foreach (int[] numbers in Enumerable.Range(1, Count).Chunk(AttachSegments.CountMax).Reverse())
        {
            AttachSegments attach = new(id, [.. numbers.Select(SegmentOf)], Offset.Zero);
            CommandCodec.Decode(CommandCodec.Encode(attach), out MetadataCommand? decoded).ShouldBe(MetadataError.None);
            state = MetadataRules.Apply(state, decoded!).State;
        }

        PartitionTiers.Of(RoundTrip(state)!.FindPartition(id)!).Objects.ShouldBe(Count);
        (Snapshot(state).Length / Count).ShouldBeInRange(40, 48);

        static AttachedSegment SegmentOf(int number)
        {
            EntryTimestamp time = new(1_800_000_000_000 + (number * 60_000L));
            return new AttachedSegment(
                new(number), new((number - 1) * Records), new(number * Records), 0, new(900_000_000, new SegmentTimes(time, time)),
                new SegmentObject(1, Offset.NumberMax - number, 900_010_000, 430, time));
        }
    }

    private static ClusterMetadata WithChain(Scene scene, int segments)
    {
        scene.Does(Create("logs", On(1, 2, 3)));
        SegmentMetadata first = scene.Chain(1).Last;
        IEnumerable<SegmentMetadata> chain = Enumerable.Range(1, segments).Select(number => first with
        {
            Number = new SegmentNumber(number),
            LeaderEpoch = new LeaderEpoch(number),
            Serial = scene.State.Level > FormatLevel.First ? new SegmentSerial(number * 10) : SegmentSerial.None,
            Epoch = new SegmentEpoch(number),
            Base = new Offset((number - 1) * 1_000_000L),
            Status = number == segments ? SegmentStatus.Open : SegmentStatus.Sealed,
            SealedLength = number == segments ? 0 : 1_000_000,
            Facts = number == segments || scene.State.Level == FormatLevel.First
                ? SealedSegmentStats.Unknown
                : new SealedSegmentStats(
                    900_000_000 + number,
                    new SegmentTimes(
                        new EntryTimestamp(1_800_000_000_000 + (number * 60_000L)),
                        new EntryTimestamp(1_800_000_059_000 + (number * 60_000L)))),
        });
        return scene.State.With(Partition(1), new PartitionMetadata(chain.ToImmutableList())) with
        {
            SegmentCount = segments,
            NextSerial = scene.State.NextSerial.After(segments * 10),
        };
    }

    private static byte[] Snapshot(ClusterMetadata state)
    {
        ArrayBufferWriter<byte> into = new();
        SnapshotCodec.Write(state, into);
        return into.WrittenSpan.ToArray();
    }

    private static ClusterMetadata? RoundTrip(ClusterMetadata state) => SnapshotCodec.Read(Snapshot(state));
}
