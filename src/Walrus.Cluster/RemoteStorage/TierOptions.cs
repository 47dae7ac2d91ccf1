using Walrus.ObjectStorage;

namespace Walrus.Cluster;

/// <summary>A node's object store and the limits of tiered storage. Only tests change the intervals and the chunk size.</summary>
/// <param name="Store">The store, which the caller owns.</param>
/// <param name="NewId">Returns a random ID.</param>
public sealed record TierOptions(IObjectStore Store, Func<Guid> NewId)
{
    public const long CacheBytesDefault = 256 * 1024 * 1024;
    public const long UploadBytesPerSecondDefault = 100 * 1024 * 1024;

    /// <summary>
    /// True if the store is a directory that other nodes cannot read. Segments are then uploaded only while the cluster has one node.
    /// </summary>
    public bool IsPrivate { get; init; }

    /// <summary>The memory for downloaded chunks and indexes.</summary>
    public long CacheBytes { get; init; } = CacheBytesDefault;

    public long UploadBytesPerSecond { get; init; } = UploadBytesPerSecondDefault;

    /// <summary>The size limit of a chunk with more than one batch.</summary>
    public int ChunkBytes { get; init; } = 4 * 1024 * 1024;

    /// <summary>The time between checks for work. It is also the lower bound of <c>segment.ms</c> and the unit of retry delays.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The time between checks of the store's owner, and before a failed upload or sweep is repeated.</summary>
    public TimeSpan RetryDelay => 5 * Interval;

    /// <summary>
    /// The time between manifest writes. It is also how long a replica waits before it takes over an upload from the previous replica.
    /// </summary>
    public TimeSpan SlowInterval { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>The time between sweeps of the whole store.</summary>
    public TimeSpan SweepInterval { get; init; } = TimeSpan.FromDays(1);
}
