namespace Walrus.Cluster.Queues;

/// <summary>Limits that the coordinators of cursors and of queues share.</summary>
internal static class CoordinatorLimits
{
    /// <summary>Maximum records of a snapshot of consumer positions that a coordinator appends concurrently.</summary>
    public const int CursorSnapshotPiecesInFlight = 8;

    /// <summary>Timeout of the Raft proposal that deletes old records of the internal topic that stores consumer positions.</summary>
    public static readonly TimeSpan CursorTrimMax = TimeSpan.FromSeconds(10);

    /// <summary>Backoff after a failure to load or trim the internal topic that stores consumer positions.</summary>
    public static readonly TimeSpan CursorLoadPause = TimeSpan.FromMilliseconds(200);

    /// <summary>Idle time after which a cursor's prefetched entries are discarded.</summary>
    public static readonly TimeSpan IdleMax = TimeSpan.FromSeconds(5);
}
