using System.Threading.Tasks.Sources;
using Walrus.Storage;

namespace Walrus.Cluster.Replication;

/// <summary>
/// Tracks one append through the local write and, for quorum acks, until it commits. Returned to its pool when the result is consumed, or
/// after the local write if no caller waits.
/// </summary>
internal sealed class AppendWaiter : IValueTaskSource<AppendOutcome>, IAwakened
{
    /// <summary>Capacity of the pool of pending append objects.</summary>
    public const int ReplicationPooledWaitersMax = 16_384;

    private readonly Pool _pool;
    private readonly Action _onLocal;
    private ManualResetValueTaskSourceCore<AppendOutcome> _core;
    private ValueTask<AppendResult> _local;
    private SegmentLeader? _leader;
    private AppendOutcome _outcome;
    private bool _isDetached;

    private AppendWaiter(Pool pool)
    {
        _pool = pool;
        _onLocal = OnLocal;
    }

    /// <summary>True if the append waits for an ack quorum.</summary>
    public bool IsForQuorum { get; private set; }

    /// <summary>The record's offset, set after the local write.</summary>
    public Offset Offset { get; set; }

    /// <summary>The local write of an idempotent producer's batch, which updates the producer state. Null for other appends.</summary>
    public SegmentLeader.LocalAppend? Sequence { get; set; }

    /// <summary>The next node in a linked list of appends that are about to be completed together.</summary>
    public AppendWaiter? NextDone { get; set; }

    /// <summary>The task for the current append.</summary>
    public ValueTask<AppendOutcome> Task => new(this, _core.Version);

    /// <summary>
    /// Starts observing the append's write to the local log. Read <see cref="Task"/> first, because the append may complete during this
    /// call.
    /// </summary>
    public void Begin(ValueTask<AppendResult> local)
    {
        _local = local;
        if (local.IsCompleted)
        {
            OnLocal();
        }
        else
        {
            local.GetAwaiter().UnsafeOnCompleted(_onLocal);
        }
    }

    /// <summary>
    /// Completes the append. A caller that awaited a quorum resumes on the thread pool, so that it cannot block the peer connection. Other
    /// callers resume inline, so this method must not be called under a lock.
    /// </summary>
    public void Complete(in AppendOutcome outcome)
    {
        _leader = null;
        if (_isDetached)
        {
            _pool.Return(this);
        }
        else if (IsForQuorum)
        {
            _outcome = outcome;
            _pool.Awakening.Add(this);
        }
        else
        {
            _core.SetResult(outcome);
        }
    }

    /// <inheritdoc/>
    public void Resume() => _core.SetResult(_outcome);

    public AppendOutcome GetResult(short token)
    {
        AppendOutcome outcome = _core.GetResult(token);
        _core.Reset();
        _pool.Return(this);
        return outcome;
    }

    public ValueTaskSourceStatus GetStatus(short token) => _core.GetStatus(token);

    public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _core.OnCompleted(continuation, state, token, flags);

    private void OnLocal()
    {
        ValueTask<AppendResult> local = _local;
        _local = default;
        AppendResult result = default;
        StorageException? failure = null;
        try
        {
            result = local.IsCompleted
                ? local.Result
                : throw new InvalidOperationException("Internal error: the append's result was read before the append completed.");
        }
        catch (StorageException fault)
        {
            failure = fault;
        }

        _leader!.OnLocal(this, result, failure);
    }

    /// <summary>A pool of at most <see cref="ReplicationPooledWaitersMax"/> waiters.</summary>
    internal sealed class Pool
    {
        private readonly FreeList<AppendWaiter> _free = new(ReplicationPooledWaitersMax);

        /// <summary>Resumes the callers that waited for a quorum.</summary>
        public AwakeningQueue Awakening { get; } = new();

        /// <summary>Rents a waiter. <paramref name="isDetached"/> means that no caller awaits the result (acks=0).</summary>
        public AppendWaiter Rent(SegmentLeader leader, bool isForQuorum, bool isDetached = false)
        {
            AppendWaiter waiter = _free.Take() ?? new AppendWaiter(this);
            waiter._leader = leader;
            waiter.IsForQuorum = isForQuorum;
            waiter._isDetached = isDetached;
            return waiter;
        }

        public void Return(AppendWaiter waiter)
        {
            waiter.NextDone = null;
            waiter.Sequence = null;
            _ = _free.Keep(waiter);
        }
    }
}
