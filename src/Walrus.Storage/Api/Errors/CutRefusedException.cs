namespace Walrus.Storage;

/// <summary>The reason that a truncation was rejected.</summary>
public enum CutRefusal
{
    /// <summary>The requested end offset is below the log start offset, so the entries there are already deleted.</summary>
    BelowStart,

    /// <summary>The requested end offset is inside a sealed segment, whose end never changes.</summary>
    SealedSegment,

    /// <summary>The truncated log would end in an offset gap. A partition's last offset must have an entry.</summary>
    Hole,
}

/// <summary>A partition cannot be truncated to the requested offset. Nothing was changed.</summary>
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
        CutRefusal.Hole => "the log would end in an offset gap, because the preceding offset has no entry",
        _ => $"segments are sealed up to offset {endMin}",
    };
}
