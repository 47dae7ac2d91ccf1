namespace Walrus.Client;

/// <summary>
/// Lets a record that may crash the process run alone (docs/internals/decisions/0066-crash-isolation.md). While the gate is closed, no
/// queue polls or starts an ordinary record. Suspects run one at a time. Thread-safe.
/// </summary>
internal sealed class IsolationGate
{
    private readonly Lock _gate = new();
    private readonly Turns _turns = new();
    private TaskCompletionSource _overdue = new(TaskCreationOptions.RunContinuationsAsynchronously);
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
    /// Bounds that wait, and then the time for which this suspect keeps the gate closed. A slow handler thus cannot stop the process.
    /// </param>
    /// <param name="time">The clock.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>Ends the isolation when it is disposed. Null while an earlier suspect runs beyond its limit.</returns>
    public async Task<IDisposable?> TryIsolateAsync(TimeSpan limit, TimeProvider time, CancellationToken cancellationToken)
    {
        Task overdue;
        lock (_gate)
        {
            _suspects++;
            overdue = _overdue.Task;
        }

        Isolation isolation = new(this, _turns.Join(default));
        try
        {
            await Task.WhenAny(isolation.Turn.Ready, overdue).WaitAsync(cancellationToken).ConfigureAwait(false);
            if (!isolation.Turn.Ready.IsCompleted)
            {
                isolation.Dispose();
                return null;
            }

            TaskCompletionSource drained = Close();
            await drained.Task.WaitAsync(limit, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
            drained.TrySetResult(); // The next suspect does not wait for the same slow handler again.
            isolation.Timer = time.CreateTimer(_ => MarkOverdue(isolation), state: null, limit, Timeout.InfiniteTimeSpan);
            return isolation;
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

    private void MarkOverdue(Isolation isolation)
    {
        lock (_gate)
        {
            if (!isolation.HasEnded)
            {
                isolation.IsOverdue = true;
                _overdue.SetResult();
                Open();
            }
        }
    }

    private void End(Isolation isolation)
    {
        lock (_gate)
        {
            isolation.HasEnded = true;
            if (isolation.IsOverdue)
            {
                _overdue = new(TaskCreationOptions.RunContinuationsAsynchronously);
            }

            _suspects--;
            if (_suspects == 0)
            {
                Open();
            }
        }
    }

    private void Open()
    {
        _closure?.Opened.SetResult();
        _closure = null;
    }

    private sealed class Closure
    {
        public TaskCompletionSource Drained { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Opened { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    private sealed class Isolation(IsolationGate gate, Turns.Turn turn) : IDisposable
    {
        public Turns.Turn Turn => turn;

        public ITimer? Timer { get; set; }

        public bool IsOverdue { get; set; }

        public bool HasEnded { get; set; }

        public void Dispose()
        {
            Timer?.Dispose();
            gate.End(this);
            turn.Dispose();
        }
    }
}
