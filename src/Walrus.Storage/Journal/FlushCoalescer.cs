namespace Walrus.Storage.Journal;

/// <summary>
/// Lets only one flush run at a time. All threads that arrive during a flush share the next one, so no thread waits for more than two
/// flushes.
/// </summary>
internal sealed class FlushCoalescer
{
    private readonly object _gate = new();
    private long _begun;
    private long _succeeded;
    private int _waiters;
    private bool _isRunning;

    /// <summary>
    /// Returns true if the caller must flush and then call <see cref="End"/>. Returns false if another thread's flush covered this call.
    /// </summary>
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

    /// <summary>
    /// Ends the caller's flush and wakes the waiting threads. If the flush failed, it covers none of them, so <see cref="TryBegin"/>
    /// returns true to each in turn.
    /// </summary>
    public void End(bool hasSucceeded)
    {
        lock (_gate)
        {
            _isRunning = false;
            _succeeded = hasSucceeded ? _begun : _succeeded;

            // Skip the cost of PulseAll when there are no waiters.
            if (_waiters > 0)
            {
                Monitor.PulseAll(_gate);
            }
        }
    }

    /// <summary>Waits until the running flush, if any, has ended.</summary>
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
