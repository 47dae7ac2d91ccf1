using Walrus.Cluster.Metadata;
using Walrus.Peers;
using Walrus.Security;
using static Walrus.Cluster.Tests.Scene;

namespace Walrus.Cluster.Tests.Metadata;

/// <summary>Draws commands that fit a state, nearly fit it, or do not fit at all.</summary>
internal sealed class CommandDraw(System.Random random)
{
    private static readonly string[] Names = ["a", "b", "c", "__walrus_cursors"];
    private static readonly long[] Odd = [0, 1, 2, 127, 128, 1L << 40, Offset.NumberMax - 1, Offset.NumberMax];

    /// <summary>One command for <paramref name="state"/>.</summary>
    public MetadataCommand Next(ClusterMetadata state) => random.Next(35) switch
    {
        0 => new BootstrapCluster(Chance(90) ? Home : new ClusterId(new Guid(7, 7, 7, new byte[8])), Configuration()),
        1 => new SetClusterConfiguration(Version(state.ConfigurationVersion), Configuration()),
        2 or 3 => Register(state),
        4 => new ActivateNode(AnyLife(state)),
        5 => new DrainNode(AnyNode(), Chance(50)),
        6 => Chance(25) ? new RemoveNode(AnyNode(), Chance(40)) : new ActivateNode(AnyLife(state)),
        7 or 8 => CreateTopic(state),
        9 => Chance(30) ? new DeleteTopic(AnyTopic(state)) : new ActivateNode(AnyLife(state)),
        10 => new ConfigureTopic(AnyTopic(state), Version(AnyTopicMetadata(state)?.ConfigurationVersion ?? default), TopicConfiguration()),
        11 or 12 => Begin(state),
        13 or 14 or 15 or 16 => Complete(state),
        17 or 18 => SetReplicas(state),
        19 => new ReserveProducers(random.Next(0, ProducerTransitions.IdBlock + 2)),
        20 => Mark(state),
        22 or 23 => Advance(state),
        24 => AddPartitions(state),
        25 => ChangeAccess(state),
        26 when Chance(70) => ChangeSchemas(state.Schemas),
        27 => random.Next(3) switch
        {
            0 when state.Secret is not null => new RotateSecret(
                state.SecretGeneration + 1, ClusterSecret.From(random.GetItems<byte>([0, 7, 255], ClusterSecret.Length))!),
            0 => new CreateSecret(ClusterSecret.From(random.GetItems<byte>([0, 7, 255], ClusterSecret.Length))!),
            1 => new ConfirmSecret(AnyNode(), state.SecretGeneration),
            _ when Chance(50) => new SetRack(AnyLife(state), Chance(20) ? null : $"zone-{random.Next(3)}"),
            _ => new SetListeners(
                AnyLife(state), new([.. Names.Take(random.Next(3)).Select(name => new AdvertisedListener(name, new(name, 1)))])),
        },
        >= 32 => Tiering(state),
        >= 28 => Compaction(state),
        21 => new RaiseLevel(new FormatLevel(random.Next(1, FormatLevel.Newest.Value + 1)), new Guid(random.Next(), 0, 0, new byte[8])),
        _ => new TrimSegments(AnyPartition(state), AnySegment(state, AnyPartition(state))),
    };

    /// <summary>One command whose numbers are as odd as an encoding allows.</summary>
    public MetadataCommand Wild() => Next(ClusterMetadata.Empty) switch
    {
        DeleteTopic => new DeleteTopic(new TopicId(OddNumber())),
        BeginSeal begin => begin with
        {
            Expected = new SegmentEpoch(OddNumber()),
            Coordinator = new NodeIncarnation(new NodeId(OddNumber()), new Incarnation(OddNumber())),
        },
        CompleteSeal complete => complete with { End = new Offset(OddNumber()), Epoch = new SegmentEpoch(OddNumber()) },
        RegisterNode register => register with { Incarnation = new Incarnation(OddNumber()), ReplacesStore = Chance(50) },
        MetadataCommand other => other,
    };

    private ChangeSchemas ChangeSchemas(SchemaTable table)
    {
        SubjectVersion at = AnyVersion();
        int id = random.Next(1, 5);
        SchemaContent content = new(SchemaType.Json, $"{id}", Chance(30) ? [new SchemaReference("r", AnyVersion())] : []);
        SchemaChange change = random.Next(6) switch
        {
            0 => new DeleteSchemaVersions(at.Subject, at.Version, 3, Chance(50)),
            1 => new SetSchemaSettings(Chance(50) ? at.Subject : null, Chance(50) ? default : new(CompatibilityLevel.Full, null, true)),
            2 => new ReserveSchemaIds(id),
            _ => new AddSchemaVersion(at, new StoredSchema(id, content.Hash, content), Chance(20)),
        };
        return new ChangeSchemas(table.Revision + (Chance(10) ? 1 : 0), [change]);

        SubjectVersion AnyVersion() => new(Chance(50) ? "a" : "b", random.Next(1, 3));
    }

    private ChangeAccess ChangeAccess(ClusterMetadata state)
    {
        User user = new(Names[random.Next(3)]) { IsAdministrator = Chance(40), SentBytesMax = Chance(20) ? random.Next(1, 1000) : null };
        user = Chance(30)
            ? user.With(
                ScramCredential.OfStretched((ScramMechanism)random.Next(1, 3), [(byte)random.Next(256)], "salt"u8, random.Next(4000, 5000)))
            : user;
        Grant grant = new(
            user.Name,
            Chance(80) ? Grant.Any : "10.0.0.1",
            (ResourceKind)random.Next(2, 6),
            Names[random.Next(Names.Length)],
            (NamePattern)random.Next(3, 5),
            (Operation)random.Next(1, 13),
            Chance(10));
        AccessChange change = random.Next(6) switch
        {
            0 => state.Level >= FormatLevel.Two ? new RevokeUser(user.Name) : new DropUser(user.Name),
            1 => new AddGrant(grant),
            2 => new DropGrant(state.Access.Grants.Count > 0 ? state.Access.Grants[random.Next(state.Access.Grants.Count)] : grant),
            3 => new SetMode(Chance(50) ? AccessMode.Open : AccessMode.Required),
            _ => new SetUser(user),
        };
        return new ChangeAccess(Chance(85) ? state.Access.Version : random.Next(4), [change]);
    }

    private AdvanceStarts Advance(ClusterMetadata state) => new(
    [
        .. Enumerable.Range(0, random.Next(1, 4)).Select(_ => AnyPartition(state)).Distinct().Order().Select(id => new PartitionStart(
            id, new Offset(Math.Clamp((state.FindPartition(id)?.Last.Base.Value ?? 0) + random.Next(-8, 6), 0, Offset.NumberMax)))),
    ]);

    private MetadataCommand Compaction(ClusterMetadata state)
    {
        PartitionId id = state.Partitions().Where(static item => item.Partition.Segments.Exists(static segment => segment.IsSlot))
            .Select(static item => item.Id).FirstOrDefault(AnyPartition(state));
        PartitionMetadata? partition = state.FindPartition(id);
        SegmentNumber used = Chance(80) ? partition?.Compaction.LastSlot ?? default : AnySegment(state, id);
        Offset end = new(Math.Max(0, (partition?.Find(used)?.Base.Value ?? 0) - random.Next(-1, 3)));
        SegmentAssignment worker =
            partition is not null && Chance(80) ? new(partition.Last.Leader, partition.Last.Replicas) : Assignment(state);
        return random.Next(9) switch
        {
            0 => new AbortCompaction(id, used),
            1 => new StartTombstoneRetention(id, used, new EntryTimestamp(random.Next(1_000))),
            2 => new RequestCompaction(id.Topic, [end]),
            < 6 => new BeginCompaction(id, new SegmentNumber(Math.Max(0, AnySegment(state, id).Value - 1)), worker.Leader, worker.Replicas),
            _ => new CompleteCompaction(
                id, new CompactionResult(used, end, default, default, random.Next(3), 1), 100, Chance(50) ? end : default, Chance(50)),
        };
    }

    private MetadataCommand Tiering(ClusterMetadata state)
    {
        PartitionId id = AnyPartition(state);
        SegmentNumber number = new(Math.Max(0, AnySegment(state, id).Value - random.Next(3)));
        SegmentObject stored = new(random.Next(1, 3), random.Next(3), 1_000, 1, default);
        SealedSegmentStats facts = new(900, new SegmentTimes(default, default));
        SegmentMetadata? first = state.FindPartition(id)?.First;
        (SegmentNumber before, Offset end) = (new(Math.Max(0, (first?.Number.Value ?? 0) - random.Next(3))), first?.Base ?? default);
        return random.Next(10) switch
        {
            0 => new BindTier(new Guid(random.Next(3), 0, 0, new byte[8])),
            1 => CreateTopic(state) with
            {
                Uuid = TopicUuid.Of(new Guid(random.Next(), 0, 0, new byte[8])),
                Partitions = [Assignment(state)],
                Starts = [new(20)],
                FirstSegments = [new(random.Next(9))],
            },
            2 or 3 => new AttachSegments(id, [new(before, new(Math.Max(0, end.Value - 5)), end, random.Next(2), facts, stored)], new(12)),
            < 7 => new StoreSegment(id, number, stored, facts),
            _ => new DropReplicas([new(id, number, 1), new(id, new(number.Value + 1), 1)]),
        };
    }

    private SealedSegmentStats Facts()
    {
        long first = random.Next(1_000_000);
        return new SealedSegmentStats(
            Chance(70) ? random.Next(100_000) : null,
            Chance(70) ? new SegmentTimes(new EntryTimestamp(first), new EntryTimestamp(first + random.Next(5_000))) : null);
    }

    private MarkSequenced Mark(ClusterMetadata state)
    {
        PartitionId partition = AnyPartition(state);
        SegmentMetadata? last = state.FindPartition(partition)?.Last;
        return last is not null && Chance(80)
            ? new MarkSequenced(partition, last.Number, last.Epoch, last.Leader)
            : new MarkSequenced(partition, AnySegment(state, partition), SegmentEpoch.First, AnyLife(state));
    }

    private bool Chance(int percent) => random.Next(100) < percent;

    private long OddNumber() => Odd[random.Next(Odd.Length)];

    private NodeId AnyNode() => new(random.Next(1, 7));

    private NodeIncarnation AnyLife(ClusterMetadata state)
    {
        NodeId node = AnyNode();
        Incarnation known = state.FindNode(node)?.Incarnation ?? new Incarnation(1);
        return new NodeIncarnation(node, Chance(90) ? known : new Incarnation(random.Next(1, 5)));
    }

    private ConfigurationVersion Version(ConfigurationVersion present) => Chance(80) ? present : new ConfigurationVersion(random.Next(4));

    private RegisterNode Register(ClusterMetadata state)
    {
        int node = random.Next(Chance(90) ? 1 : 0, 7);
        long known = state.FindNode(new NodeId(node))?.Incarnation.Value ?? 0;
        RegisterNode register = Scene.Register(node, store: Chance(90) ? node : random.Next(1, 9));
        return register with
        {
            Incarnation = new Incarnation(Math.Clamp(known + random.Next(-1, 2), 1, Offset.NumberMax)),
            ReplacesStore = Chance(10),
        };
    }

    private CreateTopic CreateTopic(ClusterMetadata state)
    {
        CreateTopic create = Create(
            Names[random.Next(Names.Length)], [.. Enumerable.Range(0, random.Next(1, 4)).Select(_ => Assignment(state))]) with
        {
            Uuid = Chance(50) ? TopicUuid.Of(new Guid(random.Next(), 1, 2, new byte[8])) : TopicUuid.None,
            AcceptsAnyCount = Chance(30),
            Configuration = TopicConfiguration(),
        };
        return create.Uuid != TopicUuid.None && Chance(30)
            ? create with { Starts = [.. create.Partitions.Select(_ => new Offset(random.Next(1_000)))] }
            : create;
    }

    private BeginSeal Begin(ClusterMetadata state)
    {
        PartitionId partition = AnyPartition(state);
        SegmentNumber segment = AnySegment(state, partition);
        return new BeginSeal(partition, segment, AnyEpoch(state, partition, segment), AnyLife(state));
    }

    private CompleteSeal Complete(ClusterMetadata state)
    {
        PartitionId partition = AnyPartition(state);
        SegmentNumber number = AnySegment(state, partition);
        SegmentMetadata? segment = state.FindPartition(partition)?.Find(number);
        NodeIncarnation proposer = segment is null || Chance(10) ? AnyLife(state)
            : segment.Coordinator.IsNone ? segment.Leader
            : segment.Coordinator;
        long end = Math.Clamp((segment?.Base.Value ?? 0) + random.Next(Chance(10) ? -5 : 0, 10), 0, Offset.NumberMax);
        return Scene.Complete(partition, number.Value, (int)AnyEpoch(state, partition, number).Value, proposer, end, Assignment(state)) with
        {
            Holes = Chance(10) ? random.Next(4) : 0,
            Facts = Chance(50) ? Facts() : SealedSegmentStats.Unknown,
            Spare = Chance(10) ? new NodeId(random.Next(1, 6)) : null,
            Loss = Chance(10) ? new PartitionLoss(new Offset(end), new Offset(end), new EntryTimestamp(random.Next())) : null,
        };
    }

    private SetReplicas SetReplicas(ClusterMetadata state)
    {
        PartitionId partition = AnyPartition(state);
        int back = random.Next(3);
        SegmentNumber number = new(Math.Max(0, AnySegment(state, partition).Value - back));
        ReplicaSet present = state.FindPartition(partition)?.Find(number)?.Replicas ?? Nodes(1);
        return new SetReplicas(partition, number, Chance(80) ? present : Replicas(), Replicas());
    }

    private TopicId AnyTopic(ClusterMetadata state) =>
        new(random.Next(Chance(5) ? 0 : 1, Math.Max(2, (int)Math.Min(state.NextTopic.Value + 1, 50))));

    private TopicMetadata? AnyTopicMetadata(ClusterMetadata state) => state.FindTopic(AnyTopic(state));

    private PartitionId AnyPartition(ClusterMetadata state)
    {
        if (state.Topics.IsEmpty || Chance(5))
        {
            return new PartitionId(AnyTopic(state), new PartitionNumber(random.Next(3)));
        }

        TopicMetadata topic = state.Topics.Values.ElementAt(random.Next(state.Topics.Count));
        return topic.PartitionId(random.Next(topic.Partitions.Length));
    }

    private SegmentNumber AnySegment(ClusterMetadata state, PartitionId partition)
    {
        int last = state.FindPartition(partition)?.Last.Number.Value ?? 1;
        return new SegmentNumber(Chance(75) ? last : Math.Max(0, last - random.Next(-1, 4)));
    }

    private SegmentEpoch AnyEpoch(ClusterMetadata state, PartitionId partition, SegmentNumber segment)
    {
        long present = state.FindPartition(partition)?.Find(segment)?.Epoch.Value ?? 1;
        return new SegmentEpoch(Chance(85) ? present : Math.Max(0, present - random.Next(-1, 3)));
    }

    private SegmentAssignment Assignment(ClusterMetadata state)
    {
        ReplicaSet replicas = Replicas();
        NodeId leader = Chance(95) ? replicas.Nodes[random.Next(replicas.Count)] : AnyNode();
        return new SegmentAssignment(new NodeIncarnation(leader, state.FindNode(leader)?.Incarnation ?? new Incarnation(1)), replicas);
    }

    private ReplicaSet Replicas() => ReplicaSet.TryCreate(Enumerable.Range(0, random.Next(1, 4)).Select(_ => AnyNode()).Distinct())!;

    private ClusterConfiguration Configuration() =>
        new(new TopicConfiguration { ReplicationFactor = random.Next(Chance(95) ? 1 : 0, 4) }.OverDefaults(TopicSettings.Default));

    private TopicConfiguration TopicConfiguration() => new()
    {
        ReplicationFactor = Chance(50) ? random.Next(1, 4) : null,
        Acks = Chance(50) ? (AckPolicy)random.Next(3) : null,
        SegmentEntriesMax = Chance(50) ? random.Next(Chance(95) ? 1 : 0, 1000) : null,
        SegmentBytesMax = Chance(50) ? random.Next(1, 1000) : null,
        Retention = Chance(50)
            ? new RetentionBounds(
                Chance(50) ? TimeSpan.FromMilliseconds(random.Next(1, 100_000)) : null, Chance(50) ? random.Next(1, 100) : null)
            : null,
        Extra = Chance(20)
            ? ExtraTopicSettings.TryCreate([KeyValuePair.Create(ExtraTopicSettings.CleanupPolicy, "compact")])!
            : ExtraTopicSettings.None.With(ExtraTopicSettings.DeletionProtection, Chance(20) ? "true" : null)!,
    };

    private AddPartitions AddPartitions(ClusterMetadata state)
    {
        TopicMetadata? topic = AnyTopicMetadata(state);
        return new AddPartitions(
            topic?.Id ?? AnyTopic(state),
            (topic?.Partitions.Length ?? 1) + (Chance(10) ? 1 : 0),
            [.. Enumerable.Range(0, random.Next(0, 3)).Select(_ => Assignment(state))]);
    }
}
