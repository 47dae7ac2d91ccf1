namespace Walrus.Client.Producing;

/// <summary>
/// The puts between two flushes. A flush ends the round and waits for it and those before, not for what others put meanwhile, which may never pause. For use
/// under the lock of <see cref="OpenPuts"/>.
/// </summary>
internal sealed class PutRound
{
    private readonly TaskCompletionSource _end = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private PutRound? _next;
    private int _open;

    /// <summary>True when there is nothing to wait for, in this round and those before.</summary>
    public bool IsIdle => _open == 0;

    /// <summary>Completes when all its puts have ended, and those of the rounds before.</summary>
    public Task End => _end.Task;

    /// <summary>One more put.</summary>
    public void Enter() => _open++;

    /// <summary>Ends the round; gives the next one, which is not idle before this one is.</summary>
    public PutRound Close() => _next = new PutRound { _open = 1 };

    /// <summary>One of its puts has ended.</summary>
    public void Leave()
    {
        for (PutRound? round = this; round is not null && --round._open == 0 && round._next is not null; round = round._next)
        {
            round._end.SetResult();
        }
    }
}
