using System.Buffers;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Cluster.Tests.Encoding;
using Walrus.Peers;
using Walrus.Security;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Metadata.Encoding;

/// <summary>Code and documented bytes stay together. A difference is a change of format and needs a new version.</summary>
public sealed class GoldenTests
{
    private static readonly TopicConfiguration Configuration = new()
    {
        ReplicationFactor = 3,
        Acks = AckPolicy.Leader,
        SegmentEntriesMax = 1000,
        SegmentBytesMax = 1 << 20,
        Retention = new RetentionBounds(TimeSpan.FromSeconds(60), 5),
    };

    private static MetadataCommand[] Commands =>
    [
        new BootstrapCluster(Home, ClusterConfiguration.Default),
        new SetClusterConfiguration(ConfigurationVersion.First, ClusterConfiguration.Default),
        Register(2, incarnation: 300),
        new ActivateNode(Life(2, 300)),
        new DrainNode(new NodeId(2), true),
        new RemoveNode(new NodeId(2), false),
        new ReserveProducers(1_000),
        Create("logs", On(1, 2), On(2)) with { Configuration = Configuration },
        new DeleteTopic(new TopicId(7)),
        new ConfigureTopic(new TopicId(7), new ConfigurationVersion(2), new TopicConfiguration()),
        new BeginSeal(Partition(7, 1), Segment(3), Epoch(4), Life(2, 300)),
        Complete(Partition(7, 1), 3, 5, Life(2, 300), 128, On(1, 2)),
        new SetReplicas(Partition(7, 1), Segment(3), Nodes(1, 2), Nodes(2, 3)),
        new TrimSegments(Partition(7, 1), Segment(2)),
        new MarkSequenced(Partition(7, 1), Segment(3), Epoch(4), Life(2, 300)),
    ];

    private static MetadataCommand[] CommandsOfLevel1 =>
    [
        new BootstrapCluster(Home, ClusterConfiguration.Default) { Level = new FormatLevel(1), Seed = Seed },
        new RaiseLevel(new FormatLevel(1), Seed),
        Create("logs", On(1, 2)) with { Uuid = TopicUuid.Of(Seed) },
        Complete(Partition(7, 1), 3, 5, Life(2, 300), 128, On(1, 2)) with { Holes = 3, Facts = Facts(300, 1_000, 1_005) },
        new AdvanceStarts([new PartitionStart(Partition(7), new Offset(300)), new PartitionStart(Partition(7, 1), new Offset(5))]),
        new AddPartitions(new TopicId(7), 2, [On(1, 2)]),
        new ConfigureTopic(
            new TopicId(7),
            new ConfigurationVersion(3),
            TopicConfiguration.Default with { Extra = ExtraTopicSettings.TryParse("a.b=c\n")! }),
        new ChangeAccess(2,
        [
            new SetUser(
                new User("shop") { SentBytesMax = 1_000_000 }
                    .With(ScramCredential.OfStretched(ScramMechanism.Sha256, "stretched"u8, "salt"u8, 8192))),
            new DropUser("old"),
            new AddGrant(Write),
            new DropGrant(Write with { IsDenied = true }),
            new SetMode(AccessMode.Required),
        ]),
        new ContinueSegment(Partition(7, 1), Segment(3), Epoch(5), Life(2, 300), Life(1, 2)),
        Create("logs", On(1, 2), On(1, 2)) with { Uuid = TopicUuid.Of(Seed), Starts = [new Offset(300), Offset.Zero] },
        Complete(Partition(7, 1), 3, 5, Life(2, 300), 128, On(1, 2)) with { Spare = new NodeId(3) },
    ];

    private static MetadataCommand[] CommandsOfLevel2 =>
    [
        new CreateSecret(ClusterSecret.From([.. Enumerable.Repeat((byte)'s', ClusterSecret.Length)])!),
        new ConfirmSecret(new NodeId(2)),
        new SetListeners(Life(2), new AdvertisedListeners([new AdvertisedListener("host", new NodeAddress("a", 9091))])),
        new BeginCompaction(Partition(1), Segment(4), Life(2), Nodes(1, 2)),
        new AbortCompaction(Partition(1), Segment(4)),
        new CompleteCompaction(
            Partition(1), new(Segment(4), new Offset(20), new(1_000), TimeSpan.FromMilliseconds(9), 2, 18), 100, new Offset(10), true),
        new StartTombstoneRetention(Partition(1), Segment(4), new EntryTimestamp(1_000)),
        new RequestCompaction(new TopicId(1), [new Offset(20), Offset.Zero]),
        new ChangeSchemas(5,
        [
            new AddSchemaVersion(new("a", 2), new(7, Guid.Empty, new(SchemaType.Json, "{}", [new("r", new("b", 1))])), IsDeleted: false),
            new DeleteSchemaVersions("a", 1, 2, IsPermanent: true),
            new SetSchemaSettings(Subject: null, new(CompatibilityLevel.Full, Mode: null, Normalizes: true)),
            new ReserveSchemaIds(9),
        ]),
        new BindTier(Seed),
        new StoreSegment(Partition(1), Segment(4), new SegmentObject(1, 7, 200, 1, new(1_000)), Facts(104, 1_000, 1_005)),
        new DropReplicas([new StoredSegment(Partition(1), Segment(4), Generation: 1)]),
        Create("a", On(1)) with { Uuid = TopicUuid.Of(Seed), Starts = [new(20)], FirstSegments = [Segment(5)] },
        new AttachSegments(
            Partition(1), [new(Segment(4), new(10), new(20), 2, Facts(104, 1_000, 1_005), new(1, 7, 200, 1, new(1_000)))], new Offset(12)),
    ];

    private static MetadataCommand[] CommandsOfLevel3 =>
    [
        new RotateSecret(5, ClusterSecret.From([.. Enumerable.Repeat((byte)'s', ClusterSecret.Length)])!),
        new ConfirmSecret(new NodeId(2), Generation: 5),
        new SetRack(Life(2), "eu"),
        new ConfigureQueue(4, "g", QueueSettings.None.With([new("walrus.share.backoff.ms", "9")]) with { ShareTopics = [new(7)] }),
    ];

    private static MetadataCommand[] CommandsOfLevel4 =>
        [new ReassignPartitions(new TopicId(7), [new(new PartitionNumber(0), [new(3), new(1)]), new(new PartitionNumber(2), [])])];

    private static MetadataCommand[] CommandsOfLevel6 =>
    [
        Complete(Partition(7, 1), 3, 5, Life(2), 128, On(1)) with
        {
            Spare = new NodeId(3),
            Loss = new PartitionLoss(new Offset(128), new Offset(300), new EntryTimestamp(1000)),
        },
    ];

    private static Grant Write =>
        new("shop", Grant.Any, ResourceKind.Topic, "orders", NamePattern.Prefix, Operation.Write, IsDenied: false);

    private static SealedSegmentStats Facts(long bytes, long first, long last) =>
        new(bytes, new SegmentTimes(new EntryTimestamp(first), new EntryTimestamp(last)));

    [Fact]
    public void Commands_OfEveryKind_AreTheDocumentedBytes()
    {
        Check(Commands, "metadata-commands.hex");
        Check(CommandsOfLevel1, "metadata-commands-1.hex");
        Check(CommandsOfLevel2, "metadata-commands-2.hex");
        Check(CommandsOfLevel3, "metadata-commands-3.hex");
        Check(CommandsOfLevel4, "metadata-commands-4.hex");
        Check(CommandsOfLevel6, "metadata-commands-6.hex");
        Commands.Concat(CommandsOfLevel1).Concat(CommandsOfLevel2).Concat(CommandsOfLevel3).Concat(CommandsOfLevel4)
            .DistinctBy(command => command.GetType()).Count().ShouldBe(Enum.GetValues<CommandKind>().Length);

        static void Check(MetadataCommand[] commands, string golden) =>
            commands.Select(CommandCodec.Encode).Select(Convert.ToHexString).ShouldBe(GoldenFile.Load(golden).Select(Convert.ToHexString));
    }

    [Fact]
    public void Snapshot_OfASmallCluster_IsTheDocumentedBytes()
    {
        Scene scene = Scene.Of(2, level: 0);
        scene.Does(Create("logs", On(1, 2), On(2)) with { Configuration = Configuration });
        scene.Does(Complete(Partition(1), 1, 1, Life(1), 300, On(2, 1)));
        scene.Does(new BeginSeal(Partition(1, 1), Segment(1), Epoch(1), Life(1)));
        Check(scene, "metadata-snapshot.hex");
    }

    [Fact]
    public void Snapshot_AtLevel1_IsTheDocumentedBytes()
    {
        Scene scene = Scene.Of(2, level: 1);
        scene.Does(Create("logs", On(1, 2), On(2)) with { Configuration = Configuration, Uuid = TopicUuid.Of(Seed) });
        scene.Does(Complete(Partition(1), 1, 1, Life(1), 300, On(2, 1)) with { Holes = 3, Facts = Facts(300, 1_000, 1_005) });
        scene.Does(Complete(Partition(1), 2, 2, Life(2), 301, On(1, 2)) with { Facts = Facts(20, 1_006, 1_006) });
        scene.Does(new AdvanceStarts([new PartitionStart(Partition(1), new Offset(5))]));
        scene.Does(new BeginSeal(Partition(1, 1), Segment(1), Epoch(1), Life(1)));
        Check(scene, "metadata-snapshot-1.hex");
    }

    [Fact]
    public void Snapshot_WithUsersAndGrants_IsReadAsItWas()
    {
        Scene scene = Scene.Of(1, level: 1);
        scene.Does(new ChangeAccess(
            0, [new SetUser(new User("boss") { IsAdministrator = true }), new AddGrant(Write), new SetMode(AccessMode.Required)]));
        SnapshotCodec.Read(scene.Snapshot())!.Access.ShouldBe(scene.State.Access);
    }

    private static void Check(Scene scene, string name)
    {
        byte[] golden = GoldenFile.Load(name).ShouldHaveSingleItem();
        Convert.ToHexString(scene.Snapshot()).ShouldBe(Convert.ToHexString(golden));
        ArrayBufferWriter<byte> again = new();
        SnapshotCodec.Write(SnapshotCodec.Read(golden)!, again);
        again.WrittenSpan.ToArray().ShouldBe(golden);
    }

    [Fact]
    public void Result_OfALostSeal_IsTheDocumentedBytes()
    {
        Scene scene = Scene.Of(2, level: 0);
        scene.Does(Create("logs", On(1, 2)));
        scene.Does(Complete(Partition(1), 1, 1, Life(1), 300, On(2, 1)));
        MetadataResult result = scene.Do(Complete(Partition(1), 1, 1, Life(1), 299, On(2, 1)));
        byte[] golden = GoldenFile.Load("metadata-result.hex").ShouldHaveSingleItem();
        Convert.ToHexString(ResultCodec.Encode(result)).ShouldBe(Convert.ToHexString(golden));
    }
}
