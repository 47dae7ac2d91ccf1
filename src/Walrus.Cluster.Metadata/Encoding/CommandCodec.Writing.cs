namespace Walrus.Cluster.Metadata;

/// <content>Encoding, in the same order as the decoding table.</content>
public static partial class CommandCodec
{
    private static MetadataWriter Encode(MetadataCommand command, MetadataWriter into) => command switch
    {
        BootstrapCluster found => WriteFound(found, into),
        RaiseLevel raise => into.Begin(CommandKind.RaiseLevel).Number(raise.Level.Value).Guid(raise.Seed),
        SetClusterConfiguration set =>
            into.Begin(CommandKind.SetClusterConfiguration).Number(set.Expected.Value).Write(set.Configuration.TopicDefaults),
        ChangeAccess change => into.Begin(CommandKind.ChangeAccess).Write(change),
        ChangeSchemas change => into.Begin(CommandKind.ChangeSchemas).Write(change),
        RegisterNode register => WriteRegister(register, into),
        ActivateNode activate => into.Begin(CommandKind.ActivateNode).Write(activate.Incarnation),
        SetListeners set => into.Begin(CommandKind.SetListeners).Write(set.Incarnation).Write(set.Listeners),
        SetRack set => into.Begin(CommandKind.SetRack).Write(set.Incarnation).WriteRack(set.Rack),
        CreateSecret create => into.Begin(CommandKind.CreateSecret).Write(create.Secret),
        ReassignPartitions reassign => into.Begin(CommandKind.ReassignPartitions).Write(reassign),
        ConfigureQueue queue => into.Begin(CommandKind.ConfigureQueue).Number(queue.Version).Name(queue.Group).Write(queue.Settings),
        RotateSecret rotate => into.Begin(CommandKind.RotateSecret).Number(rotate.Generation).Write(rotate.Secret),
        ConfirmSecret { Generation: > 0 } confirm =>
            into.Begin(CommandKind.ConfirmSecret, Second).Number(confirm.Node.Value).Number(confirm.Generation),
        ConfirmSecret confirm => into.Begin(CommandKind.ConfirmSecret).Number(confirm.Node.Value),
        DrainNode drain => into.Begin(CommandKind.DrainNode).Number(drain.Node.Value).Flag(drain.IsDraining),
        RemoveNode remove => into.Begin(CommandKind.RemoveNode).Number(remove.Node.Value).Flag(remove.IsForced),
        ReserveProducers reserve => into.Begin(CommandKind.ReserveProducers).Number(reserve.Count),
        CreateTopic create => WriteCreate(create, into),
        DeleteTopic delete => into.Begin(CommandKind.DeleteTopic).Number(delete.Topic.Value),
        ConfigureTopic configure => into.Begin(CommandKind.ConfigureTopic)
            .Number(configure.Topic.Value)
            .Number(configure.Expected.Value)
            .Write(configure.Configuration),
        AddPartitions add =>
            into.Begin(CommandKind.AddPartitions).Number(add.Topic.Value).Number(add.Present).List(add.Partitions, FieldCodec.Write),
        BeginSeal begin => into.Begin(CommandKind.BeginSeal, begin).Number(begin.Expected.Value).Write(begin.Coordinator),
        CompleteSeal complete => WriteComplete(complete, into),
        SetReplicas set => into.Begin(CommandKind.SetReplicas, set).Write(set.Expected).Write(set.Replicas),
        TrimSegments trim => into.Begin(CommandKind.TrimSegments).Write(trim.Partition).Number(trim.Through.Value),
        AdvanceStarts advance => into.Begin(CommandKind.AdvanceStarts)
            .List(advance.Starts, static (into, start) => into.Write(start.Partition).Number(start.Start.Value)),
        MarkSequenced mark => into.Begin(CommandKind.MarkSequenced, mark).Number(mark.Epoch.Value).Write(mark.Leader),
        ContinueSegment next =>
            into.Begin(CommandKind.ContinueSegment, next).Number(next.Epoch.Value).Write(next.Coordinator).Write(next.Leader),
        BeginCompaction begin => into.Begin(CommandKind.BeginCompaction, begin).Write(begin.Worker).Write(begin.Replicas),
        AbortCompaction abort => into.Begin(CommandKind.AbortCompaction, abort),
        CompleteCompaction complete => into.Begin(CommandKind.CompleteCompaction)
            .Write(complete.Partition)
            .Write(complete.Result)
            .Number(complete.Bytes)
            .Number(complete.TombstonesEnd.Value)
            .Flag(complete.KeepsTombstoneTime),
        StartTombstoneRetention start => into.Begin(CommandKind.StartTombstoneRetention, start).Number(start.Now.UnixMilliseconds),
        RequestCompaction request => into.Begin(CommandKind.RequestCompaction)
            .Number(request.Topic.Value)
            .List(request.Ends, static (into, end) => into.Number(end.Value)),
        BindTier bind => into.Begin(CommandKind.BindTier).Guid(bind.Tier),
        StoreSegment store => into.Begin(CommandKind.StoreSegment, store).Write(store.Object).Write(store.Facts),
        DropReplicas drop => into.Begin(CommandKind.DropReplicas).Write(drop),
        AttachSegments attach => into.Begin(CommandKind.AttachSegments).Write(attach),
    };

    private static MetadataWriter WriteFound(BootstrapCluster found, MetadataWriter into)
    {
        byte version = found.Level > FormatLevel.First ? Second : First;
        into.Begin(CommandKind.BootstrapCluster, version)
            .Guid(found.Cluster.Value)
            .Write(found.Configuration.TopicDefaults);
        return version == First ? into : into.Number(found.Level.Value).Guid(found.Seed);
    }

    private static MetadataWriter WriteRegister(RegisterNode register, MetadataWriter into) => into.Begin(CommandKind.RegisterNode)
        .Guid(register.Cluster.Value)
        .Number(register.Node.Value)
        .Guid(register.Store.Value)
        .Flag(register.ReplacesStore)
        .Number(register.Incarnation.Value)
        .Text(register.Name)
        .Write(register.ClientAddress)
        .Write(register.PeerAddress);

    private static MetadataWriter WriteCreate(CreateTopic create, MetadataWriter into)
    {
        byte version =
            !create.FirstSegments.IsEmpty ? Fourth : !create.Starts.IsEmpty ? Third : create.Uuid != TopicUuid.None ? Second : First;
        into.Begin(CommandKind.CreateTopic, version);
        if (version > First)
        {
            into.Guid(create.Uuid.Value);
        }

        return into.Name(create.Name.Value)
            .Flag(create.AcceptsAnyCount)
            .Write(create.Configuration)
            .List(create.Partitions, FieldCodec.Write)
            .Items(create.Starts, static (into, start) => into.Number(start.Value))
            .Items(create.FirstSegments, static (into, number) => into.Number(number.Value));
    }

    private static MetadataWriter WriteComplete(CompleteSeal complete, MetadataWriter into)
    {
        byte version = complete switch
        {
            { Loss: not null } => Fifth,
            { Spare: not null } => Third,
            { Origin.Bits: not 0 } => Fourth,
            { Holes: 0, Facts.IsUnknown: true } => First,
            _ => Second,
        };
        into.Begin(CommandKind.CompleteSeal, complete, version)
            .Number(complete.Epoch.Value)
            .Write(complete.Proposer)
            .Number(complete.End.Value)
            .Write(complete.Next);
        if (version > First)
        {
            into.Number(complete.Holes).Write(complete.Facts);
        }

        if (version == Fourth)
        {
            into.Byte(complete.Origin.Bits);
        }

        if (complete.Loss is { } loss)
        {
            into.Write(loss).Flag(complete.Spare is not null);
        }

        return complete.Spare is { } spare ? into.Number(spare.Value) : into;
    }

    private static MetadataWriter Begin(this MetadataWriter into, CommandKind kind, byte version = First) =>
        into.Byte((byte)kind).Byte(version);

    private static MetadataWriter Begin(this MetadataWriter into, CommandKind kind, SegmentCommand command, byte version = First) =>
        into.Begin(kind, version).Write(command.Partition).Number(command.Segment.Value);
}
