using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Replication;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>Options for a <see cref="SegmentHost"/>.</summary>
public sealed record SegmentHostOptions
{
    /// <summary>Reading less takes no less time, because that is the stride of a pack's index.</summary>
    internal const int CheckpointGrowthDefault = 64 * 1024;

    /// <summary>The engine's fsync policy, which defines when this node acknowledges a record as durable.</summary>
    public required FsyncSchedule Fsync { get; init; }

    /// <summary>
    /// The OS boot ID. If it is unchanged after a restart, unflushed writes survived in the page cache. Empty means unknown, which counts
    /// as a reboot. Truncated to <see cref="BootMark.IdCharsMax"/> characters.
    /// </summary>
    public string BootId { get; init; } = string.Empty;

    /// <summary>
    /// True if this node's data directory replaces a lost one. Its replicas of the segments that were being written at that time are
    /// permanently flagged as possibly missing records, so that a failover does not trust their length.
    /// </summary>
    public bool ReplacesStore { get; init; }

    /// <summary>
    /// Reports whether another node will take over a partition from this node's full disk, so that appends wait instead of failing. Must be
    /// fast and thread-safe.
    /// </summary>
    public Func<PartitionId, bool> HasSuccessor { get; init; } = static _ => false;

    /// <summary>
    /// The commit timeout. After it, pending appends complete as <see cref="AppendStatus.Unknown"/> and new appends are rejected.
    /// </summary>
    internal TimeSpan AppendWaitMax { get; init; } = ClusterTimeouts.RouteWaitMax;

    /// <summary>How much a replica must grow before its producer index is saved again.</summary>
    internal int CheckpointGrowthMin { get; init; } = CheckpointGrowthDefault;

    /// <summary>The directory that the host's meters are tagged with.</summary>
    internal string? StoreDirectory { get; init; }

    /// <summary>The clock for backoff and retransmission.</summary>
    public required TimeProvider Time { get; init; }

    /// <summary>The logger factory.</summary>
    public ILoggerFactory Logging { get; init; } = NullLoggerFactory.Instance;
}
