using System.Runtime.ExceptionServices;
using Microsoft.Extensions.Logging;

namespace Walrus.Client;

/// <summary>Stops a <see cref="QueueSession"/> at the first exception in any of its tasks, and reports it at once. Thread-safe.</summary>
internal sealed class SessionFaults(ConsumerSettings settings, ILogger log, CancellationTokenSource stopping)
{
    private Exception? _first;

    /// <summary>Runs one step of a task. The task continues after a fault, because running handlers still need it.</summary>
    public async Task RunAsync(Func<Task> step)
    {
        try
        {
            await step().ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // The session is ending.
        }
        catch (Exception failure)
        {
            await AddAsync(failure).ConfigureAwait(false);
        }
    }

    public void ReportPoll(WalrusException? failure) => settings.Health?.Report(Volatile.Read(ref _first) ?? failure);

    public void ThrowIfAny()
    {
        if (Volatile.Read(ref _first) is { } failure)
        {
            ExceptionDispatchInfo.Throw(failure);
        }
    }

    private async Task AddAsync(Exception failure)
    {
        if (Interlocked.CompareExchange(ref _first, failure, null) is not null)
        {
            return;
        }

        settings.Health?.Report(failure);
        await stopping.CancelAsync().ConfigureAwait(false);
        if (failure is not WalrusException)
        {
            log.Faulted(settings.Topic, settings.Group, failure);
        }
    }
}
