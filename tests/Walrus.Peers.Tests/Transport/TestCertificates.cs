using Walrus.Testing.Network;

namespace Walrus.Peers.Tests.Transport;

/// <summary>Nodes' TLS settings with certificates of one authority.</summary>
internal sealed class TestCertificates(string name) : IDisposable
{
    private readonly TestAuthority _authority = new(name);

    /// <summary>TLS settings for a node, read from files; <paramref name="trusts"/> is whose certificates it accepts.</summary>
    public PeerTls For(int node, TestCertificates? trusts = null, bool takesPlain = false)
    {
        TestCertificate own = _authority.Issue($"node {node}", PeerTls.NameOf(new NodeId(node)));
        string trusted = (trusts ?? this)._authority.File;
        return PeerTls.FromPemFiles(own.Certificate, own.Key, trusted, takesPlain);
    }

    public void Dispose() => _authority.Dispose();
}
