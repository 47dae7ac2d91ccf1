using System.IO.Pipelines;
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

    /// <summary>Kestrel's default. After a restart, all clients connect at once and their handshakes wait for the CPU.</summary>
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(10);

    private readonly NodeCertificates? _certificates;
    private readonly TimeProvider _time;

    /// <summary>Loads the certificates.</summary>
    /// <exception cref="NodeStartException">The certificates are unusable.</exception>
    public ClientTls(NodeOptions options, TimeProvider time, ILogger<NodeCertificates> log)
    {
        _time = time;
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

    public DateTimeOffset? Expires => _certificates?.Tls.Expires;

    /// <summary>Performs the server side of the TLS handshake and returns the decrypted transport.</summary>
    /// <exception cref="System.Security.Authentication.AuthenticationException">The handshake failed.</exception>
    /// <exception cref="IOException">The client disconnected.</exception>
    /// <exception cref="OperationCanceledException">The handshake timed out.</exception>
    public async ValueTask<SecuredTransport> AcceptAsync(IDuplexPipe pipes, CancellationToken cancellationToken)
    {
        using CancellationTokenSource timeout = new(HandshakeTimeout, _time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        return await _certificates!.Tls.AcceptClientAsync(pipes, either.Token);
    }

    /// <summary>Reloads the certificates for new connections.</summary>
    /// <exception cref="NodeStartException">The files are unusable. The previous certificates stay in use.</exception>
    public void Reread() => _certificates?.Reread();

    /// <inheritdoc/>
    public void Dispose() => _certificates?.Dispose();

    [LoggerMessage(1707, LogLevel.Warning, "Every client certificate issued under '{Authority}' logs in as its common name, including "
        + "CN=admin. If that CA also issues certificates for other purposes, restrict the subjects with --client-cert-rules")]
    private static partial void LogUnrestricted(ILogger logger, string authority);
}
