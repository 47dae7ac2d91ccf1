using Microsoft.Extensions.Logging;

namespace Walrus.Broker.Node.Clustering;

/// <summary>Runs a node's background loops. An unhandled exception in any loop is fatal for the node.</summary>
internal sealed partial class TaskSupervisor(ILogger<TaskSupervisor> log) : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource<Exception> _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<Task> _loops = [];

    /// <summary>Completes with the first unhandled exception.</summary>
    public Task<Exception> Failed => _failed.Task;

    /// <summary>Runs a loop until the supervisor is disposed.</summary>
    public void Run(string name, Func<CancellationToken, Task> loop) => _loops.Add(WatchAsync(name, loop));

    /// <summary>Cancels the loops and waits for them.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_loops);
        _stop.Dispose();
    }

    private async Task WatchAsync(string name, Func<CancellationToken, Task> loop)
    {
        CancellationToken stop = _stop.Token;
        await Task.Yield();
        try
        {
            await loop(stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // Normal shutdown.
        }
        catch (Exception defect)
        {
            LogDied(name, defect);
            _ = _failed.TrySetResult(defect);
        }
    }

    [LoggerMessage(1350, LogLevel.Critical, "The node must stop: the background task '{Loop}' failed with an unexpected exception")]
    private partial void LogDied(string loop, Exception defect);
}
