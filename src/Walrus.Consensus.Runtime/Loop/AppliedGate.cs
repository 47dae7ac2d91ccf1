namespace Walrus.Consensus.Runtime;

/// <summary>Waits for this node's machine to apply an index. The loop reports progress; waiters add nothing to its work. Thread-safe.</summary>
internal sealed class AppliedGate
{
    private readonly ChangeSignal _changed = new();
    private long _applied;
    private volatile bool _isClosed;

    /// <summary>True when everything through <paramref name="index"/> is applied; false when the host stops before.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async ValueTask<bool> WaitAsync(LogIndex index, CancellationToken cancellationToken)
    {
        for (Task changed = _changed.Next(); !_isClosed && Volatile.Read(ref _applied) < index.Value; changed = _changed.Next())
        {
            await changed.WaitAsync(cancellationToken);
        }

        return Volatile.Read(ref _applied) >= index.Value;
    }

    /// <summary>Everything through <paramref name="applied"/> is applied.</summary>
    public void Reached(LogIndex applied)
    {
        if (Interlocked.Exchange(ref _applied, applied.Value) != applied.Value)
        {
            _changed.Raise();
        }
    }

    /// <summary>The host stops: ends all waits.</summary>
    public void Close()
    {
        _isClosed = true;
        _changed.Raise();
    }
}
