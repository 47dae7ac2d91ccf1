namespace Walrus.Consensus.Runtime;

/// <summary>Lets callers wait until the local state machine has applied a log index. Thread-safe.</summary>
internal sealed class AppliedGate
{
    private readonly ChangeSignal _changed = new();
    private long _applied;
    private volatile bool _isClosed;

    /// <summary>Returns true once <paramref name="index"/> is applied, or false if the host stops first.</summary>
    public async ValueTask<bool> WaitAsync(LogIndex index, CancellationToken cancellationToken)
    {
        for (Task changed = _changed.Next(); !_isClosed && Volatile.Read(ref _applied) < index.Value; changed = _changed.Next())
        {
            await changed.WaitAsync(cancellationToken);
        }

        return Volatile.Read(ref _applied) >= index.Value;
    }

    public void Reached(LogIndex applied)
    {
        if (Interlocked.Exchange(ref _applied, applied.Value) != applied.Value)
        {
            _changed.Raise();
        }
    }

    /// <summary>Releases all waiters at shutdown.</summary>
    public void Close()
    {
        _isClosed = true;
        _changed.Raise();
    }
}
