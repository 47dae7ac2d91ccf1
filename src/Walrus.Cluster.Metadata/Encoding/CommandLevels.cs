namespace Walrus.Cluster.Metadata;

/// <summary>Determines the format level that a command's content requires.</summary>
public static class CommandLevels
{
    /// <summary>Returns the lowest format level that supports the command.</summary>
    public static FormatLevel LevelOf(MetadataCommand command) => command switch
    {
        CompleteSeal { Loss: not null } => FormatLevel.Six,
        CompleteSeal { Origin.Bits: not 0 } => FormatLevel.Five,
        ChangeAccess access when access.Changes.Any(
            static change => change is Security.SetUser { User.LoginBy: not Security.LoginBy.Password }) => FormatLevel.Five,
        ReassignPartitions => FormatLevel.Four,
        ChangeAccess access when access.Changes.Any(
            static change => change is Security.AddGrant { Grant.IsGroup: true } or Security.DropGrant { Grant.IsGroup: true }) =>
            FormatLevel.Four,
        ConfigureQueue queue when queue.Settings.FindAbove(FormatLevel.Three) is { } config => config.Level,
        SetRack or ConfigureQueue or RotateSecret or ConfirmSecret { Generation: > 0 } => FormatLevel.Three,
        CreateSecret or ConfirmSecret or SetListeners or ChangeSchemas => FormatLevel.Two,
        BeginCompaction or AbortCompaction or CompleteCompaction or StartTombstoneRetention or RequestCompaction => FormatLevel.Two,
        BindTier or StoreSegment or DropReplicas or AttachSegments or CreateTopic { FirstSegments.IsEmpty: false } => FormatLevel.Two,
        _ when SetsPartitioner(command) || InheritsRetention(command) => FormatLevel.Two,
        ChangeAccess access when access.Changes.Any(static change => change is Security.RevokeUser) => FormatLevel.Two,
        AdvanceStarts or AddPartitions or ChangeAccess or ContinueSegment => FormatLevel.One,
        CompleteSeal { Holes: > 0 } or CompleteSeal { Spare: not null } or CreateTopic { Starts.IsEmpty: false } => FormatLevel.One,
        _ when Keeps(command) || HasNewName(command) || HasFacts(command) => FormatLevel.One,
        _ => FormatLevel.First,
    };

    /// <summary>
    /// False if the command needs more than the cluster's <paramref name="level"/>, or activates a level that this build does not support.
    /// </summary>
    public static bool MayPropose(MetadataCommand command, FormatLevel level) =>
        Brings(command) <= FormatLevel.Newest && (LevelOf(command) <= FormatLevel.Baseline || LevelOf(command) <= level);

    /// <summary>Returns the format level that the command activates, or level 0.</summary>
    internal static FormatLevel Brings(MetadataCommand command) => command switch
    {
        BootstrapCluster found => found.Level,
        RaiseLevel raise => raise.Level,
        _ => FormatLevel.First,
    };

    /// <summary>
    /// True if the encoded command raises the cluster's format level. Such a command must be written as a Raft barrier entry, a type that
    /// older builds cannot skip. As an ordinary entry, builds that support only level 0 would ignore it as unknown.
    /// </summary>
    public static bool IsBarrier(ReadOnlySpan<byte> command) =>
        command.Length > 1
        && ((CommandKind)command[0] == CommandKind.RaiseLevel
            || ((CommandKind)command[0] == CommandKind.BootstrapCluster && command[1] > 1));

    /// <summary>
    /// True if the command sets a partitioner. That needs format level 2, because level 1 builds would store the setting but still hash
    /// keys with CRC-32C.
    /// </summary>
    private static bool SetsPartitioner(MetadataCommand command) => command
        is CreateTopic { Configuration.Extra.Partitioner: not null }
        or ConfigureTopic { Configuration.Extra.Partitioner: not null }
        or SetClusterConfiguration { Configuration.TopicDefaults.Partitioner: not Partitioner.Crc32C };

    private static bool Keeps(MetadataCommand command) =>
        (command is CreateTopic create && create.Configuration.Extra != ExtraTopicSettings.None)
        || (command is ConfigureTopic configure && configure.Configuration.Extra != ExtraTopicSettings.None);

    /// <summary>
    /// True if the command creates a topic whose name builds of format level 0 would reject, or would wrongly treat as internal.
    /// </summary>
    private static bool HasNewName(MetadataCommand command) =>
        command is CreateTopic { Name: var name } && (!name.IsPlain || (name.IsInternal && !name.IsReserved));

    /// <summary>True if the topic sets one retention limit (time or size), and inherits the other.</summary>
    private static bool InheritsRetention(MetadataCommand command) => command
        is CreateTopic { Configuration.InheritedRetention: not RetentionLimits.None }
        or ConfigureTopic { Configuration.InheritedRetention: not RetentionLimits.None };

    /// <summary>True if the command has one of the optional fields that level 1 added.</summary>
    private static bool HasFacts(MetadataCommand command) =>
        (command is CreateTopic create && create.Uuid != TopicUuid.None) || command is CompleteSeal { Facts.IsUnknown: false };
}
