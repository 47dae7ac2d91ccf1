using System.Buffers;
using System.Collections.Immutable;
using Walrus.Storage;

namespace Walrus.Cluster.Replication;

/// <summary>
/// An open segment that this node leads: lets appends in, puts them into the log, and completes them when they are acknowledged. With one replica, or a policy
/// that does not wait for a quorum, an append costs what the local one does. What the step machine decides is done here and by <see cref="FollowerLane"/>.
/// </summary>
#pragma warning disable CA1001 // The source that ends the watch has no timer, is linked to nothing, and gives nothing back.
internal sealed partial class SegmentLeader
#pragma warning restore CA1001
{
    private readonly Lock _gate = new();
    private readonly Lock _openGate = new();
    private readonly SegmentCopy _copy;
    private readonly HostContext _parts;
    private readonly LeaderReplica? _step;
    private readonly FollowerLane[] _lanes;
    private readonly PriorityQueue<AppendWaiter, long> _waiting = new();
    private readonly WriteFence _fence = new();
    private readonly OpeningQueue _opening = new();
    private readonly CancellationTokenSource? _watch;
    private StorageException? _unopened;
    private PartitionLog? _storage;
    private PartitionLog? _log;
    private volatile AckPolicy _policy;
    private bool _isOver;
    private int _pending;

    public SegmentLeader(NodeId own, SegmentCopy copy, Lease lease, AckPolicy policy, HostContext parts)
    {
        _copy = copy;
        _parts = parts;
        _patience = new CommitPatience(parts.Options.AppendWaitMax);
        _policy = policy;
        Lease = lease;
        _step = lease.Replicas.Count > 1 ? new LeaderReplica(own, lease.Replicas, lease.Base) : null;
        _watch = _step is null ? null : new CancellationTokenSource();
        _lanes = _step is null ? [] : [.. _step.Followers.Select((follower, index) => new FollowerLane(this, index, follower.Node))];
    }

    /// <summary>Which store each replica had when this began.</summary>
    public ImmutableArray<(NodeId Node, long Store)> Stores { get; init; } = [];

    /// <summary>The right by which it is led.</summary>
    public Lease Lease { get; }

    /// <summary>Which segment.</summary>
    public SegmentId Segment => _copy.Id;

    /// <summary>The log, once it is there.</summary>
    public PartitionLog? Log => Volatile.Read(ref _log);

    /// <summary>Whether appends are let in: it is neither being rolled over nor at its end.</summary>
    public bool IsLettingIn => !_fence.IsClosed;

    /// <summary>Past the last entry that an ack quorum holds.</summary>
    public Offset Committed
    {
        get
        {
            if (_step is null)
            {
                return Log is { } log ? _parts.DurableEnd(log) : Lease.Base;
            }

            lock (_gate)
            {
                return _step.Committed;
            }
        }
    }

    /// <summary>The segment as <see cref="RolloverPolicy"/> looks at it; null while its log is not there.</summary>
    public OpenSegmentFacts? Describe(ClusterMetadata now) => Log is not { End: var end } log
        ? null
        : new OpenSegmentFacts(Lease.Partition, Lease.Segment, Lease.Epoch, end - Lease.Base, log.Statistics.Bytes)
        {
            IsStuck = IsStuck && Committed < end,
            NeedsStableLeader = _needsStableLeader,

            // With another store a replica cannot vouch for this segment, so that one copy less counts if the leader dies.
            HasReplicaLostItsStore = Stores.Any(had => now.FindNode(had.Node)?.StoreNumber > had.Store),
        };

    /// <summary>When appends are acknowledged, from the next one on.</summary>
    public void SetPolicy(AckPolicy policy) => _policy = policy;

    /// <summary>The segment's log is there: appends go on, and the followers are looked for.</summary>
    public void Open(PartitionLog log)
    {
        lock (_openGate)
        {
            if (_log is not null || _fence.IsEnded)
            {
                return;
            }

            _storage = log;
            _opening.Release(value => Append(log, value));
            Volatile.Write(ref _log, log); // Last: an append that sees it bypasses the queue.
        }

        if (_step is not null)
        {
            foreach (FollowerLane lane in _lanes)
            {
                LookForLink(lane, isNew: true);
            }

            _ = WatchAsync(log, _watch!.Token);
        }
    }

    /// <summary>The segment's log cannot be made: appends fail, until <see cref="Open"/> if that comes to pass after all.</summary>
    public void FailToOpen(StorageException failure)
    {
        lock (_openGate)
        {
            _unopened = failure;
            _opening.Refuse(new AppendOutcome(AppendFate.Failed, Failure: failure));
        }
    }

    /// <summary>
    /// The lease is over, or this copy is sealed: nothing is let in any more. What waits ends as unknown, but what is committed. The task completes when
    /// nothing is on its way into the log.
    /// </summary>
    public Task EndAsync()
    {
        Task empty = _fence.EndAsync();
        AppendWaiter? committed;
        AppendWaiter? unknown;
        lock (_openGate)
        {
            _opening.Refuse(new AppendOutcome(AppendFate.NotLeader));
        }

        lock (_gate)
        {
            _isOver = true;
            committed = TakeCommitted();
            unknown = TakeWaiting();
        }

        CompleteAll(committed, AppendFate.Acknowledged);
        CompleteAll(unknown, AppendFate.Unknown);
        _copy.Moved.Raise();
        _ = _watch?.CancelAsync();
        return empty;
    }

    /// <summary>See <see cref="SegmentHost.DrainAsync"/>.</summary>
    public async Task<Offset?> DrainAsync(CancellationToken cancellationToken)
    {
        if (Log is not { } log)
        {
            return null;
        }

        await _fence.CloseAsync().WaitAsync(cancellationToken);
        Offset end = log.End;
        await _copy.Moved.UntilAsync(() => _fence.IsEnded || Committed >= end, cancellationToken);

        // Followers that are streaming get a moment to have everything, durably. Repair brings the rest to those that are further behind.
        _ = await _parts.Time.WithinAsync(Limits.ReplicationEvenPatience, token => _copy.Moved.UntilAsync(() => _fence.IsEnded || IsEven(end), token), cancellationToken);
        return _fence.IsEnded ? null : end;
    }

    /// <summary>Lets appends in again.</summary>
    public void Reopen() => _fence.Reopen();
}
