namespace Walrus.Storage;

/// <summary>The reason that a truncation was rejected.</summary>
public enum CutRefusal
{
    /// <summary>The new end is below the partition's start: those entries are already trimmed.</summary>
    BelowStart,

    /// <summary>The new end is inside a sealed segment, whose end never changes.</summary>
    SealedSegment,

    /// <summary>The offset before the new end has no entry; a partition always ends with an entry.</summary>
    Hole,
}

/// <summary>A partition cannot be truncated at that offset. Nothing was changed.</summary>
public sealed class CutRefusedException(TopicName topic, Offset end, CutRefusal reason, Offset endMin)
    : StorageException($"Topic '{topic}' cannot be truncated to offset {end}: {Why(reason, endMin)}.")
{
    /// <summary>The topic.</summary>
    public TopicName Topic { get; } = topic;

    /// <summary>The requested end offset.</summary>
    public Offset End { get; } = end;

    /// <summary>The reason for the rejection.</summary>
    public CutRefusal Reason { get; } = reason;

    /// <summary>The lowest offset that the partition can be truncated to.</summary>
    public Offset EndMin { get; } = endMin;

    private static string Why(CutRefusal reason, Offset endMin) => reason switch
    {
        CutRefusal.BelowStart => $"the log starts at offset {endMin}",
        CutRefusal.Hole => "the preceding offset has no entry",
        _ => $"segments are sealed up to offset {endMin}",
    };
}
