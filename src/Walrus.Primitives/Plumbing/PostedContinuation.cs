using System.Threading.Tasks.Sources;

namespace Walrus;

/// <summary>A reusable slot for one continuation, which runs through <see cref="RunQueue.Post"/>.</summary>
internal sealed class PostedContinuation : IThreadPoolWorkItem
{
    private Action<object?>? _continuation;
    private object? _state;

    /// <summary>Posts a continuation. The previous one must have started.</summary>
    public void Post(Action<object?> continuation, object? state)
    {
        (_continuation, _state) = (continuation, state);
        RunQueue.Post(this);
    }

    /// <summary>
    /// Registers a continuation that is posted when <paramref name="core"/> completes. An awaiter with its own scheduler, as in the
    /// simulator, resumes there instead.
    /// </summary>
    public void OnCompleted<T>(
        ref ManualResetValueTaskSourceCore<T> core,
        Action<object?> continuation,
        object? state,
        short token,
        ValueTaskSourceOnCompletedFlags flags)
    {
        core.RunContinuationsAsynchronously = flags.HasFlag(ValueTaskSourceOnCompletedFlags.FlowExecutionContext)
            || SynchronizationContext.Current is not null
            || TaskScheduler.Current != TaskScheduler.Default;
        if (core.RunContinuationsAsynchronously)
        {
            core.OnCompleted(continuation, state, token, flags);
            return;
        }

        (_continuation, _state) = (continuation, state);
        core.OnCompleted(static self => RunQueue.Post((PostedContinuation)self!, preferLocal: true), this, token, default);
    }

    /// <inheritdoc/>
    void IThreadPoolWorkItem.Execute()
    {
        (Action<object?> continuation, object? state) = (_continuation!, _state);
        (_continuation, _state) = (null, null);
        continuation(state);
    }
}
