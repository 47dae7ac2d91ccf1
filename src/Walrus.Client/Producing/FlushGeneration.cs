namespace Walrus.Client.Producing;

/// <summary>
/// Counts the pending writes that started between two flush calls (one generation). A flush waits only for its own and earlier generations,
/// so later writes cannot delay it. Guarded by the lock of <see cref="InFlightPuts"/>.
/// </summary>
internal sealed class FlushGeneration
{
    private readonly TaskCompletionSource _end = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private FlushGeneration? _next;
    private int _open;

    /// <summary>True if this and all earlier generations have no pending write.</summary>
    public bool IsIdle => _open == 0;

    /// <summary>Completes when this and all earlier generations have no pending write.</summary>
    public Task End => _end.Task;

    public void Enter() => _open++;

    /// <summary>
    /// Closes this generation at a flush, and returns a new one for later writes. The new generation cannot complete before this one.
    /// </summary>
    public FlushGeneration Close() => _next = new FlushGeneration { _open = 1 };

    public void Leave()
    {
        for (FlushGeneration? round = this; round is not null && --round._open == 0 && round._next is not null; round = round._next)
        {
            round._end.SetResult();
        }
    }
}
