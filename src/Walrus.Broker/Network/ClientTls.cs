using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;
using Walrus.Broker.Configuration;
using Walrus.Broker.Node.Links;
using Walrus.Peers;

namespace Walrus.Broker.Network;

/// <summary>TLS for the client and HTTP listeners. One port can serve both TLS and plaintext connections.</summary>
internal sealed partial class ClientTls : IDisposable
{
    /// <summary>
    /// The subject of a CA created by <c>walrus-cli certs</c>. Such a CA signs for one cluster only, so all its certificates can be
    /// trusted. Any other CA causes a warning unless <c>--client-cert-rules</c> is set.
    /// </summary>
    private const string DedicatedAuthority = "CN=Walrus authority";

    private const int CertificateCharsMax = 500;

    /// <summary>Kestrel's default. After a restart, all clients connect at once and their handshakes wait for the CPU.</summary>
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan RepeatInterval = TimeSpan.FromMinutes(1);

    private readonly NodeCertificates? _certificates;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly LogLevel _untrustedLevel;
    private volatile Logged? _lastUntrusted;

    /// <summary>Loads the certificates.</summary>
    /// <exception cref="NodeStartException">The certificates are unusable.</exception>
    public ClientTls(NodeOptions options, TimeProvider time, ILogger<NodeCertificates> log)
    {
        (_time, _log) = (time, log);
        _untrustedLevel = options.ClientCertificates is { IsNone: true } ? LogLevel.Debug : LogLevel.Warning;
        IsRequired = options.ClientTls is not null && !options.ClientTlsTakesPlain;
        _certificates = options.ClientTls is { } files ? NodeCertificates.ForClients(files, time, log) : null;
        if (options.ClientCertificates is null
            && _certificates?.Tls.AuthoritySubjects.FirstOrDefault(static subject => subject != DedicatedAuthority) is { } shared)
        {
            LogUnrestricted(log, shared);
        }
    }

    /// <summary>Whether plaintext client connections are rejected.</summary>
    public bool IsRequired { get; }

    /// <summary>Whether a server certificate is configured.</summary>
    public bool IsOn => _certificates is not null;

    /// <inheritdoc cref="NodeCertificates.Expiries"/>
    public IEnumerable<CertificateExpiry> Expiries => _certificates?.Expiries ?? [];

    /// <summary>Performs the server side of the TLS handshake and returns the decrypted transport.</summary>
    /// <exception cref="System.Security.Authentication.AuthenticationException">The handshake failed.</exception>
    /// <exception cref="IOException">The client disconnected.</exception>
    /// <exception cref="OperationCanceledException">The handshake timed out.</exception>
    public async ValueTask<SecuredTransport> AcceptAsync(ConnectionContext connection, CancellationToken cancellationToken)
    {
        using CancellationTokenSource timeout = new(HandshakeTimeout, _time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        return await _certificates!.Tls.AcceptClientAsync(connection, OnUntrusted, either.Token);

        // The client chose the certificate's names.
        void OnUntrusted(string certificate)
        {
            string text = string.Concat(certificate.Take(CertificateCharsMax).Select(static one => char.IsControl(one) ? '?' : one));

            // A misconfigured client reconnects many times a second.
            if (_lastUntrusted is not { } last || last.Text != text || _time.GetElapsedTime(last.At) >= RepeatInterval)
            {
                _lastUntrusted = new Logged(text, _time.GetTimestamp());
                LogUntrusted(_log, _untrustedLevel, connection.RemoteEndPoint, text);
            }
        }
    }

    /// <summary>Reloads the certificates for new connections.</summary>
    /// <exception cref="NodeStartException">The files are unusable. The previous certificates stay in use.</exception>
    public void Reread() => _certificates?.Reread();

    /// <inheritdoc/>
    public void Dispose() => _certificates?.Dispose();

    [LoggerMessage(1707, LogLevel.Warning, "Every client certificate issued under '{Authority}' gets the grants of its common name, "
        + "unless that user logs in by password or token. If that CA also serves other purposes, set --client-cert-rules")]
    private static partial void LogUnrestricted(ILogger logger, string authority);

    [LoggerMessage(
        EventId = 1708,
        Message = "The client at {Address} has an untrusted certificate, which does not log it in: {Certificate}. "
            + "Give the client a valid certificate of a CA in ca.crt, or a password")]
    private static partial void LogUntrusted(ILogger logger, LogLevel level, EndPoint? address, string certificate);

    private sealed record Logged(string Text, long At);
}
