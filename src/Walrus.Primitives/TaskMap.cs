using System.Threading.Tasks.Sources;

namespace Walrus;

/// <summary>
/// Maps the results of tasks without allocating for each. An async method allocates for every call that waits, even with the runtime's pooling, which keeps one
/// object per processor: thousands of requests that wait for one flush would become garbage at once. Thread-safe.
/// </summary>
/// <typeparam name="TFrom">What the tasks give.</typeparam>
/// <typeparam name="TWith">What the caller knows beside it.</typeparam>
/// <typeparam name="TTo">What is made of both.</typeparam>
/// <param name="map">Makes it. Runs on the thread that completes the task.</param>
/// <param name="keptMax">Objects that are kept for reuse.</param>
public sealed class TaskMap<TFrom, TWith, TTo>(Func<TFrom, TWith, TTo> map, int keptMax)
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

    /// <summary>One task on its way. Goes back when its result is taken, which is once.</summary>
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
            ValueTask<TTo> own = new(this, _core.Version); // Before: it may be done, taken and used again within the call below.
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
                result = task.IsCompleted ? _owner.Make(task.Result, with) : throw new InvalidOperationException("Called before the task was done.");
            }
            catch (Exception e)
            {
                _core.SetException(e);
                return;
            }

            _core.SetResult(result); // Not within the try: it runs what the caller does next.
        }
    }

    private TTo Make(TFrom from, TWith with) => map(from, with);
}
