using System.Security.Cryptography.X509Certificates;
using Walrus.Broker.Configuration;

namespace Walrus.Broker.Node.Links;

/// <summary>Finds out why the other side would reject a certificate that this node can serve.</summary>
internal static class CertificateDefects
{
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";

    /// <summary>Returns the problem and its fix, or null. With <paramref name="node"/>, also applies the checks of its peers.</summary>
    public static string? Find(PeerTlsFiles files, NodeId? node, DateTimeOffset now)
    {
        string pem = File.ReadAllText(files.Certificate);
        using X509Certificate2 own = X509Certificate2.CreateFromPem(pem);
        (DateTime from, DateTime until) = (own.NotBefore.ToUniversalTime(), own.NotAfter.ToUniversalTime());
        bool isForServers = own.Extensions.OfType<X509EnhancedKeyUsageExtension>()
            .All(static extension => extension.EnhancedKeyUsages[ServerAuthentication] is not null);
        string name = $"walrus-node-{node}";
        return until < now.UtcDateTime ? $"It expired at {until:u}. Renew it, or correct the clock."
            : from > now.UtcDateTime ? $"It is not valid before {from:u}. Wait, or correct the clock."
            : !isForServers ? "It does not allow server authentication. Use a node certificate."
            : node is null ? null
            : !own.MatchesHostname(name, allowWildcards: false, allowCommonName: false) ? $"Other nodes need the name {name}. Add it."
            : !IsTrusted(own, pem, files.Authorities) ? $"It does not chain to {files.Authorities}. Append its intermediate certificates."
            : null;
    }

    private static bool IsTrusted(X509Certificate2 own, string pem, string authorities)
    {
        using X509Chain chain = new()
        {
            ChainPolicy =
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
                VerificationFlags = X509VerificationFlags.IgnoreNotTimeValid,
                DisableCertificateDownloads = true,
            },
        };
        chain.ChainPolicy.CustomTrustStore.ImportFromPemFile(authorities);
        chain.ChainPolicy.ExtraStore.ImportFromPem(pem);
        return chain.Build(own);
    }
}
