using System.Net;
using System.Net.Sockets;

namespace Walrus.Client;

/// <summary>Probes all endpoints of all servers at once, in rounds, until one accepts clients.</summary>
internal sealed class ReplacementSearch : IDisposable
{
    /// <summary>The silent endpoint may be a load balancer, which passes some of the probes to the silent node.</summary>
    private const int ProbesOfSilentEndpoint = 3;

    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly WalrusClientOptions _options;
    private readonly IPEndPoint? _silent;
    private Wire? _found;
    private bool _isOver;

    public ReplacementSearch(WalrusClientOptions options, IPEndPoint? silent)
    {
        _options = options;
        _silent = silent;
        _ = RunAsync(_stop.Token);
    }

    public bool HasFound => Volatile.Read(ref _found) is not null;

    /// <summary>Returns the connection that was found, which the caller must dispose. Requires <see cref="HasFound"/>.</summary>
    public Wire Take()
    {
        lock (_lock)
        {
            Wire found = _found!;
            _found = null;
            _isOver = true;
            return found;
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isOver = true;
            _found?.Dispose();
        }

        _stop.Cancel();
        _stop.Dispose();
    }

    private async Task RunAsync(CancellationToken stop)
    {
        // Later rounds are longer, for a slow link, and so that a long pause does not fill the accept queue of the node.
        TimeSpan length = _options.SilenceTimeout / 2;
        while (!stop.IsCancellationRequested && !HasFound)
        {
            using CancellationTokenSource round = new();
            Task end = Task.Delay(length, _options.TimeProvider, stop);
            Task probes = Task.WhenAll((_options.AllServers ?? _options.Servers).Select(server => ProbeAsync(server, round.Token)));
            await end.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await round.CancelAsync().ConfigureAwait(false);
            await probes.ConfigureAwait(false);
            length = _options.SilenceTimeout;
        }
    }

    private async Task ProbeAsync(ServerAddress server, CancellationToken cancellationToken)
    {
        List<IPEndPoint> endpoints;
        try
        {
            endpoints = [.. await _options.Endpoints!.ResolveAsync(server, cancellationToken).ConfigureAwait(false)];
        }
        catch (Exception failure) when (failure is SocketException or OperationCanceledException)
        {
            return;
        }

        if (_silent is not null && endpoints.Contains(_silent))
        {
            endpoints.AddRange(Enumerable.Repeat(_silent, ProbesOfSilentEndpoint - 1));
        }

        await Task.WhenAll(endpoints.Select(endpoint => ProbeAsync(server, endpoint, cancellationToken))).ConfigureAwait(false);
    }

    private async Task ProbeAsync(ServerAddress server, IPEndPoint endpoint, CancellationToken cancellationToken)
    {
        Wire? wire = await NodeProbe.TryOpenAsync(server, endpoint, _options, cancellationToken).ConfigureAwait(false);
        lock (_lock)
        {
            if (_found is null && !_isOver)
            {
                _found = wire;
                return;
            }
        }

        wire?.Dispose();
    }
}
