namespace Walrus.Client;

/// <summary>
/// Lets a record that may crash the process run alone (docs/internals/decisions/0066-crash-isolation.md). While the gate is closed, no
/// queue polls or starts an ordinary record. Suspects run one at a time. Thread-safe.
/// </summary>
internal sealed class IsolationGate
{
    private readonly Lock _gate = new();
    private readonly Turns _turns = new();
    private Closure? _closure;
    private int _inside;
    private int _suspects;

    public bool IsClosed => Volatile.Read(ref _closure) is not null;

    /// <summary>Waits until the gate is open, and enters for one poll. Call <see cref="Exit"/> after the poll.</summary>
    public async ValueTask EnterAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            Task opened;
            lock (_gate)
            {
                if (_closure is null)
                {
                    _inside++;
                    return;
                }

                opened = _closure.Opened.Task;
            }

            await opened.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Counts the ordinary records of a poll that has entered.</summary>
    public void Add(int records)
    {
        lock (_gate)
        {
            _inside += records;
        }
    }

    public void Exit(int count)
    {
        lock (_gate)
        {
            _inside -= count;
            if (_inside == 0)
            {
                _closure?.Drained.TrySetResult();
            }
        }
    }

    /// <summary>Closes the gate after the earlier suspects, and waits until all ordinary records have left.</summary>
    /// <param name="limit">
    /// Bounds each of these waits, and then the time for which this suspect keeps the gate closed. A slow handler thus cannot stop the
    /// process.
    /// </param>
    /// <param name="turnLimit">Bounds the time for which this suspect keeps later suspects waiting.</param>
    /// <param name="time">The clock.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>Ends the isolation when it is disposed. Null if an earlier suspect is too slow.</returns>
    public async Task<IDisposable?> TryIsolateAsync(
        TimeSpan limit, TimeSpan turnLimit, TimeProvider time, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            _suspects++;
        }

        Isolation isolation = new(this, _turns.Join(default));
        try
        {
            await isolation.Turn.Ready.WaitAsync(2 * limit, time, cancellationToken).ConfigureAwait(false);
            TaskCompletionSource drained = Close();
            await drained.Task.WaitAsync(limit, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
            drained.TrySetResult(); // The next suspect does not wait for the same slow handler again.
            isolation.Timers.Add(time.CreateTimer(_ => Open(), state: null, limit, Timeout.InfiniteTimeSpan));
            isolation.Timers.Add(time.CreateTimer(_ => isolation.Dispose(), state: null, turnLimit, Timeout.InfiniteTimeSpan));
            return isolation;
        }
        catch (TimeoutException)
        {
            isolation.Dispose();
            return null;
        }
        catch
        {
            isolation.Dispose();
            throw;
        }
    }

    private TaskCompletionSource Close()
    {
        lock (_gate)
        {
            _closure ??= new Closure();
            if (_inside == 0)
            {
                _closure.Drained.TrySetResult();
            }

            return _closure.Drained;
        }
    }

    private void Open()
    {
        lock (_gate)
        {
            _closure?.Opened.SetResult();
            _closure = null;
        }
    }

    private void RemoveSuspect()
    {
        lock (_gate)
        {
            _suspects--;
            if (_suspects == 0)
            {
                Open();
            }
        }
    }

    private sealed class Closure
    {
        public TaskCompletionSource Drained { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Opened { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    private sealed class Isolation(IsolationGate gate, Turns.Turn turn) : IDisposable
    {
        private bool _isDisposed;

        public Turns.Turn Turn => turn;

        public List<ITimer> Timers { get; } = [];

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _isDisposed, true))
            {
                return;
            }

            Timers.ForEach(static timer => timer.Dispose());
            gate.RemoveSuspect();
            turn.Dispose();
        }
    }
}
