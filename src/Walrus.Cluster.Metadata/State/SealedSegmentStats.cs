namespace Walrus.Cluster.Metadata;

/// <summary>Optional statistics of a sealed segment. Unknown values are null, as for all segments sealed at format level 0.</summary>
public readonly record struct SealedSegmentStats
{
    // Each value is stored plus one, with 0 for unknown. This takes less memory than nullable fields, and there can be millions of
    // segments.
    private readonly long _bytes;
    private readonly long _first;
    private readonly long _last;

    /// <summary>Creates the statistics. Null means unknown.</summary>
    public SealedSegmentStats(long? bytes, SegmentTimes? times)
    {
        _bytes = bytes + 1 ?? 0;
        _first = times?.First.UnixMilliseconds + 1 ?? 0;
        _last = times?.Last.UnixMilliseconds + 1 ?? 0;
    }

    /// <summary>No statistics.</summary>
    public static SealedSegmentStats Unknown => default;

    /// <summary>The size of one replica in bytes.</summary>
    public long? Bytes => _bytes == 0 ? null : _bytes - 1;

    /// <summary>The arrival times of the first and last record.</summary>
    public SegmentTimes? Times => _last == 0 ? null : new SegmentTimes(new EntryTimestamp(_first - 1), new EntryTimestamp(_last - 1));

    /// <summary>True if no statistic is known.</summary>
    public bool IsUnknown => this == Unknown;

    /// <summary>True if all values are in range.</summary>
    public bool IsValid =>
        _bytes is >= 0 and <= Offset.NumberMax
        && _first >= 0
        && _first <= _last
        && _last <= Offset.NumberMax
        && _first == 0 == (_last == 0);
}

/// <summary>
/// The times at which a segment's first and last record arrived. Each is the median of the times that the replicas recorded.
/// </summary>
public readonly record struct SegmentTimes(EntryTimestamp First, EntryTimestamp Last);
