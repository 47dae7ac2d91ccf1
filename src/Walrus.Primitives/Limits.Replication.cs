namespace Walrus;

/// <content>Limits for replication from a segment's leader to its followers.</content>
public static partial class Limits
{
    /// <summary>Maximum stored length of an OS boot id.</summary>
    public const int BootIdCharsMax = 64;

    /// <summary>Target size of a replication message. A larger batch is sent alone.</summary>
    public const int ReplicationMessageBytes = 256 * 1024;

    /// <summary>Target unacknowledged bytes per segment and follower: a 20 ms round trip at 200 MB/s.</summary>
    public const int ReplicationWindowBytes = 4 * 1024 * 1024;

    /// <summary>Maximum unacknowledged messages per segment and follower.</summary>
    public const int ReplicationWindowMessages = 64;

    /// <summary>Maximum appends awaiting replication per segment. Further appends are rejected.</summary>
    public const int ReplicationWaitersMax = 16_384;

    /// <summary>Maximum appends that a leader queues while it creates the local log of a new segment.</summary>
    public const int ReplicationOpeningAppendsMax = 1_024;

    /// <summary>Maximum bytes of appends that a leader queues while it creates the local log of a new segment.</summary>
    public const int ReplicationOpeningBytesMax = 8 * 1024 * 1024;

    /// <summary>Capacity of the pool of pending append objects.</summary>
    public const int ReplicationPooledWaitersMax = 16_384;

    /// <summary>Interval between follower timeout checks while responses or retries are pending.</summary>
    public static readonly TimeSpan ReplicationTick = TimeSpan.FromMilliseconds(50);

    /// <summary>Interval between follower timeout checks when idle.</summary>
    public static readonly TimeSpan ReplicationRestInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>Replication response timeout, after which the leader probes the follower's end offset.</summary>
    public static readonly TimeSpan ReplicationAnswerPatience = TimeSpan.FromSeconds(2);

    /// <summary>Initial backoff before a leader resends to a follower that reported an unknown segment or a full disk.</summary>
    public static readonly TimeSpan ReplicationPauseMin = TimeSpan.FromMilliseconds(20);

    /// <summary>Maximum backoff before a leader resends to a follower that reported an error.</summary>
    public static readonly TimeSpan ReplicationPauseMax = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long a segment rollover waits for the remaining followers to catch up, after all appends have committed. Slower followers are
    /// repaired later.
    /// </summary>
    public static readonly TimeSpan ReplicationEvenPatience = TimeSpan.FromMilliseconds(50);

    /// <summary>Retry interval for creating, truncating or deleting a log after a disk-full error.</summary>
    public static readonly TimeSpan SegmentWorkRetry = TimeSpan.FromSeconds(1);
}
