using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Walrus.Broker.Configuration;
using Walrus.Peers;

namespace Walrus.Broker.Node.Links;

/// <summary>
/// Loads TLS certificates and reloads them on request or when polling detects a change. If the new files are unusable, for example only
/// partly written, the previous certificates stay in use.
/// </summary>
internal sealed partial class NodeCertificates : IDisposable
{
    /// <summary>Interval between checks for changed certificate files.</summary>
    public static readonly TimeSpan CertificateLookInterval = TimeSpan.FromSeconds(30);

    private readonly PeerTlsFiles _files;
    private readonly NodeId? _node;
    private readonly TimeProvider _time;
    private readonly string _flag;
    private readonly ILogger _log;
    private readonly ITimer _looks;
    private byte[]? _seen;
    private volatile CertificateExpiry[] _expiries = [];

    /// <summary>True if the certificate in use had no defect when it was loaded. A defective one then cannot replace it.</summary>
    private volatile bool _isSound;

    private NodeCertificates(PeerTlsFiles files, NodeId? node, string flag, bool takesPlain, TimeProvider time, ILogger log)
    {
        _files = files;
        _node = node;
        _time = time;
        _flag = flag;
        _log = log;
        _seen = Fingerprint();
        Tls = Guard(() => PeerTls.FromPemFiles(files.Certificate, files.Key, files.Authorities, takesPlain));
        _looks = time.CreateTimer(
            static state => ((NodeCertificates)state!).Look(), this, CertificateLookInterval, CertificateLookInterval);
    }

    /// <summary>The TLS configuration. Reloads update this instance in place.</summary>
    public PeerTls Tls { get; }

    /// <summary>The first expiry in the certificate's chain file, and the first among the CAs, as they were last loaded.</summary>
    public IEnumerable<CertificateExpiry> Expiries => _expiries;

    /// <summary>Loads the certificates for peer connections.</summary>
    /// <exception cref="NodeStartException">The files are unusable.</exception>
    public static NodeCertificates BetweenNodes(
        PeerTlsFiles files, NodeId node, bool takesPlain, TimeProvider time, ILogger<NodeCertificates> log) =>
        new(files, node, "--peer-cert: the peer TLS files", takesPlain, time, log);

    /// <summary>Loads the certificates for client connections.</summary>
    /// <exception cref="NodeStartException">The files are unusable.</exception>
    public static NodeCertificates ForClients(PeerTlsFiles files, TimeProvider time, ILogger<NodeCertificates> log) =>
        new(files, node: null, "--certs-dir: the client TLS files", takesPlain: false, time, log);

    /// <summary>Reloads the certificates for new connections.</summary>
    /// <exception cref="NodeStartException">The files are unusable. The previous certificates stay in use.</exception>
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
            string? defect = CertificateDefects.Find(_files, _node, _time.GetUtcNow());
            if (defect is not null && _isSound)
            {
                _seen = null; // The next poll tries again, because the certificate may be valid by then.
                throw new CryptographicException($"{_files.Certificate} would be rejected. {defect}");
            }

            CertificateExpiry?[] expiries = [CertificateExpiry.Find(_files.Certificate), CertificateExpiry.Find(_files.Authorities)];
            PeerTls tls = read();
            _expiries = [.. expiries.OfType<CertificateExpiry>()];
            _isSound = defect is null;
            if (defect is not null)
            {
                LogDefect(_files.Certificate, defect);
            }

            return tls;
        }
        catch (Exception problem)
            when (problem is CryptographicException or IOException or UnauthorizedAccessException or ArgumentException)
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

    /// <summary>Hashes the content of the three files. Returns null if one is unreadable.</summary>
    private byte[]? Fingerprint()
    {
        try
        {
            return SHA256.HashData(
            [
                .. File.ReadAllBytes(_files.Certificate),
                0,
                .. File.ReadAllBytes(_files.Key),
                0,
                .. File.ReadAllBytes(_files.Authorities),
            ]);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null;
        }
    }

    [LoggerMessage(1419, LogLevel.Warning, "The certificate {File} can be rejected. {Defect}")]
    private partial void LogDefect(string file, string defect);

    [LoggerMessage(1410, LogLevel.Information, "Reloaded the certificate {File}; it expires at {Expires:u}")]
    private partial void LogChanged(string file, DateTimeOffset expires);

    [LoggerMessage(
        1411,
        LogLevel.Warning,
        "The certificate {File}, its key or its CA file changed and cannot be used. "
            + "The previous certificates stay in use until the files change again. {Problem}")]
    private partial void LogUnusable(string file, string problem);
}
