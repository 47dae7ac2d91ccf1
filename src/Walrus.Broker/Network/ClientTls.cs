using System.IO.Pipelines;
using Microsoft.Extensions.Logging;
using Walrus.Broker.Configuration;
using Walrus.Broker.Node.Links;
using Walrus.Peers;

namespace Walrus.Broker.Network;

/// <summary>
/// TLS at the ports for clients and for HTTP: one port takes both kinds of connections, told apart by their first bytes, unless plain ones are refused.
/// </summary>
internal sealed partial class ClientTls : IDisposable
{
    /// <summary>The subject of a CA created by <c>walrus-cli certs</c>, which signs for one cluster only.</summary>
    private const string DedicatedAuthority = "CN=Walrus authority";

    private readonly NodeCertificates? _certificates;
    private readonly TimeProvider _time;

    /// <summary>Reads the certificates.</summary>
    /// <exception cref="NodeStartException">They cannot be used.</exception>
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

    /// <inheritdoc/>
    public void Dispose() => _certificates?.Dispose();

    [LoggerMessage(1707, LogLevel.Warning, "Every client certificate issued under '{Authority}' logs in as its common name, including "
        + "CN=admin. If that CA also issues certificates for other purposes, restrict the subjects with --client-cert-rules")]
    private static partial void LogUnrestricted(ILogger logger, string authority);
}
