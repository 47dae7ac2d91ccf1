namespace Walrus.Cluster;

/// <summary>The limits of log compaction on one node.</summary>
internal sealed record CompactionOptions
{
    /// <summary>The time between checks of the partitions that this node leads.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The minimum effective value of <c>segment.ms</c> and <c>min.compaction.lag.ms</c>. It limits the rate of metadata changes, and gives
    /// consumers at the end of the log time to read every record before compaction removes it.
    /// </summary>
    public TimeSpan MinAge { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The maximum rate at which compaction reads records, in uncompressed bytes per second.</summary>
    public required long BytesPerSecond { get; init; }

    /// <summary>The number of distinct keys that one pass can deduplicate.</summary>
    public required int MaxKeys { get; init; }

    /// <summary>The number of bytes that a compaction pass reads or writes at a time.</summary>
    public int ChunkBytes { get; init; } = PortableSegment.PieceBytesMax;

    /// <summary>Returns a random seed for a pass's <see cref="KeyOffsetMap"/>.</summary>
    public required Func<long> NewSeed { get; init; }

    /// <summary>Returns the free disk space that a compaction pass may use.</summary>
    public required Func<long> SpareBytes { get; init; }

    /// <summary>Returns true while the node's clock may be wrong. Tombstones do not expire then.</summary>
    public required Func<bool> DoubtsClock { get; init; }
}
