using System.Threading.Tasks.Sources;

namespace Walrus;

/// <summary>
/// Applies a function to the results of pending tasks. Uses pooled continuations, to avoid allocating an async state machine per call.
/// Thread-safe.
/// </summary>
/// <typeparam name="TFrom">The source result type.</typeparam>
/// <typeparam name="TWith">The caller's state type.</typeparam>
/// <typeparam name="TTo">The mapped result type.</typeparam>
/// <param name="map">The mapping. Runs on the thread that completes the task.</param>
/// <param name="keptMax">The pool capacity.</param>
internal sealed class TaskMap<TFrom, TWith, TTo>(Func<TFrom, TWith, TTo> map, int keptMax)
{
    private readonly FreeList<Waiter> _free = new(keptMax);

    /// <summary>A task with the mapped result of <paramref name="task"/>, or with its exception. Await it once.</summary>
    public ValueTask<TTo> Apply(ValueTask<TFrom> task, TWith with)
    {
        if (task.IsCompletedSuccessfully)
        {
            return new ValueTask<TTo>(map(task.Result, with));
        }

        Waiter waiter = _free.Take() ?? new Waiter(this);
        return waiter.Begin(task, with);
    }

    /// <summary>The continuation of one pending task. It returns itself to the pool once the mapped result has been read.</summary>
    private sealed class Waiter : IValueTaskSource<TTo>
    {
        private readonly TaskMap<TFrom, TWith, TTo> _owner;
        private readonly Action _onDone;
        private ManualResetValueTaskSourceCore<TTo> _core;
        private ValueTask<TFrom> _task;
        private TWith? _with;

        public Waiter(TaskMap<TFrom, TWith, TTo> owner)
        {
            _owner = owner;
            _onDone = OnDone;
        }

        public ValueTask<TTo> Begin(ValueTask<TFrom> task, TWith with)
        {
            ValueTask<TTo> own = new(this, _core.Version); // Read the version first: this object may be reused during the call below.
            _with = with;
            _task = task;
            task.GetAwaiter().UnsafeOnCompleted(_onDone);
            return own;
        }

        public TTo GetResult(short token)
        {
            try
            {
                return _core.GetResult(token);
            }
            finally
            {
                _core.Reset();
                _ = _owner._free.Keep(this);
            }
        }

        public ValueTaskSourceStatus GetStatus(short token) => _core.GetStatus(token);

        public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
            _core.OnCompleted(continuation, state, token, flags);

        private void OnDone()
        {
            ValueTask<TFrom> task = _task;
            TWith with = _with!;
            _task = default;
            _with = default;
            TTo result;
            try
            {
                result = task.IsCompleted
                    ? _owner.Make(task.Result, with)
                    : throw new InvalidOperationException("Internal error: the task's result was read before the task completed.");
            }
            catch (Exception e)
            {
                _core.SetException(e);
                return;
            }

            _core.SetResult(result); // Outside the try block, which must not catch exceptions of continuations that run inline.
        }
    }

    private TTo Make(TFrom from, TWith with) => map(from, with);
}
