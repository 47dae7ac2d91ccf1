namespace Walrus.Cluster;

/// <summary>
/// What is known of a segment's content when it is sealed, beside where it ends. What is not known is null, never 0: so it is of segments that were sealed at
/// the first level.
/// </summary>
public readonly record struct SegmentFacts
{
    // One more than the value, so that nothing known is all zeros; there may be millions.
    private readonly long _bytes;
    private readonly long _first;
    private readonly long _last;

    /// <summary>Facts of which each may be unknown.</summary>
    public SegmentFacts(long? bytes, SegmentTimes? times)
    {
        _bytes = bytes + 1 ?? 0;
        _first = times?.First.UnixMilliseconds + 1 ?? 0;
        _last = times?.Last.UnixMilliseconds + 1 ?? 0;
    }

    /// <summary>Nothing is known.</summary>
    public static SegmentFacts Unknown => default;

    /// <summary>What a copy takes.</summary>
    public long? Bytes => _bytes == 0 ? null : _bytes - 1;

    /// <summary>When its first and its last entry came.</summary>
    public SegmentTimes? Times => _last == 0 ? null : new SegmentTimes(new EntryTimestamp(_first - 1), new EntryTimestamp(_last - 1));

    /// <summary>True when there is nothing in it.</summary>
    public bool IsUnknown => this == Unknown;

    /// <summary>False when something is outside its range.</summary>
    public bool IsValid => _bytes is >= 0 and <= Limits.MetadataNumberMax && _first >= 0 && _first <= _last && _last <= Limits.MetadataNumberMax && _first == 0 == (_last == 0);
}

/// <summary>When a segment's first and last entry came, by the middle one of its replicas' clocks. The first is not later than the last.</summary>
public readonly record struct SegmentTimes(EntryTimestamp First, EntryTimestamp Last);
