namespace Walrus.Cluster.Queues;

/// <summary>
/// A response that is set once, possibly under a lock. Its awaiter resumes through the <see cref="RunQueue"/> of the thread that sets it,
/// whereas a <see cref="TaskCompletionSource"/> would wake the thread pool. Any thread may set it, but only one may await it.
/// </summary>
internal sealed class PostedResponse<T>
{
    private readonly WakeSignal _signal = new();
    private T? _response;
    private int _isSet;

    public Task<T> Task => field ??= WaitAsync();

    /// <summary>Ignores every response after the first.</summary>
    public void Set(T response)
    {
        if (Interlocked.Exchange(ref _isSet, 1) == 0)
        {
            _response = response;
            _signal.Raise();
        }
    }

    private async Task<T> WaitAsync()
    {
        await _signal.WaitAsync();
        return _response!;
    }
}
