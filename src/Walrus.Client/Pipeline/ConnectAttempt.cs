using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;

namespace Walrus.Client;

/// <summary>One attempt to connect and log in to a server, within <see cref="WalrusClientOptions.ConnectTimeout"/>.</summary>
internal sealed class ConnectAttempt : IWatchedConnection, IDisposable
{
    private readonly WalrusClientOptions _options;
    private readonly CancellationTokenSource _timeout;
    private readonly CancellationTokenSource _cancel;
    private volatile Exception? _abortCause;

    public ConnectAttempt(WalrusClientOptions options, CancellationToken stop)
    {
        _options = options;
        _timeout = new CancellationTokenSource(options.ConnectTimeout, options.TimeProvider);
        _cancel = CancellationTokenSource.CreateLinkedTokenSource(_timeout.Token, stop);
    }

    /// <summary>Set if the attempt has failed because the node is silent. See <see cref="SilenceWatch.StopAsync"/>.</summary>
    public Wire? Replacement { get; private set; }

    bool IWatchedConnection.AwaitsResponse => true;

    /// <summary>Logs in on <paramref name="probed"/>, if it is given, and otherwise on the first endpoint that accepts.</summary>
    /// <exception cref="SocketException">The host is unreachable.</exception>
    /// <exception cref="IOException">The node is silent, ended the connection during the login, or does not speak TLS.</exception>
    /// <exception cref="LoginFailedException">The login or the certificate validation failed.</exception>
    /// <exception cref="OperationCanceledException">The attempt timed out or was stopped.</exception>
    public async Task<Wire> RunAsync(ServerAddress address, Wire? probed)
    {
        // A certificate needs a new handshake.
        if (probed is not null && _options.Security.Certificate is null
            && await TryOpenAsync(probed, greets: true, leavesEarly: false).ConfigureAwait(false))
        {
            return probed;
        }

        probed?.Dispose();
        IPEndPoint[] endpoints = await ResolveAsync(address).ConfigureAwait(false);
        bool leavesEarly = MayLeaveEarly(endpoints);
        foreach (IPEndPoint endpoint in endpoints[..^1])
        {
            try
            {
                return await OpenAsync(address, endpoint, leavesEarly).ConfigureAwait(false);
            }
            catch (SocketException)
            {
                // Try the name's next address.
            }
        }

        return await OpenAsync(address, endpoints[^1], leavesEarly).ConfigureAwait(false);
    }

    public void Dispose()
    {
        _cancel.Dispose();
        _timeout.Dispose();
    }

    void IWatchedConnection.OnUploadProgress()
    {
    }

    void IWatchedConnection.Abort(Exception cause)
    {
        _abortCause = cause;
        _ = _cancel.CancelAsync();
    }

    private async Task<IPEndPoint[]> ResolveAsync(ServerAddress address)
    {
        IReadOnlyList<ServerAddress> servers = _options.AllServers ?? _options.Servers;
        foreach (ServerAddress other in servers.Where(server => server != address))
        {
            _options.Endpoints!.Prefetch(other);
        }

        Task<IPEndPoint[]> resolving = _options.Endpoints!.ResolveAsync(address, _cancel.Token);
        if (servers.Count > 1 && _options.SilenceTimeout != Timeout.InfiniteTimeSpan)
        {
            Replacement = await SearchWhileResolvingAsync(resolving).ConfigureAwait(false);
        }

        if (Replacement is not null)
        {
            await _cancel.CancelAsync().ConfigureAwait(false);
            throw new IOException($"the DNS lookup has no result yet, so the client moves to {Replacement.Address}");
        }

        return await resolving.ConfigureAwait(false);
    }

    /// <summary>Returns a connection to another server if the lookup is overdue, or null when the lookup ends.</summary>
    private async Task<Wire?> SearchWhileResolvingAsync(Task resolving)
    {
        TimeSpan tick = _options.SilenceTimeout / SilencePolicy.TicksPerTimeout;
        if (await EndsWithinAsync(resolving, tick * SilencePolicy.LookupOverdueTicks).ConfigureAwait(false))
        {
            return null;
        }

        using ReplacementSearch search = new(_options, silent: null);
        while (!await EndsWithinAsync(resolving, tick).ConfigureAwait(false))
        {
            if (search.HasFound)
            {
                return search.Take();
            }
        }

        return null;
    }

    private async Task<bool> EndsWithinAsync(Task task, TimeSpan time)
    {
        await task.WaitAsync(time, _options.TimeProvider).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompleted;
    }

    /// <summary>
    /// Whether a late greeting is reason enough to move to another node. The kernel of a frozen node accepts connections, and a request
    /// that is unsafe to repeat could not move after it was sent.
    /// </summary>
    private bool MayLeaveEarly(IPEndPoint[] endpoints)
    {
        bool isProducer = _options.AllServers is not null; // It can repeat all its requests.
        bool hasHandshake = _options.Security is { UseTls: true } or { Token: not null } or { User: not null, Password: not null };
        if (isProducer || hasHandshake || _options.SilenceTimeout == Timeout.InfiniteTimeSpan)
        {
            return false;
        }

        // One IPv4 and one IPv6 address, as of localhost, are usually the same node.
        bool namesSeveralNodes = endpoints.CountBy(static endpoint => endpoint.AddressFamily).Any(static family => family.Value > 1);
        return _options.Servers.Count > 1 || namesSeveralNodes;
    }

    private async Task<Wire> OpenAsync(ServerAddress address, IPEndPoint endpoint, bool leavesEarly)
    {
        Wire wire = new(address, endpoint);
        if (await TryOpenAsync(wire, greets: true, leavesEarly).ConfigureAwait(false))
        {
            return wire;
        }

        // The node is not silent. On a new connection, the first request gets its error, such as "too many connections".
        wire.Dispose();
        wire = new Wire(address, endpoint);
        _ = await TryOpenAsync(wire, greets: false, leavesEarly: false).ConfigureAwait(false);
        return wire;
    }

    /// <summary>Returns false if the greeting has made the connection unusable. Disposes <paramref name="wire"/> if it throws.</summary>
    private async Task<bool> TryOpenAsync(Wire wire, bool greets, bool leavesEarly)
    {
        using SilenceWatch watch = new(_options, wire, this, leavesEarly);
        Task<bool> opening = ConnectAndLogInAsync(wire, greets);
        await ((Task)opening).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Replacement = await watch.StopAsync().ConfigureAwait(false);
        if (_abortCause is { } silent)
        {
            wire.Dispose();
            throw silent;
        }

        if (!opening.IsCompletedSuccessfully)
        {
            wire.Dispose();
            if (_timeout.IsCancellationRequested)
            {
                _options.Endpoints!.ReportSilent(wire.Endpoint); // The next attempt starts with another address of the name.
            }
        }

        return await opening.ConfigureAwait(false);
    }

    private async Task<bool> ConnectAndLogInAsync(Wire wire, bool greets)
    {
        ClientSecurity security = _options.Security;
        try
        {
            if (!wire.IsEstablished)
            {
                await wire.ConnectAsync(_options.RequestTimeout, security, _cancel.Token).ConfigureAwait(false);
            }
        }
        catch (AuthenticationException untrusted)
        {
            string cause = untrusted.GetBaseException().Message;
            throw new LoginFailedException(wire.Address, $"the broker's certificate is not trusted ({cause})", untrusted);
        }

        if (!greets)
        {
            await LogInAsync(wire).ConfigureAwait(false);
            return true;
        }

        if (await NodeProbe.GreetAsync(wire, _cancel.Token).ConfigureAwait(false) is not { } greeting)
        {
            return false;
        }

        await LogInAsync(wire).ConfigureAwait(false);
        wire.IsTooOld = await ReleaseCheck.IsTooOldAsync(wire, greeting, _cancel.Token).ConfigureAwait(false);
        return true;
    }

    private Task LogInAsync(Wire wire) => _options.Security switch
    {
        { Token: { } token } => Login.ShowAsync(wire, wire.Address, token, _cancel.Token),
        { User: { } user, Password: { } password } => Login.RunAsync(wire, wire.Address, user, password, _cancel.Token),
        _ => Task.CompletedTask,
    };
}
