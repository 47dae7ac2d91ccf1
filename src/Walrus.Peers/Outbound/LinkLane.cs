namespace Walrus.Peers;

/// <summary>One lane of a link: the loop that keeps one connection to the peer alive, and the door to the connection there is.</summary>
internal sealed class LinkLane(NodeId peer, PeerLane lane, PeerAddress first, Dialler dialler, Func<double> chance, PeerContext context) : IDisposable
{
    private readonly Lock _gate = new();
    private readonly LinkEvents _events = new(peer, lane, context);
    private readonly Backoff _backoff = new(Limits.PeerBackoffMin, Limits.PeerBackoffMax, chance);
    private readonly WakeSignal _due = new(); // Ends the pause between attempts; raised outside a pause, it cuts the next one.
    private readonly CancellationTokenSource _stopping = new();
    private PeerAddress _address = first;
    private volatile DialledConnection? _current;
    private volatile TaskCompletionSource _connected = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private CancellationTokenSource? _attempt;
    private (HandshakeRefusal Refusal, bool IsOurs) _lastRefusal;

    /// <summary>The connection there is; null while there is none.</summary>
    public DialledConnection? Current => _current;

    /// <summary>Completes when there is a connection.</summary>
    public Task Connected => _connected.Task;

    /// <summary>Dials and dials again until stopped. Never throws.</summary>
    public async Task RunAsync()
    {
        await using CancellationTokenRegistration stopped = _stopping.Token.UnsafeRegister(_ => _due.Raise(), null);
        while (!_stopping.IsCancellationRequested)
        {
            TimeSpan heldFor = TimeSpan.Zero;
            try
            {
                heldFor = await ConnectAsync();
            }
            catch (OperationCanceledException)
            {
                // Stopping, or the address changed in the middle of an attempt.
            }
            catch (Exception defect)
            {
                _events.Failed(defect);
            }

            TimeSpan pause;
            lock (_gate)
            {
                pause = _backoff.Next(wasStable: heldFor >= Limits.PeerStableAfter);
            }

            using ITimer over = context.Time.CreateTimer(_ => _due.Raise(), null, pause, Timeout.InfiniteTimeSpan);
            await _due.WaitAsync();
        }
    }

    /// <summary>The peer is somewhere else from here on.</summary>
    public void Move(PeerAddress address)
    {
        lock (_gate)
        {
            if (_address == address)
            {
                return;
            }

            _address = address;
            _backoff.Reset();
            _ = _attempt?.CancelAsync();
        }

        _current?.Close(LinkEndReason.AddressChanged);
        _due.Raise();
    }

    /// <summary>There is reason to believe that an attempt would succeed now: does not wait for the pause to end.</summary>
    public void Poke()
    {
        if (_current is null)
        {
            _due.Raise();
        }
    }

    /// <summary>Dials no more, and lets the connection end when what is in flight is answered and what is queued is sent.</summary>
    public async Task DrainAsync()
    {
        await _stopping.CancelAsync();
        DialledConnection? current;
        lock (_gate)
        {
            current = _current;
        }

        await (current?.DrainAsync() ?? Task.CompletedTask);
    }

    /// <summary>Dials no more, and ends the connection now.</summary>
    public void Close(LinkEndReason reason)
    {
        _ = _stopping.CancelAsync();
        lock (_gate)
        {
            _current?.Close(reason);
        }
    }

    /// <summary>After the loop has ended.</summary>
    public void Dispose() => _stopping.Dispose();

    /// <summary>One attempt, and the connection that comes of it to its end. Returns how long it held.</summary>
    private async Task<TimeSpan> ConnectAsync()
    {
        using CancellationTokenSource attempt = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token);
        PeerAddress address;
        lock (_gate)
        {
            address = _address;
            _attempt = attempt;
        }

        DialledConnection? connection;
        Verdict verdict;
        try
        {
            (connection, verdict) = await dialler.ConnectAsync(address, peer, lane, attempt.Token);
        }
        finally
        {
            lock (_gate)
            {
                _attempt = null;
            }
        }

        bool isNews = (verdict.Refusal, verdict.IsOurs) != _lastRefusal;
        _lastRefusal = (verdict.Refusal, verdict.IsOurs);
        if (connection is null)
        {
            _events.Refused(verdict, isNews);
            return TimeSpan.Zero;
        }

        long since = context.Time.GetTimestamp();
        try
        {
            await ServeAsync(connection, address, verdict.IsNewer);
        }
        finally
        {
            await connection.ReleaseAsync(ConnectionEnding.IsOrderly(connection.Reason));
        }

        return context.Time.GetElapsedTime(since);
    }

    private async Task ServeAsync(DialledConnection connection, PeerAddress address, bool isNewer)
    {
        context.Register(connection);
        if (isNewer)
        {
            context.Live.Outdate(connection.Peer);
        }

        if (!TryInstall(connection, address))
        {
            connection.Close(LinkEndReason.Stopping);
            await connection.RunAsync();
            return;
        }

        _events.Connected(connection.Peer);
        LinkEndReason reason = await connection.RunAsync();
        _connected = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _current = null;
        if (reason == LinkEndReason.Replaced)
        {
            _due.Raise(); // The next incarnation is there already.
        }
        else if (lane == PeerLane.Urgent && reason is (LinkEndReason.Silent or LinkEndReason.HalfFrame))
        {
            context.Live.Close(LinkEndReason.Silent, other => other is DialledConnection && other.Peer.Node == peer);
        }

        _events.Disconnected(connection);
    }

    private bool TryInstall(DialledConnection connection, PeerAddress address)
    {
        lock (_gate)
        {
            if (_stopping.IsCancellationRequested || _address != address)
            {
                return false;
            }

            _current = connection;
            _connected.TrySetResult();
            return true;
        }
    }
}
