using System.Threading.Tasks.Sources;

namespace Walrus.Storage.Journal;

/// <summary>
/// A pooled completion source for one append. Its task must be awaited only once. Continuations never run on the commit thread.
/// </summary>
internal sealed class AppendRequest : IValueTaskSource<AppendResult>, IAwakened
{
    /// <summary>Capacity of the append request pool.</summary>
    public const int PooledRequestsMax = 4_096;

    private const int Fresh = 0;
    private const int Awaited = 1;
    private const int Done = 2;
    private readonly Pool _pool;
    private ManualResetValueTaskSourceCore<AppendResult> _core;
    private AppendResult _result;
    private Exception? _fault;
    private int _stage;

    private AppendRequest(Pool pool) => _pool = pool;

    /// <summary>The index of this append's first entry in its batch.</summary>
    public int IndexInBatch { get; private set; }

    public int Count { get; private set; }

    public ValueTask<AppendResult> Task => new(this, _core.Version);

    /// <summary>Completes the append. A caller that already awaits it is resumed on the thread pool.</summary>
    public void SetResult(Offset batchBase, Durability reached)
    {
        _result = new AppendResult(batchBase + IndexInBatch, Count, reached);
        Finish();
    }

    public void SetException(Exception fault)
    {
        _fault = fault;
        Finish();
    }

    /// <inheritdoc/>
    public void Resume() => Complete(mayRunHere: true);

    public AppendResult GetResult(short token)
    {
        try
        {
            return _core.GetResult(token);
        }
        finally
        {
            _core.Reset();
            _fault = null;
            _stage = Fresh;
            _pool.Return(this);
        }
    }

    public ValueTaskSourceStatus GetStatus(short token) => _core.GetStatus(token);

    public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags)
    {
        _ = Interlocked.CompareExchange(ref _stage, Awaited, Fresh);
        _core.OnCompleted(continuation, state, token, flags);
    }

    private void Finish()
    {
        if (Interlocked.Exchange(ref _stage, Done) == Awaited)
        {
            _pool.Awakening.Add(this);
        }
        else
        {
            // No caller is awaiting yet. A caller that starts to await concurrently must not resume on the commit thread.
            Complete(mayRunHere: false);
        }
    }

    private void Complete(bool mayRunHere)
    {
        _core.RunContinuationsAsynchronously = !mayRunHere;
        if (_fault is { } fault)
        {
            _core.SetException(fault);
        }
        else
        {
            _core.SetResult(_result);
        }
    }

    /// <summary>An engine's pool of reusable append requests. Keeps at most <see cref="PooledRequestsMax"/>.</summary>
    internal sealed class Pool
    {
        private readonly FreeList<AppendRequest> _free = new(PooledRequestsMax);

        /// <summary>Runs the continuations of completed requests.</summary>
        public AwakeningQueue Awakening { get; } = new();

        public AppendRequest Rent(int indexInBatch, int count)
        {
            AppendRequest request = _free.Take() ?? new AppendRequest(this);
            request.IndexInBatch = indexInBatch;
            request.Count = count;
            return request;
        }

        public void Return(AppendRequest request) => _ = _free.Keep(request);
    }
}
