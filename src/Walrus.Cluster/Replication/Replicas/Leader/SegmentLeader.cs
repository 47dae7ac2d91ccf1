using System.Buffers;
using System.Collections.Immutable;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster.Replication;

/// <summary>
/// The leader of one open segment. Admits appends, writes them locally and completes them according to the ack policy. Performs the I/O
/// that <see cref="LeaderReplica"/> decides on.
/// </summary>
#pragma warning disable CA1001 // The CancellationTokenSource has no timer or link, so it needs no disposal.
internal sealed partial class SegmentLeader
#pragma warning restore CA1001
{
    /// <summary>
    /// How long a segment rollover waits for the remaining followers to catch up, after all appends have committed. Slower followers are
    /// repaired later.
    /// </summary>
    public static readonly TimeSpan ReplicationEvenPatience = TimeSpan.FromMilliseconds(50);

    private readonly Lock _gate = new();
    private readonly Lock _openGate = new();
    private readonly LocalReplica _copy;
    private readonly HostContext _context;
    private readonly LeaderReplica? _step;
    private readonly FollowerLane[] _lanes;
    private readonly PriorityQueue<AppendWaiter, long> _waiting = new();
    private readonly WriteFence _fence = new();
    private readonly OpeningQueue _opening = new();
    private readonly ChangeSignal _initialized = new();
    private readonly CancellationTokenSource? _watch;
    private StorageException? _unopened;
    private PartitionLog? _storage;
    private PartitionLog? _log;
    private volatile AckPolicy _policy;
    private volatile bool _isMirror;
    private bool _isOver;
    private int _pending;

    public SegmentLeader(NodeId own, LocalReplica copy, Lease lease, AckPolicy policy, HostContext context)
    {
        _copy = copy;
        _context = context;
        _commitTimeout = new CommitTimeoutTracker(context.Options.AppendWaitMax);
        _policy = policy;
        Lease = lease;
        _step = lease.Replicas.Count > 1 ? new LeaderReplica(own, lease.Replicas, lease.Base, context.Invariants) : null;
        _watch = _step is null ? null : new CancellationTokenSource();
        _lanes = _step is null ? [] : [.. _step.Followers.Select((follower, index) => new FollowerLane(this, index, follower.Node))];
    }

    /// <summary>The nodes of the replicas, as they were registered when the segment opened.</summary>
    public ImmutableArray<NodeMetadata> Nodes { get; init; } = [];

    public Lease Lease { get; }

    /// <summary>The lowest offset that a new record may get. Above the segment's base only after a loss.</summary>
    public Offset ResumeAt { get; init; }

    /// <summary>The offset of the first entry. Skipped offsets do not fill a segment, or it would be sealed with no record in it.</summary>
    private Offset FirstOffset => ResumeAt > Lease.Base ? ResumeAt + -1 : Lease.Base;

    public SegmentId Segment => _copy.Id;

    /// <summary>The local log, or null until it is created.</summary>
    public PartitionLog? Log => Volatile.Read(ref _log);

    /// <summary>True if appends are accepted. False during a rollover and after leadership ends.</summary>
    public bool IsAcceptingAppends => !_fence.IsClosed;

    /// <summary>The high watermark: the end offset (exclusive) stored on an ack quorum.</summary>
    public Offset Committed
    {
        get
        {
            if (_step is null)
            {
                // Buffered appends can be acknowledged before Log is set.
                return Volatile.Read(ref _storage) is { } log ? _context.DurableEnd(log) : Lease.Base;
            }

            lock (_gate)
            {
                return _step.Committed;
            }
        }
    }

    /// <summary>
    /// Returns the segment's size and replication health, which decide whether to close it and start a new segment. Returns null until its
    /// local log exists.
    /// </summary>
    public OpenSegmentFacts? Describe(ClusterMetadata now) => Log is not { End: var end } log
        ? null
        : new OpenSegmentFacts(Lease.Partition, Lease.Segment, Lease.Epoch, end - FirstOffset, log.Statistics.Bytes)
        {
            IsStuck = IsStuck && Committed < end,
            FirstAppend = _copy.Times?.First,
            HasReplicaLostItsStore = Nodes.Any(before => MayHaveLostRecords(before, now.FindNode(before.Id))),
        };

    /// <summary>Changes the ack policy for later appends.</summary>
    public void SetPolicy(AckPolicy policy) => _policy = policy;

    /// <summary>Sets whether only a mirror may append. After a promotion, no mirrored batch can follow an ordinary one.</summary>
    public void SetMirror(bool isMirror)
    {
        lock (_openGate)
        {
            _isMirror = isMirror;
        }
    }

    /// <summary>Attaches the local log, writes the buffered appends and starts replication.</summary>
    public void Open(PartitionLog log)
    {
        lock (_openGate)
        {
            if (_log is not null || _fence.IsEnded)
            {
                return;
            }

            // librdkafka takes the acknowledgement of a batch as proof that all earlier batches are stored.
            log.PreventsSequenceGaps = true;
            Volatile.Write(ref _storage, log);
            _opening.Release(value => Append(log, value));
            Volatile.Write(ref _log, log); // Set last: an append that sees _log bypasses the _opening queue.
        }

        _initialized.Raise();
        if (_step is not null)
        {
            foreach (FollowerLane lane in _lanes)
            {
                LookForLink(lane, isNew: true);
            }

            _ = WatchAsync(log, _watch!.Token);
        }
    }

    /// <summary>
    /// Like <see cref="Open"/>, but first writes a placeholder just below <see cref="ResumeAt"/>, which moves the log end and all
    /// consumers past the offsets of lost records. Can be repeated after a failure.
    /// </summary>
    public async Task OpenAfterLossAsync(PartitionLog log)
    {
        if (!_fence.TryEnter())
        {
            return;
        }

        try
        {
            Offset last = ResumeAt + -1;
            _ = ReadyBatch.TryTrust(ControlBatches.Placeholder(last, EntryTimestamp.From(_context.Time.GetUtcNow())), out ReadyBatch batch);
            _ = await log.AppendAsync(batch with { Gap = last - Lease.Base, ExpectedEnd = Lease.Base });
        }
        catch (UnexpectedLogEndException)
        {
            return; // A concurrent call has written the placeholder, and opens the segment.
        }
        catch (StorageException failure)
        {
            FailToOpen(failure);
            throw;
        }
        finally
        {
            _fence.Exit();
        }

        _copy.Arrived();
        Open(log);
        if (_step is not null && Log is not null)
        {
            Grown(ResumeAt, added: null);
        }

        _copy.RaiseMoved();
    }

    /// <summary>
    /// Fails the buffered appends because the local log could not be created. New appends fail too, until <see cref="Open"/> is called.
    /// </summary>
    public void FailToOpen(StorageException failure)
    {
        lock (_openGate)
        {
            _unopened = failure;
            _opening.Reject(new AppendOutcome(AppendStatus.Failed, Failure: failure));
        }
    }

    /// <summary>
    /// Ends leadership. Committed appends succeed and other pending appends get an unknown outcome. The task completes when no local write
    /// is in flight.
    /// </summary>
    public Task EndAsync()
    {
        Task empty = _fence.EndAsync();
        AppendWaiter? committed;
        AppendWaiter? unknown;
        lock (_openGate)
        {
            _opening.Reject(new AppendOutcome(AppendStatus.NotLeader));
        }

        lock (_gate)
        {
            _isOver = true;
            committed = TakeCommitted();
            unknown = TakeWaiting();
        }

        CompleteAll(committed, AppendStatus.Acknowledged);
        CompleteAll(unknown, AppendStatus.Unknown);
        _copy.RaiseMoved();
        _initialized.Raise();
        _ = _watch?.CancelAsync();
        return empty;
    }

    /// <summary>
    /// Prepares to close the segment: rejects new appends, waits until all its records are committed and returns the final end offset.
    /// Returns null if the local log does not exist yet or leadership has ended.
    /// </summary>
    public async Task<Offset?> DrainAsync(CancellationToken cancellationToken)
    {
        if (Log is not { } log)
        {
            return null;
        }

        await _fence.CloseAsync().WaitAsync(cancellationToken);
        Offset end = log.End;
        await _copy.Moved.UntilAsync(() => _fence.IsEnded || Committed >= end, cancellationToken);

        // Wait briefly for the actively replicating followers to catch up. Background repair later completes any that still lag.
        _ = await _context.Time.WithinAsync(
            ReplicationEvenPatience, token => _copy.Moved.UntilAsync(() => _fence.IsEnded || IsEven(end), token), cancellationToken);
        return _fence.IsEnded ? null : end;
    }

    /// <summary>Accepts appends again after an aborted rollover.</summary>
    public void Reopen() => _fence.Reopen();

    /// <summary>
    /// True if a node has replaced its disk, or has restarted while acknowledged records may have been unflushed. A failover of this
    /// segment could not rely on its replica, even after it has caught up.
    /// </summary>
    private bool MayHaveLostRecords(NodeMetadata before, NodeMetadata? now) =>
        now?.StoreNumber > before.StoreNumber || (!_context.Options.Fsync.IsEach && now?.CurrentIncarnation != before.CurrentIncarnation);
}
