namespace Walrus.Storage.Journal;

/// <summary>
/// Lets one flush run at a time, and has all threads that wait for it share the next. So no thread waits for more than two flushes; under a plain lock, one
/// that flushes again and again would keep the others out.
/// </summary>
internal sealed class FlushTurns
{
    private readonly object _gate = new();
    private long _begun;
    private long _succeeded;
    private int _waiters;
    private bool _isRunning;

    /// <summary>True when the caller is to flush now; <see cref="End"/> follows. False when a flush that began after this call has succeeded.</summary>
    public bool TryBegin()
    {
        lock (_gate)
        {
            long next = _begun + 1;
            while (_succeeded < next)
            {
                if (!_isRunning)
                {
                    _isRunning = true;
                    _begun++;
                    return true;
                }

                AwaitEnd();
            }

            return false;
        }
    }

    /// <summary>Ends the turn that <see cref="TryBegin"/> gave. After a failure each waiting thread gets a turn of its own.</summary>
    public void End(bool hasSucceeded)
    {
        lock (_gate)
        {
            _isRunning = false;
            _succeeded = hasSucceeded ? _begun : _succeeded;

            // A pulse calls into the runtime, and a lone durable append would wait for that.
            if (_waiters > 0)
            {
                Monitor.PulseAll(_gate);
            }
        }
    }

    /// <summary>Waits for the end of the flush that runs now, if there is one.</summary>
    public void AwaitRunning()
    {
        lock (_gate)
        {
            long running = _begun;
            while (_isRunning && _begun == running)
            {
                AwaitEnd();
            }
        }
    }

    private void AwaitEnd()
    {
        _waiters++;
        _ = Monitor.Wait(_gate);
        _waiters--;
    }
}
