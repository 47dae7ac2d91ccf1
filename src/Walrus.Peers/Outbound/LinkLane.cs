namespace Walrus.Peers;

/// <summary>Maintains one outbound connection to a peer, reconnecting with backoff.</summary>
internal sealed class LinkLane(NodeId peer, PeerLane lane, PeerAddress first, Dialler dialler, Func<double> chance, PeerContext context)
    : IDisposable
{
    /// <summary>Initial reconnect backoff.</summary>
    public static readonly TimeSpan BackoffMin = TimeSpan.FromMilliseconds(50);

    /// <summary>Maximum reconnect backoff.</summary>
    public static readonly TimeSpan BackoffMax = TimeSpan.FromSeconds(2);

    /// <summary>Connection uptime after which the reconnect backoff resets.</summary>
    private static readonly TimeSpan StableAfter = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly LinkEvents _events = new(peer, lane, context);
    private readonly Backoff _backoff = new(BackoffMin, BackoffMax, chance);
    private readonly WakeSignal _due = new(); // Ends the current backoff delay, or skips the next one.
    private readonly CancellationTokenSource _stopping = new();
    private PeerAddress _address = first;
    private volatile OutboundConnection? _current;
    private volatile TaskCompletionSource _connected = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private CancellationTokenSource? _attempt;
    private (HandshakeError Rejection, bool IsOurs) _lastRejection;

    /// <summary>The current connection, or null while disconnected.</summary>
    public OutboundConnection? Current => _current;

    /// <summary>Completes when there is a connection.</summary>
    public Task Connected => _connected.Task;

    /// <summary>Connects and reconnects until stopped. Never throws.</summary>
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
                // The attempt was cancelled because reconnecting was stopped or the peer's address changed.
            }
            catch (Exception defect)
            {
                _events.Failed(defect);
            }

            TimeSpan pause;
            lock (_gate)
            {
                pause = _backoff.Next(wasStable: heldFor >= StableAfter);
            }

            using ITimer over = context.Time.CreateTimer(_ => _due.Raise(), null, pause, Timeout.InfiniteTimeSpan);
            await _due.WaitAsync();
        }
    }

    /// <summary>Changes the peer's address and reconnects.</summary>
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

    /// <summary>Reconnects immediately if disconnected, skipping the backoff delay.</summary>
    public void Poke()
    {
        if (_current is null)
        {
            _due.Raise();
        }
    }

    /// <summary>Stops reconnecting, and closes the connection after in-flight requests and queued frames are done.</summary>
    public async Task DrainAsync()
    {
        await _stopping.CancelAsync();
        OutboundConnection? current;
        lock (_gate)
        {
            current = _current;
        }

        await (current?.DrainAsync() ?? Task.CompletedTask);
    }

    /// <summary>Stops reconnecting and closes the connection immediately.</summary>
    public void Close(LinkEndReason reason)
    {
        _ = _stopping.CancelAsync();
        lock (_gate)
        {
            _current?.Close(reason);
        }
    }

    /// <summary>Call only after <see cref="RunAsync"/> has completed.</summary>
    public void Dispose() => _stopping.Dispose();

    /// <summary>
    /// Connects once and runs the connection until it closes. Returns how long it was open, or zero if connecting failed.
    /// </summary>
    private async Task<TimeSpan> ConnectAsync()
    {
        using CancellationTokenSource attempt = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token);
        PeerAddress address;
        lock (_gate)
        {
            address = _address;
            _attempt = attempt;
        }

        OutboundConnection? connection;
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

        bool isNew = (verdict.Rejection, verdict.IsOurs) != _lastRejection;
        _lastRejection = (verdict.Rejection, verdict.IsOurs);
        if (connection is null)
        {
            _events.Rejected(address, verdict, isNew);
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

    private async Task ServeAsync(OutboundConnection connection, PeerAddress address, bool isNewer)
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
            _due.Raise(); // The peer has already restarted, so reconnect without delay.
        }
        else if (lane == PeerLane.Urgent && reason is (LinkEndReason.Silent or LinkEndReason.HalfFrame))
        {
            context.Live.Close(LinkEndReason.Silent, other => other is OutboundConnection && other.Peer.Node == peer);
        }

        if (context.LacksRequiredProof(connection))
        {
            _due.Raise(); // A secret rotation is no failure, and a backoff could outlast the failure timeout.
        }

        _events.Disconnected(connection);
    }

    private bool TryInstall(OutboundConnection connection, PeerAddress address)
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
