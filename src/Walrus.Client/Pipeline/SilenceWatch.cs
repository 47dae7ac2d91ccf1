using System.Net.Sockets;

namespace Walrus.Client;

/// <summary>
/// Watches one connection, and carries out the decisions of <see cref="SilencePolicy"/>. While responses arrive, it only compares a counter
/// at each tick. While none is awaited, it has no timer.
/// </summary>
internal sealed class SilenceWatch : IDisposable
{
    private readonly WakeSignal _sent = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly WalrusClientOptions _options;
    private readonly Wire _wire;
    private readonly IWatchedConnection _connection;
    private readonly bool _isGreeting;
    private readonly Task<Wire?> _watching;
    private int _receives;
    private TcpStatus _tcp;

    public SilenceWatch(WalrusClientOptions options, Wire wire, IWatchedConnection connection, bool isGreeting = false)
    {
        _options = options;
        _wire = wire;
        _connection = connection;
        _isGreeting = isGreeting;
        _watching = options.SilenceTimeout == Timeout.InfiniteTimeSpan ? Task.FromResult<Wire?>(null) : RunAsync();
    }

    /// <summary>Signals that the connection now awaits a response.</summary>
    public void Wake() => _sent.Raise();

    /// <summary>Ends the watch. If it has left the node, returns an anonymous connection to another, which the caller owns.</summary>
    public async Task<Wire?> StopAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        _sent.Raise();
        return await _watching.ConfigureAwait(false);
    }

    /// <summary>Call <see cref="StopAsync"/> first.</summary>
    public void Dispose() => _stop.Dispose();

    private async Task<Wire?> RunAsync()
    {
        try
        {
            while (!_stop.IsCancellationRequested)
            {
                if (!_connection.AwaitsResponse)
                {
                    await _sent.WaitAsync().ConfigureAwait(false);
                    continue;
                }

                _receives = _wire.Receives;
                if (!await IsQuietAtNextTickAsync().ConfigureAwait(false))
                {
                    continue;
                }

                if (await WatchQuietAsync().ConfigureAwait(false) is { } replacement)
                {
                    Leave(replacement);
                    return replacement;
                }
            }
        }
        catch (Exception closed) when (closed is OperationCanceledException or ObjectDisposedException or SocketException)
        {
            // The connection has ended for another reason.
        }

        return null;
    }

    /// <summary>Runs from the first quiet tick. Returns the replacement, or null when the connection makes progress again.</summary>
    private async Task<Wire?> WatchQuietAsync()
    {
        SilencePolicy policy = new();
        using CancellationTokenSource probing = new();
        Task<bool>? probe = null;
        ReplacementSearch? search = null;
        try
        {
            do
            {
                SilenceDecision decision = policy.Tick(Observe(probe, search));
                if (decision.Leaves)
                {
                    return search!.Take();
                }

                if (decision.StartsProbe)
                {
                    _wire.SetFastKeepAlive(true);
                    probe = ProbeAsync(probing.Token);
                }

                if (decision.Searches)
                {
                    search ??= new ReplacementSearch(_options, _wire.Endpoint);
                }
                else
                {
                    search?.Dispose();
                    search = null;
                }
            }
            while (await IsQuietAtNextTickAsync().ConfigureAwait(false));

            _wire.SetFastKeepAlive(false);
            return null;
        }
        finally
        {
            search?.Dispose();
            await probing.CancelAsync().ConfigureAwait(false);
        }
    }

    private async Task<bool> IsQuietAtNextTickAsync()
    {
        TimeSpan tick = _options.SilenceTimeout / SilencePolicy.TicksPerTimeout;
        await Task.Delay(tick, _options.TimeProvider, _stop.Token).ConfigureAwait(false);
        await Task.Yield(); // Puts the tick behind the I/O completions that wait for the thread pool.
        if (_wire.Receives != _receives || !_connection.AwaitsResponse || _wire.HasUnreadBytes)
        {
            _tcp = default;
            return false;
        }

        TcpStatus earlier = _tcp;
        _tcp = _wire.ReadStatus();
        if (_tcp.IsUploadingSince(earlier))
        {
            _connection.OnUploadProgress();
            return false;
        }

        return true;
    }

    private SilenceFacts Observe(Task<bool>? probe, ReplacementSearch? search) => new()
    {
        IsProbePending = probe is not (null or { IsCompletedSuccessfully: true, Result: true }),
        IsHostSilent = _tcp.IsHostSilent,
        IsConnecting = _isGreeting || !_wire.IsEstablished,
        IsReportedSilent = _options.Endpoints!.IsReportedSilent(_wire.Endpoint),
        HasReplacement = search is { HasFound: true },
    };

    private async Task<bool> ProbeAsync(CancellationToken cancellationToken)
    {
        bool isAlive = await NodeProbe.IsAliveAsync(_wire.Address, _wire.Endpoint, _options, cancellationToken).ConfigureAwait(false);
        if (isAlive)
        {
            _options.Endpoints!.ReportAlive(_wire.Endpoint);
        }

        return isAlive;
    }

    private void Leave(Wire replacement)
    {
        bool isLoadBalancer = replacement.Endpoint.Equals(_wire.Endpoint);
        if (!isLoadBalancer)
        {
            _options.Endpoints!.ReportSilent(_wire.Endpoint);
        }

        _connection.Abort(new IOException($"the node has stopped responding, so the client moves to {replacement.Address}"));
    }
}
