using System.Collections.Immutable;

namespace Walrus.Cluster.Metadata;

/// <content>Decoding. Results are meaningless if the reader has failed, which the caller checks.</content>
public static partial class CommandCodec
{
    private static MetadataCommand? Decode(CommandKind kind, byte version, ref MetadataReader from) => kind switch
    {
        CommandKind.BootstrapCluster => ReadFound(version, ref from),
        CommandKind.RaiseLevel => new RaiseLevel(from.ReadLevel(), from.Guid()),
        CommandKind.SetClusterConfiguration =>
            new SetClusterConfiguration(new ConfigurationVersion(from.Number()), new ClusterConfiguration(from.ReadSettings())),
        CommandKind.ChangeAccess => from.ReadChangeAccess(),
        CommandKind.ChangeSchemas => from.ReadChangeSchemas(),
        CommandKind.RegisterNode => ReadRegister(ref from),
        CommandKind.ActivateNode => new ActivateNode(from.ReadNodeIncarnation()),
        CommandKind.SetListeners => new SetListeners(from.ReadNodeIncarnation(), from.ReadListeners()),
        CommandKind.SetRack => new SetRack(from.ReadNodeIncarnation(), from.ReadRack()),
        CommandKind.CreateSecret => from.ReadSecret() is { } secret ? new CreateSecret(secret) : null,
        CommandKind.ConfirmSecret => ReadConfirmSecret(version, ref from),
        CommandKind.ReassignPartitions => from.ReadReassignPartitions(),
        CommandKind.ConfigureQueue => new ConfigureQueue(from.Number(), from.Name(), from.ReadQueueSettings()),
        CommandKind.RotateSecret =>
            (from.Number(), from.ReadSecret()) is (var generation, { } secret) ? new RotateSecret(generation, secret) : null,
        CommandKind.DrainNode => new DrainNode(new NodeId(from.Number()), from.Flag()),
        CommandKind.RemoveNode => new RemoveNode(new NodeId(from.Number()), from.Flag()),
        CommandKind.ReserveProducers => new ReserveProducers(from.Number(ProducerTransitions.IdBlock)),
        CommandKind.CreateTopic => ReadCreate(version, ref from),
        CommandKind.DeleteTopic => new DeleteTopic(new TopicId(from.Number())),
        CommandKind.ConfigureTopic =>
            new ConfigureTopic(new TopicId(from.Number()), new ConfigurationVersion(from.Number()), from.ReadConfiguration()),
        CommandKind.AddPartitions =>
            new AddPartitions(new TopicId(from.Number()), from.Number(PartitionNumber.PartitionsMax), ReadAssignments(ref from)),
        CommandKind.BeginSeal =>
            new BeginSeal(from.ReadPartitionId(), from.ReadSegmentNumber(), new SegmentEpoch(from.Number()), from.ReadNodeIncarnation()),
        CommandKind.CompleteSeal => ReadComplete(version, ref from),
        CommandKind.SetReplicas =>
            new SetReplicas(from.ReadPartitionId(), from.ReadSegmentNumber(), from.ReadReplicas(), from.ReadReplicas()),
        CommandKind.TrimSegments => new TrimSegments(from.ReadPartitionId(), from.ReadSegmentNumber()),
        CommandKind.AdvanceStarts => ReadAdvance(ref from),
        CommandKind.MarkSequenced => new MarkSequenced(
            from.ReadPartitionId(), from.ReadSegmentNumber(), new SegmentEpoch(from.Number()), from.ReadNodeIncarnation()),
        CommandKind.ContinueSegment => new ContinueSegment(
            from.ReadPartitionId(),
            from.ReadSegmentNumber(),
            new SegmentEpoch(from.Number()),
            from.ReadNodeIncarnation(),
            from.ReadNodeIncarnation()),
        CommandKind.BeginCompaction =>
            new BeginCompaction(from.ReadPartitionId(), from.ReadSegmentNumber(), from.ReadNodeIncarnation(), from.ReadReplicas()),
        CommandKind.AbortCompaction => new AbortCompaction(from.ReadPartitionId(), from.ReadSegmentNumber()),
        CommandKind.CompleteCompaction => new CompleteCompaction(
            from.ReadPartitionId(), from.ReadCompactionResult(), from.Number(), new Offset(from.Number()), from.Flag()),
        CommandKind.StartTombstoneRetention =>
            new StartTombstoneRetention(from.ReadPartitionId(), from.ReadSegmentNumber(), new EntryTimestamp(from.Number())),
        CommandKind.RequestCompaction => new RequestCompaction(
            new TopicId(from.Number()), from.List(PartitionNumber.PartitionsMax, static (ref from) => new Offset(from.Number()))),
        CommandKind.BindTier => new BindTier(from.Guid()),
        CommandKind.StoreSegment => new StoreSegment(from.ReadPartitionId(), from.ReadSegmentNumber(), from.ReadObject(), from.ReadFacts()),
        CommandKind.DropReplicas => from.ReadDropReplicas(),
        CommandKind.AttachSegments => from.ReadAttachSegments(),
        _ => null,
    };

    private static ConfirmSecret ReadConfirmSecret(byte version, ref MetadataReader from)
    {
        ConfirmSecret confirm = new(new NodeId(from.Number()), version == First ? 0 : from.Number());
        return from.Checked(confirm, version == First || confirm.Generation > 0);
    }

    private static BootstrapCluster ReadFound(byte version, ref MetadataReader from)
    {
        BootstrapCluster found = new(new ClusterId(from.Guid()), new ClusterConfiguration(from.ReadSettings()));
        return version == First ? found : found with { Level = from.ReadLevel(), Seed = from.Guid() };
    }

    private static RegisterNode ReadRegister(ref MetadataReader from) => new()
    {
        Cluster = new ClusterId(from.Guid()),
        Node = new NodeId(from.Number()),
        Store = new StoreId(from.Guid()),
        ReplacesStore = from.Flag(),
        Incarnation = new Incarnation(from.Number()),
        Name = from.ReadNodeName(),
        ClientAddress = from.ReadAddress(),
        PeerAddress = from.ReadAddress(),
    };

    private static CreateTopic ReadCreate(byte version, ref MetadataReader from)
    {
        CreateTopic create = new()
        {
            Uuid = version == First ? TopicUuid.None : from.ReadTopicUuid(),
            Name = from.ReadTopicName(),
            AcceptsAnyCount = from.Flag(),
            Configuration = from.ReadConfiguration(),
            Partitions = ReadAssignments(ref from),
        };

        // From version 3, the command has a start offset per partition. Without partitions, it must be encoded as an older version.
        from.Require(version < Third || !create.Partitions.IsEmpty);
        int count = create.Partitions.Length;
        return create with
        {
            Starts = from.Items(version < Third ? 0 : count, static (ref from) => new Offset(from.Number())),
            FirstSegments = from.Items(version < Fourth ? 0 : count, FieldCodec.ReadSegmentNumber),
        };
    }

    private static ImmutableArray<SegmentAssignment> ReadAssignments(ref MetadataReader from) =>
        from.List(PartitionNumber.PartitionsMax, FieldCodec.ReadAssignment);

    private static CompleteSeal ReadComplete(byte version, ref MetadataReader from)
    {
        CompleteSeal complete = new(
            from.ReadPartitionId(),
            from.ReadSegmentNumber(),
            new SegmentEpoch(from.Number()),
            from.ReadNodeIncarnation(),
            new Offset(from.Number()),
            from.ReadAssignment());
        if (version == First)
        {
            return complete;
        }

        complete = complete with { Holes = from.Number(), Facts = from.ReadFacts() };
        if (version == Fourth)
        {
            SegmentOrigin origin = SegmentOrigin.FromBits(from.Byte()).GetValueOrDefault();
            return from.Checked(complete with { Origin = origin }, origin != default);
        }

        if (version == Fifth)
        {
            return complete with { Loss = from.ReadLoss(), Spare = from.Flag() ? new NodeId(from.Number()) : null };
        }

        return version == Third
            ? complete with { Spare = new NodeId(from.Number()) }
            // Reject version 2 if both added fields are unset, because such a command must be encoded as version 1.
            : from.Checked(complete, complete is not { Holes: 0, Facts.IsUnknown: true });
    }

    private static AdvanceStarts ReadAdvance(ref MetadataReader from)
    {
        ImmutableArray<PartitionStart> starts =
            from.List(
                StartTransition.StartsAtOnceMax,
                static (ref from) => new PartitionStart(from.ReadPartitionId(), new Offset(from.Number())));
        return from.Checked(new AdvanceStarts(starts), starts.AscendBy(static start => start.Partition));
    }
}
