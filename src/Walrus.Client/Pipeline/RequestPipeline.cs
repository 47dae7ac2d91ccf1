using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>Queues requests for the connection and enforces their timeouts.</summary>
internal sealed class RequestPipeline : IAsyncDisposable
{
    // One timer checks the timeouts of all requests. Its resolution is the request timeout divided by this number.
    private const int DeadlineSteps = 16;

    private readonly TimeProvider _time;
    private readonly TimeSpan _timeout;
    private readonly RequestQueue _queue;
    private readonly BrokerLink _link;
    private readonly RequestPool _pool = new();
    private readonly ITimer _timer;
    private readonly Action<object?, CancellationToken> _cancel;
    private int _isTimerArmed;

    public RequestPipeline(WalrusClientOptions options)
    {
        _time = options.TimeProvider;
        _timeout = options.RequestTimeout;
        long timeoutTicks = (long)(options.RequestTimeout.TotalSeconds * options.TimeProvider.TimestampFrequency);
        _queue = new RequestQueue(options.MaxInFlight, timeoutTicks) { ProgressExtendsTimeout = options.ProgressExtendsTimeout };
        ILogger logger = options.LoggerFactory?.CreateLogger(Log.Category) ?? NullLogger.Instance;
        _link = new BrokerLink(options, _queue, logger);
        _cancel = (state, token) => _queue.Cancel((PendingRequest)state!, token);
        _timer = _time.CreateTimer(
            static state => ((RequestPipeline)state!).Expire(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public BrokerLink Link => _link;

    public SingleRequest Rent() => _pool.Rent();

    /// <summary>Queues the request. The caller may then await it exactly once.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled already: nothing is sent.</exception>
    /// <exception cref="ObjectDisposedException">The client was disposed.</exception>
    public void Submit(SingleRequest request, CancellationToken cancellationToken)
    {
        SubmitCore(request, cancellationToken);
        request.Watch(Watch(request, cancellationToken));
    }

    /// <summary>Submits a batch and waits for it.</summary>
    public async Task<PutBatchResult> RunAsync(BatchRequest batch, CancellationToken cancellationToken)
    {
        // Register for cancellation before submitting. Otherwise the connection could send thousands of entries before this thread gets to
        // register.
        CancellationTokenRegistration registration = Watch(batch, cancellationToken);
        try
        {
            SubmitCore(batch, cancellationToken);
            return await batch.Task.ConfigureAwait(false);
        }
        finally
        {
            registration.Unregister();
        }
    }

    /// <summary>
    /// Closes the connection and fails all pending requests: unsent ones with <see cref="ObjectDisposedException"/>, and the others with an
    /// unknown outcome.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        ObjectDisposedException disposed = new(nameof(WalrusClient));
        ValueTask linkEnd = _link.DisposeAsync();
        _queue.Close(
            () => new ObjectDisposedException(nameof(WalrusClient)),
            request => BrokerLink.UnknownOutcome(_link.Address, request, disposed));
        await _timer.DisposeAsync().ConfigureAwait(false);
        await linkEnd.ConfigureAwait(false);
    }

    private void SubmitCore(PendingRequest request, CancellationToken cancellationToken)
    {
        _queue.Submit(request, _time.GetTimestamp(), cancellationToken);
        if (Volatile.Read(ref _isTimerArmed) == 0 && Interlocked.Exchange(ref _isTimerArmed, 1) == 0)
        {
            _timer.Change(_timeout, Timeout.InfiniteTimeSpan);
        }

        _link.Wake();
    }

    private CancellationTokenRegistration Watch(PendingRequest request, CancellationToken cancellationToken) =>
        cancellationToken.CanBeCanceled
            ? cancellationToken.UnsafeRegister(_cancel, request)
            : default;

    private void Expire()
    {
        // Clear the flag first, so that a request submitted during the scan rearms the timer.
        Volatile.Write(ref _isTimerArmed, 0);
        long now = _time.GetTimestamp();
        long? next = _queue.Expire(now, FailureOf);
        long? silent = _queue.SilentAt;
        if (silent <= now)
        {
            _link.Abort(new IOException($"no data was received from the broker for {_timeout * 2}"));
        }
        else if (silent is { } then)
        {
            // Schedule the dead-connection check even if every request has timed out. Otherwise the next request would be sent on a dead
            // connection and lost.
            next = Math.Min(next ?? then, then);
        }

        if (next is not { } earliest)
        {
            return;
        }

        TimeSpan left = _time.GetElapsedTime(_time.GetTimestamp(), earliest);
        TimeSpan step = _timeout / DeadlineSteps;
        Volatile.Write(ref _isTimerArmed, 1);
        // Never set the timer beyond one request timeout: a request submitted during the scan may have been missed, and expires by then.
        _timer.Change(left < step ? step : left < _timeout ? left : _timeout, Timeout.InfiniteTimeSpan);
    }

    private Exception FailureOf(PendingRequest request, bool mayBeSent)
    {
        if (!mayBeSent && _link.LastFailure is { } failure)
        {
            return new ConnectionFailedException(failure.Address, failure.Reason, failure.InnerException);
        }

        bool isUnknown = mayBeSent && !request.IsRepeatable;
        string what = request.WasSent ? "no response" : "could not be sent";
        return new RequestTimeoutException(
            $"{request.Description}: {what} within {_timeout} ({_link.Address})."
                + (isUnknown ? " It may still have taken effect." : string.Empty),
            isUnknown);
    }
}
