using System.Runtime.CompilerServices;

namespace Walrus.Cluster;

/// <summary>Waiting for a condition, and waiting for a time at most.</summary>
internal static class Waits
{
    /// <summary>Completes when <paramref name="isSo"/>, which is asked now and whenever <paramref name="signal"/> is raised.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public static async Task UntilAsync(this ChangeSignal signal, Func<bool> isSo, CancellationToken cancellationToken)
    {
        for (Task changed = signal.Next(); !isSo(); changed = signal.Next())
        {
            await changed.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Runs <paramref name="wait"/>, and cancels it after <paramref name="patience"/>; false then.</summary>
    /// <exception cref="OperationCanceledException">The caller's token was cancelled.</exception>
    public static async Task<bool> WithinAsync(this TimeProvider time, TimeSpan patience, Func<CancellationToken, Task> wait, CancellationToken cancellationToken)
    {
        using CancellationTokenSource over = new(patience, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(over.Token, cancellationToken);
        try
        {
            await wait(either.Token);
            return true;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }

    /// <summary>Awaits a loop that only cancellation may end; tells <paramref name="died"/> of any other exception, and throws it on.</summary>
    public static async Task ReportingDefectsAsync(this Task loop, Action<Exception> died, CancellationToken cancellationToken)
    {
        try
        {
            await loop;
        }
        catch (Exception defect) when (defect is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
        {
            died(defect);
            throw;
        }
    }

    /// <summary>Awaits the end of <paramref name="task"/>, whatever it is, on the caller's scheduler.</summary>
    public static ConfiguredTaskAwaitable Quietly(this Task task) => task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
}
