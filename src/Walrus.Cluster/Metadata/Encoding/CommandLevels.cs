namespace Walrus.Cluster;

/// <summary>
/// Says which commands a level allows: the one place that does. A command is written in the oldest version that holds all of it, so what it holds decides.
/// </summary>
public static class CommandLevels
{
    /// <summary>The level from which all nodes read <paramref name="command"/>.</summary>
    public static FormatLevel LevelOf(MetadataCommand command) => command switch
    {
        CreateSecret or ConfirmSecret or SetListeners => FormatLevel.Two,
        _ when WithoutInheritance(command) is not null => FormatLevel.Two,
        ChangeAccess access when access.Changes.Any(static change => change is Security.RevokeUser) => FormatLevel.Two,
        AdvanceStarts or AddPartitions or ChangeAccess or ContinueSegment => FormatLevel.One,
        CompleteSeal { Holes: > 0 } or CompleteSeal { Spare: not null } or CreateTopic { Starts.IsEmpty: false } => FormatLevel.One,
        _ when Keeps(command) || HasNewName(command) || WithoutFacts(command) is not null => FormatLevel.One,
        _ => FormatLevel.First,
    };

    /// <summary>
    /// <paramref name="command"/> as a cluster at <paramref name="level"/> may have it: without facts that the level does not keep. Null when nothing is left
    /// of it, or when it brings a level that this build does not know.
    /// </summary>
    public static MetadataCommand? Fit(MetadataCommand command, FormatLevel level) =>
        Brings(command) > FormatLevel.Newest ? null
        : LevelOf(command) <= level ? command
        : WithoutInheritance(command) is { } older ? Fit(older, level)
        : WithoutFacts(command);

    /// <summary>The level that <paramref name="command"/> puts in force; the first for one that does not.</summary>
    internal static FormatLevel Brings(MetadataCommand command) => command switch
    {
        FoundCluster found => found.Level,
        RaiseLevel raise => raise.Level,
        _ => FormatLevel.First,
    };

    /// <summary>Whether an encoded command puts a level in force: builds of the first level would pass over it, so their logs have to end before it.</summary>
    public static bool IsBarrier(ReadOnlySpan<byte> command) =>
        command.Length > 1 && ((CommandKind)command[0] == CommandKind.RaiseLevel || ((CommandKind)command[0] == CommandKind.FoundCluster && command[1] > 1));

    private static bool Keeps(MetadataCommand command) =>
        (command is CreateTopic create && create.Configuration.Kept != KeptSettings.None) || (command is ConfigureTopic configure && configure.Configuration.Kept != KeptSettings.None);

    /// <summary>Whether a topic has a name that builds of the first level do not read, or take for one of their own.</summary>
    private static bool HasNewName(MetadataCommand command) =>
        command is CreateTopic { Name: var name } && (!name.IsPlain || (name.IsInternal && !name.IsReserved));

    /// <summary>The command with both retention limits set, as level 1 stores them. Null if it inherits neither.</summary>
    private static MetadataCommand? WithoutInheritance(MetadataCommand command) => command switch
    {
        CreateTopic { Configuration: { InheritedRetention: not RetentionLimits.None } own } create =>
            create with { Configuration = own with { InheritedRetention = RetentionLimits.None } },
        ConfigureTopic { Configuration: { InheritedRetention: not RetentionLimits.None } own } configure =>
            configure with { Configuration = own with { InheritedRetention = RetentionLimits.None } },
        _ => null,
    };

    /// <summary>A command of level 1 as the first level has it; null for one that has nothing to leave out, or cannot be without it.</summary>
    private static MetadataCommand? WithoutFacts(MetadataCommand command) => command switch
    {
        CreateTopic { Starts.IsEmpty: true } create when create.Uuid != TopicUuid.None && !Keeps(create) && !HasNewName(create) => create with { Uuid = TopicUuid.None },
        CompleteSeal { Holes: 0, Spare: null, Facts.IsUnknown: false } complete => complete with { Facts = SegmentFacts.Unknown },
        _ => null,
    };
}
