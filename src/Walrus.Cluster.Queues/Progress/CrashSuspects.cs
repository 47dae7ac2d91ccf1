namespace Walrus.Cluster.Queues;

/// <summary>What else may run in the process of the consumer that holds a lock.</summary>
internal enum LockIsolation
{
    /// <summary>The consumer does not isolate suspects. Every expired lock counts as an attempt.</summary>
    Unknown,

    WithNeighbours,

    /// <summary>The consumer has reported that it runs the record alone.</summary>
    Alone,
}

/// <summary>
/// Finds the records of one partition that may crash their consumer (docs/internals/decisions/0066-crash-isolation.md). A crash expires
/// the locks of all records in the process, so it can exhaust only a suspect that ran alone. Not stored. No I/O; not thread-safe.
/// </summary>
internal sealed class CrashSuspects
{
    /// <summary>A record loses no later attempt to a crash beside other records.</summary>
    private const int SharedAttemptsMax = 2;

    /// <summary>
    /// The oldest poll gets the record. After a multiple of the client's 500 ms polls, that would always be the returning consumer's.
    /// </summary>
    public static readonly TimeSpan ReturnPause = TimeSpan.FromMilliseconds(1_100);

    private readonly Dictionary<Offset, Evidence> _evidence = [];

    private enum Evidence
    {
        None,

        /// <summary>Usually the host has died. Isolating all its records would stall the next consumer.</summary>
        ExpiredOnce,
        ExpiredTwice,
        ExpiredAlone,
    }

    public bool Contains(Offset at) => _evidence.GetValueOrDefault(at) >= Evidence.ExpiredTwice;

    /// <summary>Notes an expired lock. Returns true if its attempt counts.</summary>
    public bool NoteExpiry(Offset at, in RecordLock held, int deliveryLimit)
    {
        Evidence before = _evidence.GetValueOrDefault(at);
        bool isLast = held.Count >= deliveryLimit;
        switch (held.Isolation)
        {
            case LockIsolation.WithNeighbours when before < Evidence.ExpiredTwice:
                _evidence[at] = before + 1;
                return !isLast && held.Count <= SharedAttemptsMax;
            case LockIsolation.WithNeighbours:
                return false;
            case LockIsolation.Alone:
                _evidence[at] = Evidence.ExpiredAlone;
                return !isLast || before == Evidence.ExpiredAlone; // A single expiry may be the host's fault.
            default:
                return true;
        }
    }

    public void Remove(Offset at) => _evidence.Remove(at);

    public void Clear() => _evidence.Clear();

    public void CopyFrom(CrashSuspects other)
    {
        foreach ((Offset at, Evidence evidence) in other._evidence)
        {
            _evidence[at] = evidence;
        }
    }
}
