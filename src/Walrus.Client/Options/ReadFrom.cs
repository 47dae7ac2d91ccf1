namespace Walrus.Client;

/// <summary>Where <see cref="WalrusClient.ReadAsync"/> begins.</summary>
internal readonly record struct ReadFrom
{
    private ReadFrom(ReadFromKind kind, SegmentNumber segment, long number)
    {
        Kind = kind;
        Segment = segment;
        Number = number;
    }

    /// <summary>Starts at the log start offset, the oldest retained entry. This is the default.</summary>
    public static ReadFrom Start => default;

    /// <summary>Starts at the log end offset, so only new entries are read. The broker must report that offset in STATE.</summary>
    public static ReadFrom End => new(ReadFromKind.End, default, 0);

    internal ReadFromKind Kind { get; }

    internal SegmentNumber Segment { get; }

    /// <summary>The index in the segment, or the offset in the partition.</summary>
    internal long Number { get; }

    /// <summary>Starts at an offset of the partition. Offsets count from 0 across all segments.</summary>
    public static ReadFrom Offset(long offset)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        return new ReadFrom(ReadFromKind.Offset, default, offset);
    }

    /// <summary>Starts at an entry that is identified by its segment and index, as in <see cref="LogEntry"/>.</summary>
    /// <param name="segment">The segment number, starting at 1.</param>
    /// <param name="index">The entry's zero-based index in the segment.</param>
    public static ReadFrom At(int segment, long index)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(segment, 1);
        ArgumentOutOfRangeException.ThrowIfNegative(index);
        return new ReadFrom(ReadFromKind.SegmentIndex, new SegmentNumber(segment), index);
    }
}

internal enum ReadFromKind
{
    Start,
    End,
    Offset,
    SegmentIndex,
}
