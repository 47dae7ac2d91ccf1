namespace Walrus.Cluster.Queues;

/// <summary>The records of one partition that await a redelivery or their dead letter. No I/O; not thread-safe.</summary>
internal sealed class FailedRecords
{
    private readonly Dictionary<Offset, (FailedDelivery Failure, TimeSpan Due)> _all = [];

    // Each record is in one of these four sets.
    private readonly SortedSet<(TimeSpan Due, Offset At)> _delayed = [];
    private readonly SortedSet<Offset> _ready = [];
    private readonly SortedSet<Offset> _lastAttempts = [];
    private readonly SortedSet<Offset> _dead = [];
    private int _deliveryLimit = int.MaxValue;

    public int Count => _all.Count;

    /// <summary>Each record with the end of its backoff, or zero.</summary>
    public IEnumerable<(FailedDelivery Failure, TimeSpan Due)> All => _all.Values;

    /// <summary>The records that can be delivered with others, in offset order.</summary>
    public IReadOnlyCollection<Offset> Ready => _ready;

    /// <summary>The records that can be delivered once more, in offset order.</summary>
    public IReadOnlyCollection<Offset> LastAttempts => _lastAttempts;

    public IReadOnlyCollection<Offset> Dead => _dead;

    public TimeSpan? NextDue => _delayed.Count == 0 ? null : _delayed.Min.Due;

    public FailedDelivery? Find(Offset at) => _all.TryGetValue(at, out (FailedDelivery Failure, TimeSpan Due) item) ? item.Failure : null;

    /// <summary>The records in backoff.</summary>
    public IEnumerable<Offset> Delayed => _delayed.Select(static item => item.At);

    /// <summary>Returns the end of a record's backoff, or zero.</summary>
    public TimeSpan DueOf(Offset at) => _all.GetValueOrDefault(at).Due;

    /// <summary>Converts the backoffs that were loaded from the log to the monotonic clock.</summary>
    public void ResumeBackoffs(TimeSpan now, DateTimeOffset wallTime)
    {
        foreach ((FailedDelivery failure, _) in All.Where(static item => item.Failure.Backoff != default).ToArray())
        {
            TimeSpan remaining = failure.Backoff.RemainingAt(wallTime);
            Set(failure with { Backoff = default }, remaining > TimeSpan.Zero ? now + remaining : default);
        }
    }

    /// <summary>True if the record is in backoff or awaits its dead letter.</summary>
    public bool IsWithheld(Offset at) => _all.ContainsKey(at) && !_ready.Contains(at) && !_lastAttempts.Contains(at);

    /// <summary>A record that is already beyond a new limit still gets its last attempt.</summary>
    public void SetDeliveryLimit(int limit)
    {
        _deliveryLimit = limit;
        foreach ((FailedDelivery failure, TimeSpan due) in All.ToArray())
        {
            Set(failure, due);
        }
    }

    public void Set(FailedDelivery failure, TimeSpan due = default)
    {
        Remove(failure.Offset);
        _all[failure.Offset] = (failure, due);
        if (failure.Kind != FailureKind.Retry)
        {
            _dead.Add(failure.Offset);
        }
        else if (due != TimeSpan.Zero)
        {
            _delayed.Add((due, failure.Offset));
        }
        else
        {
            (failure.Count + 1 >= _deliveryLimit ? _lastAttempts : _ready).Add(failure.Offset);
        }
    }

    public void Remove(Offset at)
    {
        if (_all.Remove(at, out (FailedDelivery Failure, TimeSpan Due) item))
        {
            _delayed.Remove((item.Due, at));
            _ready.Remove(at);
            _lastAttempts.Remove(at);
            _dead.Remove(at);
        }
    }

    /// <summary>Ends the backoffs that are due. Returns true if there were any.</summary>
    public bool Advance(TimeSpan now)
    {
        int before = _delayed.Count;
        while (NextDue <= now)
        {
            Set(_all[_delayed.Min.At].Failure);
        }

        return _delayed.Count < before;
    }
}
