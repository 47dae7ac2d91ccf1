namespace Walrus.ObjectStorage;

/// <summary>
/// Runs file system calls on a bounded number of background threads. A call to a hung network mount cannot be interrupted, so it must not
/// occupy a thread of the pool. Thread-safe.
/// </summary>
#pragma warning disable CA1001 // The semaphore has no wait handle, and a hung call may release it at any later time.
internal sealed class BlockingCalls
#pragma warning restore CA1001
{
    public const int ThreadsMax = 16;

    private const TaskCreationOptions OwnThread =
        TaskCreationOptions.LongRunning | TaskCreationOptions.DenyChildAttach | TaskCreationOptions.RunContinuationsAsynchronously;

    private readonly SemaphoreSlim _threads = new(ThreadsMax);

    /// <summary>Completes when the call has returned. The token cancels only a call that still waits for a thread.</summary>
    public async Task<T> RunAsync<T>(Func<T> call, CancellationToken cancellationToken)
    {
        await _threads.WaitAsync(cancellationToken);
        try
        {
            return await Task.Factory.StartNew(call, cancellationToken, OwnThread, TaskScheduler.Default);
        }
        finally
        {
            _threads.Release();
        }
    }
}
