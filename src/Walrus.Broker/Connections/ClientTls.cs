using System.IO.Pipelines;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;
using Walrus.Broker.Hosting;
using Walrus.Broker.Links;
using Walrus.Broker.Options;
using Walrus.Peers;

namespace Walrus.Broker.Connections;

/// <summary>
/// TLS at the ports for clients and for HTTP: one port takes both kinds of connections, told apart by their first bytes, unless plain ones are refused.
/// </summary>
internal sealed class ClientTls : IDisposable
{
    private readonly NodeCertificates? _certificates;
    private readonly TimeProvider _time;

    /// <summary>Reads the certificates.</summary>
    /// <exception cref="NodeStartException">They cannot be used.</exception>
    public ClientTls(NodeOptions options, TimeProvider time, ILogger<NodeCertificates> log)
    {
        _time = time;
        IsRequired = options.ClientTls is not null && !options.ClientTlsTakesPlain;
        _certificates = options.ClientTls is { } files ? NodeCertificates.ForClients(files, time, log) : null;
    }

    /// <summary>True when plain connections of clients are refused.</summary>
    public bool IsRequired { get; }

    /// <summary>Whether there is a certificate to show.</summary>
    public bool IsOn => _certificates is not null;

    /// <summary>When it expires; null without one.</summary>
    public DateTimeOffset? Expires => _certificates?.Tls.Expires;

    /// <summary>Takes a client's hello; its bytes are read in the clear from the result.</summary>
    /// <exception cref="System.Security.Authentication.AuthenticationException">One side does not trust the other.</exception>
    /// <exception cref="IOException">The client went away.</exception>
    /// <exception cref="OperationCanceledException">It took too long.</exception>
    public async ValueTask<SecuredTransport> AcceptAsync(IDuplexPipe pipes, CancellationToken cancellationToken)
    {
        using CancellationTokenSource timeout = new(Limits.PeerHandshakeDefault, _time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        return await _certificates!.Tls.AcceptClientAsync(pipes, either.Token);
    }

    /// <summary>Handshakes from now on use what the files hold now; connections that stand go on.</summary>
    /// <exception cref="NodeStartException">They cannot be used: those that were read before stay.</exception>
    public void Reread() => _certificates?.Reread();

    /// <summary>The user that a client's certificate stands for; null without one.</summary>
    public static string? UserOf(in SecuredTransport transport) => transport.Certificate?.GetNameInfo(X509NameType.SimpleName, forIssuer: false) is { Length: > 0 } name ? name : null;

    /// <inheritdoc/>
    public void Dispose() => _certificates?.Dispose();
}
