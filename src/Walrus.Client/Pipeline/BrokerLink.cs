using System.Net.Sockets;
using Microsoft.Extensions.Logging;

namespace Walrus.Client;

/// <summary>
/// Connects on demand and fails over between servers. A background loop starts on first use. If the loop crashes, all later calls fail with
/// its exception.
/// </summary>
internal sealed class BrokerLink : IAsyncDisposable
{
    private readonly IReadOnlyList<ServerAddress> _servers;
    private readonly TimeSpan _connectTimeout;
    private readonly WalrusClientOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly RequestQueue _queue;
    private readonly Backoff _backoff;
    private readonly WakeSignal _work = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _lock = new();
    private Task? _loop;
    private Connection? _connection;
    private Wire? _replacement;
    private TaskCompletionSource? _attempt;
    private TaskCompletionSource? _pause;
    private volatile ConnectionFailedException? _lastFailure;
    private Exception? _death;
    private int _present;
    private volatile bool _isStopping;

    public BrokerLink(WalrusClientOptions options, RequestQueue queue, ILogger logger)
    {
        _servers = options.Servers;
        _connectTimeout = options.ConnectTimeout;
        _options = options;
        _time = options.TimeProvider;
        _logger = logger;
        _queue = queue;
        int seed = options.ReconnectJitterSeed ?? (int)options.TimeProvider.GetTimestamp();
        _backoff = new Backoff(options.ReconnectDelayMin, options.ReconnectDelayMax, new Random(seed).NextDouble);
    }

    /// <summary>The current server.</summary>
    public ServerAddress Address => _servers[Volatile.Read(ref _present)];

    /// <summary>Whether a connection is open. A network failure may not have been detected yet.</summary>
    public bool IsConnected => Volatile.Read(ref _connection) is not null;

    /// <summary>The last connection failure. Null while connected and before the first attempt.</summary>
    public ConnectionFailedException? LastFailure => _lastFailure;

    /// <summary>Signals that a request is queued.</summary>
    public void Wake()
    {
        if (Volatile.Read(ref _loop) is null)
        {
            Start();
        }

        _work.Raise();
    }

    /// <summary>Whether another server is configured to fail over to.</summary>
    public bool HasOthers => _servers.Count > 1;

    /// <summary>Connects without waiting for the backoff. Fails after each server has been tried once.</summary>
    /// <exception cref="ConnectionFailedException">The attempt failed.</exception>
    public Task ConnectAsync(CancellationToken cancellationToken)
    {
        Task attempt;
        lock (_lock)
        {
            if (_isStopping)
            {
                throw Disposed();
            }

            if (_death is not null)
            {
                throw Dead(_death);
            }

            if (_connection is not null)
            {
                return Task.CompletedTask;
            }

            _attempt ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            attempt = _attempt.Task;
            _pause?.TrySetResult();
            Start(); // Start the loop under the lock, so that a concurrent DisposeAsync cannot leave this connection attempt incomplete.
        }

        Wake();
        return attempt.WaitAsync(cancellationToken);
    }

    /// <summary>Closes the current connection. Idempotent requests are resent on the next connection.</summary>
    public void Abort(Exception cause)
    {
        Connection? connection;
        lock (_lock)
        {
            connection = _connection;
        }

        connection?.Abort(cause);
    }

    /// <summary>Closes the connection and waits for the loop to stop. Never throws, and may be called repeatedly.</summary>
    public async ValueTask DisposeAsync()
    {
        bool isFirst;
        Connection? connection;
        Task loop;
        lock (_lock)
        {
            isFirst = !_isStopping;
            _isStopping = true;
            connection = _connection;
            loop = _loop ?? Task.CompletedTask;
            _pause?.TrySetResult();
        }

        if (isFirst)
        {
            await _stop.CancelAsync().ConfigureAwait(false);
        }

        connection?.Stop();
        _work.Raise();
        await loop.ConfigureAwait(false);
        _stop.Dispose();
    }

    private void Start()
    {
        lock (_lock)
        {
            if (_loop is null && !_isStopping)
            {
                _loop = Task.Run(RunAsync, CancellationToken.None);
            }
        }
    }

    private async Task RunAsync()
    {
        try
        {
            while (!_isStopping)
            {
                if (!IsWanted())
                {
                    await _work.WaitAsync().ConfigureAwait(false);
                    continue;
                }

                await ConnectAndServeAsync().ConfigureAwait(false);
            }
        }
        catch (Exception cause)
        {
            Log.LoopDied(_logger, Address, cause);
            lock (_lock)
            {
                _death = cause;
            }

            _queue.Close(() => Dead(cause), request => UnknownOutcome(Address, request, cause));
        }
        finally
        {
            _replacement?.Dispose();
            TakeAttempt()?.TrySetException(_death is null ? Disposed() : Dead(_death));
        }
    }

    private async Task ConnectAndServeAsync()
    {
        (Connection? connection, ConnectionFailedException? failure) = await TryConnectAsync().ConfigureAwait(false);
        if (_isStopping)
        {
            connection?.Dispose();
        }
        else if (connection is not null)
        {
            await ServeAsync(connection).ConfigureAwait(false);
        }
        else
        {
            await FailAttemptAsync(failure!).ConfigureAwait(false);
        }
    }

    private async Task ServeAsync(Connection connection)
    {
        if (!Publish(connection))
        {
            connection.Dispose();
            return;
        }

        ServerAddress address = Address;
        Log.Connected(_logger, address);
        Exception cause = await connection.RunAsync().ConfigureAwait(false);
        Volatile.Write(ref _connection, null);
        bool isViolation = cause is ProtocolViolationException;
        bool isRejected = cause is ServerErrorException;
        PendingRequest? redirected = (cause as NodeOutOfServiceException)?.Rejected;
        _queue.Break(
            request => cause is LoginExpiredException || request == redirected || (request.IsRepeatable && !isViolation && !isRejected),
            request => isRejected || (isViolation && request.IsRepeatable) ? cause : UnknownOutcome(address, request, cause));
        if (_isStopping)
        {
            connection.Replacement?.Dispose();
            return;
        }

        GoToNext(connection.Replacement, cause);
        if (isViolation)
        {
            Log.ProtocolViolated(_logger, address, cause.Message);
        }
        else
        {
            Log.ConnectionLost(_logger, address, cause.Message);
        }

        if (connection.Replacement is not null || (connection.HasAnswered && !isViolation))
        {
            _backoff.Reset();
        }
        else
        {
            // Back off if the peer accepts connections and then drops them, to avoid a busy loop.
            await PauseAsync(_backoff.Next()).ConfigureAwait(false);
        }
    }

    /// <summary>Tries each server once, starting with the current one, and returns the last failure.</summary>
    private async Task<(Connection? Connection, ConnectionFailedException? Failure)> TryConnectAsync()
    {
        for (int tried = 1; ; tried++)
        {
            ServerAddress address = Address;
            (Connection? connection, Exception? failure) = await TryConnectAsync(address).ConfigureAwait(false);
            if (connection is not null)
            {
                return (connection, null);
            }

            string reason = failure is OperationCanceledException ? $"no response within {_connectTimeout}" : failure!.Message;
            ConnectionFailedException failed = new(address, reason, failure);
            if ((tried >= _servers.Count && _replacement is null) || _isStopping)
            {
                return (null, failed);
            }

            Log.ConnectFailed(_logger, address, reason, TimeSpan.Zero);
        }
    }

    /// <summary>Selects the server of <paramref name="replacement"/>, or the next one if there is none.</summary>
    private void GoToNext(Wire? replacement, Exception cause)
    {
        int next = (_present + 1) % _servers.Count;
        if (replacement is not null && _servers.Contains(replacement.Address))
        {
            next = _servers.Index().First(server => server.Item == replacement.Address).Index;
            _replacement = replacement;
        }
        else if (replacement is not null)
        {
            // The owner has another client for that server, and moves to it when its requests fail.
            replacement.Dispose();
            _queue.FailWaiting(() => new ConnectionFailedException(Address, cause.Message, cause));
        }

        Volatile.Write(ref _present, next);
    }

    /// <summary>Connects to one server. Selects another after a failure.</summary>
    private async Task<(Connection? Connection, Exception? Failure)> TryConnectAsync(ServerAddress address)
    {
        using ConnectAttempt attempt = new(_options, _stop.Token);
        Wire? probed = _replacement;
        _replacement = null;
        try
        {
            Wire wire = await attempt.RunAsync(address, probed).ConfigureAwait(false);
            return (new Connection(wire, _options, _queue, _work), null);
        }
        catch (Exception failure) when (failure is SocketException or OperationCanceledException or IOException or LoginFailedException)
        {
            GoToNext(attempt.Replacement, failure);
            return (null, failure);
        }
    }

    private async Task FailAttemptAsync(ConnectionFailedException failure)
    {
        TimeSpan pause = _backoff.Next();
        _lastFailure = failure;
        Log.ConnectFailed(_logger, failure.Address, failure.Reason, pause);
        TakeAttempt()?.TrySetException(failure.InnerException as LoginFailedException ?? (Exception)failure);
        if (failure.InnerException is LoginFailedException rejected)
        {
            _queue.FailWaiting(() => rejected); // Fail the queued requests now: retrying a rejected login would only make them time out.
        }

        await PauseAsync(pause).ConfigureAwait(false);
    }

    /// <summary>Makes a new connection the current one. Returns false if the client was disposed while connecting.</summary>
    private bool Publish(Connection connection)
    {
        lock (_lock)
        {
            if (_isStopping)
            {
                return false;
            }

            _connection = connection;
            _lastFailure = null;
        }

        TakeAttempt()?.TrySetResult();
        return true;
    }

    private bool IsWanted()
    {
        lock (_lock)
        {
            return _attempt is not null || _replacement is not null || _queue.HasWaiting;
        }
    }

    private TaskCompletionSource? TakeAttempt()
    {
        lock (_lock)
        {
            TaskCompletionSource? attempt = _attempt;
            _attempt = null;
            return attempt;
        }
    }

    private async Task PauseAsync(TimeSpan length)
    {
        TaskCompletionSource pause = new(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            if (_attempt is not null || _isStopping)
            {
                return;
            }

            _pause = pause;
        }

        using ITimer timer =
            _time.CreateTimer(static state => ((TaskCompletionSource)state!).TrySetResult(), pause, length, Timeout.InfiniteTimeSpan);
        await pause.Task.ConfigureAwait(false);
        lock (_lock)
        {
            _pause = null;
        }
    }

    private static ObjectDisposedException Disposed() => new(nameof(WalrusClient));

    private static InvalidOperationException Dead(Exception cause) =>
        new("The client is unusable, because its connection loop failed unexpectedly. See the inner exception.", cause);

    /// <summary>Creates the exception for a request that may already have been sent when the connection closed.</summary>
    internal static OutcomeUnknownException UnknownOutcome(ServerAddress address, PendingRequest request, Exception cause) => new(
        $"{request.Description}: the connection to {address} ended before the response arrived ({cause.Message}). "
        + request.Kind switch
        {
            Protocol.RequestKind.Get or Protocol.RequestKind.Take =>
                "The cursor may have moved past an entry that this client never received.",
            Protocol.RequestKind.Delete => "The topic may have been deleted.",
            Protocol.RequestKind.Seek => "The group's offsets may have been reset.",
            Protocol.RequestKind.Forget => "The group may have been deleted.",
            Protocol.RequestKind.Put or Protocol.RequestKind.Produce or Protocol.RequestKind.Append or Protocol.RequestKind.AppendAt =>
                "The entry may have been stored.",
            _ => "The request may have taken effect.",
        },
        cause);
}
