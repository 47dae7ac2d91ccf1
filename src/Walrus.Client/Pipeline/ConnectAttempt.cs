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
        if (probed is not null && _options.Security.Certificate is null)
        {
            return await OpenAsync(probed).ConfigureAwait(false);
        }

        probed?.Dispose(); // A certificate needs a new handshake.
        IPEndPoint[] endpoints = await _options.Endpoints!.ResolveAsync(address, _cancel.Token).ConfigureAwait(false);
        foreach (IPEndPoint endpoint in endpoints[..^1])
        {
            try
            {
                return await OpenAsync(new Wire(address, endpoint)).ConfigureAwait(false);
            }
            catch (SocketException)
            {
                // Try the name's next address.
            }
        }

        return await OpenAsync(new Wire(address, endpoints[^1])).ConfigureAwait(false);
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

    private async Task<Wire> OpenAsync(Wire wire)
    {
        using SilenceWatch watch = new(_options, wire, this);
        Task opening = ConnectAndLogInAsync(wire);
        await opening.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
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

        await opening.ConfigureAwait(false);
        return wire;
    }

    private async Task ConnectAndLogInAsync(Wire wire)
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
            throw new LoginFailedException(wire.Address, $"the broker's certificate is not trusted ({untrusted.Message})", untrusted);
        }

        if (security.Token is { } token)
        {
            await Login.ShowAsync(wire, wire.Address, token, _cancel.Token).ConfigureAwait(false);
        }
        else if (security is { User: { } user, Password: { } password })
        {
            await Login.RunAsync(wire, wire.Address, user, password, _cancel.Token).ConfigureAwait(false);
        }
    }
}
