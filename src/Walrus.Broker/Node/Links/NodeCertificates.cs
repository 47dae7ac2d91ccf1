using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Walrus.Broker.Configuration;
using Walrus.Peers;

namespace Walrus.Broker.Node.Links;

/// <summary>
/// The certificates that ports of the node use, those for nodes and those for clients, as their files hold them: read again when these have changed, which is
/// looked at every <see cref="Limits.CertificateLookInterval"/>, and on request. Files that cannot be used, perhaps because only some of them are written yet,
/// change nothing.
/// </summary>
internal sealed partial class NodeCertificates : IDisposable
{
    private readonly PeerTlsFiles _files;
    private readonly string _flag;
    private readonly ILogger _log;
    private readonly ITimer _looks;
    private byte[]? _seen;

    private NodeCertificates(PeerTlsFiles files, string flag, bool takesPlain, TimeProvider time, ILogger log)
    {
        _files = files;
        _flag = flag;
        _log = log;
        _seen = Fingerprint();
        Tls = Guard(() => PeerTls.FromPemFiles(files.Certificate, files.Key, files.Authorities, takesPlain));
        _looks = time.CreateTimer(static state => ((NodeCertificates)state!).Look(), this, Limits.CertificateLookInterval, Limits.CertificateLookInterval);
    }

    /// <summary>What handshakes use; the same object for as long as the node runs.</summary>
    public PeerTls Tls { get; }

    /// <summary>Reads those between nodes for the first time.</summary>
    /// <exception cref="NodeStartException">They cannot be used.</exception>
    public static NodeCertificates BetweenNodes(PeerTlsFiles files, bool takesPlain, TimeProvider time, ILogger<NodeCertificates> log) =>
        new(files, "--peer-cert: the files of TLS between nodes", takesPlain, time, log);

    /// <summary>Reads those for clients for the first time.</summary>
    /// <exception cref="NodeStartException">They cannot be used.</exception>
    public static NodeCertificates ForClients(PeerTlsFiles files, TimeProvider time, ILogger<NodeCertificates> log) =>
        new(files, "--certs-dir: the files of TLS with clients", takesPlain: false, time, log);

    /// <summary>Handshakes from now on use what the files hold now; connections that stand go on.</summary>
    /// <exception cref="NodeStartException">They cannot be used: what was read before stays.</exception>
    public void Reread() => Guard(() =>
    {
        Tls.Reread(_files.Certificate, _files.Key, _files.Authorities);
        return Tls;
    });

    /// <inheritdoc/>
    public void Dispose()
    {
        _looks.Dispose();
        Tls.Dispose();
    }

    private PeerTls Guard(Func<PeerTls> read)
    {
        try
        {
            return read();
        }
        catch (Exception problem) when (problem is CryptographicException or IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new NodeStartException($"{_flag} cannot be used: {problem.Message}", problem);
        }
    }

    private void Look()
    {
        if (Fingerprint() is not { } now || (_seen is not null && now.AsSpan().SequenceEqual(_seen)))
        {
            return;
        }

        _seen = now;
        try
        {
            Reread();
            LogChanged(_files.Certificate, Tls.Expires);
        }
        catch (NodeStartException problem)
        {
            LogUnusable(_files.Certificate, problem.Message);
        }
    }

    /// <summary>Of what all files hold; null while one of them cannot be read.</summary>
    private byte[]? Fingerprint()
    {
        try
        {
            return SHA256.HashData([.. File.ReadAllBytes(_files.Certificate), 0, .. File.ReadAllBytes(_files.Key), 0, .. File.ReadAllBytes(_files.Authorities)]);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null;
        }
    }

    [LoggerMessage(1410, LogLevel.Information, "The certificate {File} was written anew, and is used from now on; it expires at {Expires:u}")]
    private partial void LogChanged(string file, DateTimeOffset expires);

    [LoggerMessage(1411, LogLevel.Warning, "The certificate {File}, its key or its authorities were written anew, and cannot be used: this node goes on with those that it has, and looks again when they change. {Problem}")]
    private partial void LogUnusable(string file, string problem);
}
