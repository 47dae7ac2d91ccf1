using System.Security.Cryptography;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Broker.Configuration;
using Walrus.Broker.Node.Links;
using Walrus.Client;
using Walrus.Peers;
using Walrus.Testing.Network;

namespace Walrus.Node.Tests.Access;

/// <summary>What becomes of clients when a node's certificate is not as it should be.</summary>
public sealed class CertificateTests : IDisposable
{
    private const string Here = "127.0.0.1";

    private readonly TestAuthority _root = new("root");
    private readonly TestAuthority _other = new("another root");
    private readonly TestAuthority _between;

    public CertificateTests() => _between = new TestAuthority("between", _root);

    public void Dispose()
    {
        _between.Dispose();
        _other.Dispose();
        _root.Dispose();
    }

    [Theory]
    [InlineData("expired", "NotTimeValid")]
    [InlineData("for another name", "RemoteCertificateNameMismatch")]
    [InlineData("of another authority", "PartialChain")]
    [InlineData("without its chain", "PartialChain")]
    public async Task Client_OfANodeWithABadCertificate_IsToldWhatIsWrong(string fault, string cause)
    {
        TestCertificate bad = fault switch
        {
            "expired" => _root.Issue("node", Here, DateTimeOffset.UtcNow.AddDays(-1)),
            "for another name" => _root.Issue("node", "elsewhere.example"),
            "of another authority" => _other.Issue("node", Here),
            _ => _between.Issue("node", Here),
        };
        await using NodeFixture node = await StartAsync(bad);
        await using WalrusClient client = Connect(node);
        (await Should.ThrowAsync<WalrusException>(client.ConnectAsync())).Message.ShouldContain(cause);
    }

    [Fact]
    public void WithFiles_KeyOfAnotherCertificate_ThrowsWithBothFiles()
    {
        string certificate = _root.Issue("shop", Here).Certificate;
        string key = _root.Issue("billing", Here).Key;

        string message = Should.Throw<CryptographicException>(() => ClientSecurity.None.WithFiles(_root.File, certificate, key)).Message;

        message.ShouldContain($"{key} does not match the certificate in {certificate}");
    }

    [Fact]
    public async Task Client_OfANodeWithAChain_TrustsIt()
    {
        TestCertificate own = _between.Issue("node", Here);
        await File.AppendAllTextAsync(own.Certificate, _between.Pem);
        await using NodeFixture node = await StartAsync(own);
        await using WalrusClient client = Connect(node);
        (await client.TopicsAsync()).ShouldHaveSingleItem().Name.ShouldBe("logs");
    }

    [Fact]
    public async Task Nodes_WithChains_TrustEachOtherByTheRoot()
    {
        await using NodeFixture first = await NodeFixture.StartAsync(new NodeOptions { PeerTls = await ChainAsync(1) });
        await using NodeFixture second = await NodeFixture.StartAsync(
            new NodeOptions { NodeId = new NodeId(2), Join = new PeerAddress(Here, first.Host.Raft.Port), PeerTls = await ChainAsync(2) });
        using RawConnection client = await second.ConnectAsync();
        (await client.AskAsync("PUT logs x")).ShouldBe("OK");

        async Task<PeerTlsFiles> ChainAsync(int node)
        {
            TestCertificate own = _between.Issue("node", $"walrus-node-{node}");
            await File.AppendAllTextAsync(own.Certificate, _between.Pem);
            return new PeerTlsFiles(own.Certificate, own.Key, _root.File);
        }
    }

    [Fact]
    public async Task Certificate_RenewedWhileTheNodeRuns_IsShownToNewClients_AndOldOnesGoOn()
    {
        TestCertificate own = _root.Issue("node", Here);
        await using NodeFixture node = await StartAsync(own);
        await using WalrusClient old = Connect(node);
        await old.RegisterAsync("logs");
        TestCertificate renewed = _other.Issue("node", Here);
        File.Copy(renewed.Certificate, own.Certificate, overwrite: true);
        File.Copy(renewed.Key, own.Key, overwrite: true);
        node.Host.Reread();
        await old.PutAsync("logs", "a");
        await using WalrusClient young = Connect(node, _other);
        await young.PutAsync("logs", "b");
        await using WalrusClient mistrusts = Connect(node);
        await Should.ThrowAsync<WalrusException>(mistrusts.ConnectAsync());
    }

    [Fact]
    public async Task Certificate_ThatCannotBeRead_LeavesTheOldOneInUse()
    {
        TestCertificate own = _root.Issue("node", Here);
        await using NodeFixture node = await StartAsync(own);
        await File.WriteAllTextAsync(own.Key, "half a f");
        node.Host.Reread();
        await using WalrusClient client = Connect(node);
        (await client.TopicsAsync()).ShouldHaveSingleItem().Name.ShouldBe("logs");
    }

    [Theory]
    [InlineData("expired")]
    [InlineData("walrus-node-1")]
    [InlineData("intermediate")]
    public void Reload_CertificateThatPeersWouldReject_KeepsTheWorkingOne(string cause)
    {
        DateTimeOffset until = TimeProvider.System.GetUtcNow().AddHours(cause == "expired" ? -1 : 1);
        TestCertificate own = _root.Issue("node", "walrus-node-1");
        using NodeCertificates certificates = NodeCertificates.BetweenNodes(
            new(own.Certificate, own.Key, _root.File), new(1), takesPlain: false, TimeProvider.System,
            NullLogger<NodeCertificates>.Instance);
        DateTimeOffset before = certificates.Tls.Expires;
        TestAuthority issuer = cause == "intermediate" ? _between : _root;
        TestCertificate bad = issuer.Issue("node", cause == "walrus-node-1" ? "walrus-node-2" : "walrus-node-1", until);
        File.Copy(bad.Certificate, own.Certificate, overwrite: true);
        File.Copy(bad.Key, own.Key, overwrite: true);

        Should.Throw<NodeStartException>(certificates.Reread).Message.ShouldContain(cause);

        certificates.Tls.Expires.ShouldBe(before);
    }

    private Task<NodeFixture> StartAsync(TestCertificate own) =>
        NodeFixture.StartAsync(new NodeOptions { ClientTls = new PeerTlsFiles(own.Certificate, own.Key, _root.File) });

    private WalrusClient Connect(NodeFixture node, TestAuthority? trusted = null) => new(new WalrusClientOptions
    {
        Address = node.Host.Client.ToString(),
        Security = ClientSecurity.None.WithFiles((trusted ?? _root).File),
        ConnectTimeout = Wait.Timeout,
        RequestTimeout = Wait.Timeout,
    });
}
