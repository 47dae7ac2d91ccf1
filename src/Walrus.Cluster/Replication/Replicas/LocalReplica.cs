using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster.Replication;

/// <summary>
/// This node's replica of one segment: its log, its seal state, and its leader or follower role. Thread-safe unless noted.
/// </summary>
internal sealed partial class LocalReplica(SegmentId id, Offset start, bool wasLoaded, HostContext context) : Sendable
{
    private const long Unsealed = -1;

    private readonly byte[] _response = new byte[ReplicationCodec.AnswerBytes];
    private AsyncFifoLock? _sealing;
    private PartitionLog? _log;
    private SegmentLeader? _leader;
    private long _sealedEnd = Unsealed;
    private long _firstAt;
    private long _lastAt;
    private bool _isGone;
    private StorageException? _unopened;
    private StorageException? _damage;

    /// <summary>Guards <see cref="Follower"/>, <see cref="Promised"/> and the order in which messages go into the log.</summary>
    public Lock Gate { get; } = new();

    public SegmentId Id => id;

    /// <summary>The error that prevented creating the log, or null.</summary>
    public StorageException? Unopened => Volatile.Read(ref _unopened);

    /// <summary>The segment's base offset.</summary>
    public Offset Base => start;

    /// <summary>
    /// True if the replica was found on disk at startup. This node never leads such a replica, because a restarted leader's segment must be
    /// closed by a failover instead of being resumed.
    /// </summary>
    public bool WasLoaded => wasLoaded;

    /// <summary>The local log, or null until it is created.</summary>
    public PartitionLog? Log => Volatile.Read(ref _log);

    /// <summary>
    /// The object that serves appends when this node leads the segment. Set from the start of that leadership until the segment is sealed.
    /// </summary>
    public SegmentLeader? Leader => Volatile.Read(ref _leader);

    /// <summary>The follower state, if another node leads. Guarded by <see cref="Gate"/>.</summary>
    public FollowerReplica? Follower { get; private set; }

    /// <summary>
    /// The highest epoch at which a failover fenced this replica (made it reject the old leader), or 0. Guarded by <see cref="Gate"/>.
    /// </summary>
    public SegmentEpoch Promised { get; set; }

    /// <summary>True once the record that fences this replica against its old leader has been flushed to disk.</summary>
    public bool IsFenceDurable { get; set; }

    /// <summary>True if the replica may have lost acknowledged records.</summary>
    public bool IsDoubted { get; set; }

    /// <summary>
    /// How many times this replica's log was replaced because it was corrupt. The count is part of the log's topic name in the storage
    /// engine.
    /// </summary>
    public int Replaced { get; set; }

    /// <summary>The detected corruption, or null.</summary>
    public StorageException? Damage => Volatile.Read(ref _damage);

    /// <summary>True if this corrupt replica still serves its readable records, because no intact replica is available.</summary>
    public bool IsLastResort { get; set; }

    /// <summary>True if the replica must not be read or reported as complete. The seal of its segment still needs a corrupt one.</summary>
    public bool IsOutOfService => Damage is not null && !IsLastResort && SealedEnd is not null;

    /// <summary>Raised when the high watermark advances, or the replica is sealed or deleted.</summary>
    public ChangeSignal Moved { get; } = new();

    /// <summary>The leader epoch from the metadata, or 0 if unknown.</summary>
    public SegmentEpoch OpenEpoch { get; set; }

    /// <summary>True once the replica is deleted.</summary>
    public bool IsGone => Volatile.Read(ref _isGone);

    /// <summary>The final end offset from the metadata, or null if not sealed.</summary>
    public Offset? SealedEnd => Volatile.Read(ref _sealedEnd) is var end and not Unsealed ? new Offset(end) : null;

    /// <summary>The lock that lets only one failover or repair operation modify this replica at a time.</summary>
    public AsyncFifoLock Sealing =>
        Volatile.Read(ref _sealing) ?? Interlocked.CompareExchange(ref _sealing, new AsyncFifoLock(), null) ?? _sealing;

    /// <summary>Completes when the former local leader has no writes in flight.</summary>
    public Task LeaderEnded { get; private set; } = Task.CompletedTask;

    /// <summary>The log end offset (exclusive), capped at the sealed end.</summary>
    public Offset End
    {
        get
        {
            Offset end = Log?.End ?? start;
            return SealedEnd is { } last ? Offset.Min(end, last) : end;
        }
    }

    /// <summary>The high watermark: the end offset (exclusive) visible to consumers.</summary>
    public Offset Committed
    {
        get
        {
            Offset end = End;
            if (SealedEnd is not null)
            {
                return end;
            }

            if (Leader is { } leader)
            {
                return Offset.Min(leader.Committed, end);
            }

            lock (Gate)
            {
                return Follower is null ? start : Offset.Min(Follower.Committed, end);
            }
        }
    }

    /// <summary>
    /// The local arrival times of the first and last record. Null if the replica is empty, if it was created before this node last started,
    /// or if the clock went backwards.
    /// </summary>
    public SegmentTimes? Times =>
        Volatile.Read(ref _firstAt) is var first and > 0 && Volatile.Read(ref _lastAt) is var last && last >= first
            ? new SegmentTimes(new EntryTimestamp(first), new EntryTimestamp(last))
            : null;

    /// <summary>
    /// Raises <see cref="Moved"/> and notifies the high watermark observers. The caller must not hold the lock of any replica or leader.
    /// </summary>
    public void RaiseMoved()
    {
        Moved.Raise();
        context.OnMoved(id);
    }

    /// <summary>Records the arrival time of an append.</summary>
    public void Arrived()
    {
        long now = context.Time.GetUtcNow().ToUnixTimeMilliseconds();
        Volatile.Write(ref _lastAt, now);
        NoteWritten();
        if (!wasLoaded && Volatile.Read(ref _firstAt) == 0)
        {
            _ = Interlocked.CompareExchange(ref _firstAt, now, 0);
        }
    }

    /// <summary>
    /// True if a failover with an epoch below <paramref name="epoch"/> made this replica reject its old leader. If the metadata shows the
    /// segment as open in <paramref name="epoch"/>, the segment has since been reopened under a new leader.
    /// </summary>
    public bool HasContinued(SegmentEpoch epoch)
    {
        lock (Gate)
        {
            return Promised.Value > 0 && Promised < epoch;
        }
    }

    /// <summary>Records that the log cannot be created, which fails the appends of any local leader.</summary>
    public void FailToOpen(StorageException failure)
    {
        Volatile.Write(ref _unopened, failure);
        Leader?.FailToOpen(failure);
    }

    public void SetLog(PartitionLog log)
    {
        lock (Gate)
        {
            _ = Interlocked.CompareExchange(ref _log, log, null);
        }
    }

    /// <summary>
    /// Makes this node the segment's leader. Returns false if a failover has already told this replica to reject the segment's leader.
    /// </summary>
    public bool TryLead(SegmentLeader leader)
    {
        lock (Gate)
        {
            if (Promised.Value > 0)
            {
                return false;
            }

            Volatile.Write(ref _leader, leader);
            return true;
        }
    }

    /// <summary>Marks the replica as corrupt. Returns true only the first time.</summary>
    public bool TryMarkDamaged(StorageException damage) => Interlocked.CompareExchange(ref _damage, damage, null) is null;

    /// <summary>Replaces the corrupt log with a complete one.</summary>
    public void ReplaceLog(PartitionLog log)
    {
        lock (Gate)
        {
            Replaced++;
            Volatile.Write(ref _log, log);
            IsLastResort = false;
            Volatile.Write(ref _damage, null);
        }
    }

    /// <summary>Starts following <paramref name="leader"/>. Does nothing until the log exists.</summary>
    public void Follow(NodeIncarnation leader, SegmentEpoch epoch)
    {
        lock (Gate)
        {
            if (Follower is null && Log is { } log)
            {
                Follower = new FollowerReplica(leader, epoch, start, log.End, context.Invariants);
                if (Promised.Value > 0)
                {
                    Follower.Seal(Promised);
                }
            }
        }
    }

    /// <summary>
    /// Makes the replica reject further appends from its leader, on behalf of the failover with the given epoch. The change is not yet
    /// stored on disk. The caller must hold <see cref="Gate"/>.
    /// </summary>
    public void Promise(SegmentEpoch epoch)
    {
        if (epoch > Promised)
        {
            Promised = epoch;
            IsFenceDurable = false;
        }

        Follower?.Seal(epoch);
    }

    /// <summary>
    /// Applies the segment's final end offset from the cluster metadata: limits reads to <paramref name="end"/> and stops leading or
    /// following.
    /// </summary>
    public void SealAt(Offset end)
    {
        lock (Gate)
        {
            context.Invariants.Require(end >= start && (SealedEnd ?? end) == end, "a sealed segment's length never changes");
            Volatile.Write(ref _sealedEnd, end.Value);
            Follower?.Seal(Promised);
        }

        LeaderEnded = Leader?.EndAsync() ?? LeaderEnded;
        Volatile.Write(ref _leader, null);
        RaiseMoved();
    }

    /// <summary>Marks the replica as deleted and wakes its waiters.</summary>
    public void SetGone()
    {
        Volatile.Write(ref _isGone, true);
        _ = Leader?.EndAsync();
        RaiseMoved();
    }
}
