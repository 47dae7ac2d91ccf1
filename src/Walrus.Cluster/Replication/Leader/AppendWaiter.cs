using System.Threading.Tasks.Sources;
using Walrus.Storage;

namespace Walrus.Cluster.Replication;

/// <summary>
/// One append on its way: first into the local log, then, if it is to be acknowledged by a quorum, until it is committed. Pooled: it goes back when its result
/// is taken, which is once; one whose caller does not wait goes back when the local log has it.
/// </summary>
internal sealed class AppendWaiter : IValueTaskSource<AppendOutcome>, IAwakened
{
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

    /// <summary>Whether it waits for a quorum.</summary>
    public bool IsForQuorum { get; private set; }

    /// <summary>The entry's offset, once the local log has it.</summary>
    public Offset Offset { get; set; }

    /// <summary>Set when it is a producer's batch.</summary>
    public SegmentLeader.LocalAppend? Sequence { get; set; }

    /// <summary>The next one of those that are completed together.</summary>
    public AppendWaiter? NextDone { get; set; }

    /// <summary>The task of this use.</summary>
    public ValueTask<AppendOutcome> Task => new(this, _core.Version);

    /// <summary>Goes on when <paramref name="local"/> completes; perhaps within this call. Take <see cref="Task"/> before.</summary>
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
    /// Completes the append. A caller that waited for a quorum resumes on the thread pool, because a follower's answer arrives on the link's thread, which must
    /// not be held up. Other callers were already resumed by the local log on a suitable thread, and their continuation runs within this call; no lock may be
    /// held.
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
            result = local.IsCompleted ? local.Result : throw new InvalidOperationException("Called before the append was done.");
        }
        catch (StorageException fault)
        {
            failure = fault;
        }

        _leader!.OnLocal(this, result, failure);
    }

    /// <summary>Waiters of one host; keeps at most <see cref="Limits.ReplicationPooledWaitersMax"/>.</summary>
    internal sealed class Pool
    {
        private readonly FreeList<AppendWaiter> _free = new(Limits.ReplicationPooledWaitersMax);

        /// <summary>Resumes the callers that waited for a quorum.</summary>
        public AwakeningQueue Awakening { get; } = new();

        /// <summary>A waiter; <paramref name="isDetached"/> when its caller does not wait for it.</summary>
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
