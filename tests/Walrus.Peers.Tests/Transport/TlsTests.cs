using static Walrus.Peers.Tests.Handlers;

namespace Walrus.Peers.Tests.Transport;

/// <summary>Mutual TLS over sockets.</summary>
public sealed class TlsTests : IDisposable
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(1);

    private readonly TestCertificates _ours = new("our authority");
    private readonly TestCertificates _others = new("another authority");

    public void Dispose()
    {
        _ours.Dispose();
        _others.Dispose();
    }

    [Fact]
    public async Task Link_BothCertified_CarriesEverything()
    {
        using PeerTls first = _ours.For(1);
        using PeerTls second = _ours.For(2);
        await using TestNode a = TestNode.OnSockets(TestNode.Options(1) with { Tls = first });
        await using TestNode b = TestNode.OnSockets(TestNode.Options(2) with { Tls = second });
        b.Services.OnRequest(Bulk, Kind, Echo);
        a.Network.Start();
        b.Network.Start();
        PeerLink link = await a.DialAsync(b);
        byte[] payload = new byte[3_000_000];
        new Random(1).NextBytes(payload);
        using PeerResponse answer = await link.RequestAsync(Bulk, Kind, payload, Long, CancellationToken.None).Soon();
        answer.Payload.Span.SequenceEqual(payload).ShouldBeTrue();
    }

    /// <summary>A cluster changes over node by node: whatever the two sides have, they find together.</summary>
    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public async Task Link_WhileTheClusterChangesOver_IsMadeWithOrWithoutTls(bool firstHasIt, bool secondHasIt)
    {
        using PeerTls first = _ours.For(1, takesPlain: true);
        using PeerTls second = _ours.For(2, takesPlain: true);
        await using TestNode a = TestNode.OnSockets(TestNode.Options(1) with { Tls = firstHasIt ? first : null });
        await using TestNode b = TestNode.OnSockets(TestNode.Options(2) with { Tls = secondHasIt ? second : null });
        b.Services.OnRequest(Bulk, Kind, Echo);
        a.Network.Start();
        b.Network.Start();
        PeerLink link = await a.DialAsync(b);
        using PeerResponse answer = await link.RequestAsync(Bulk, Kind, new byte[] { 7 }, Long, CancellationToken.None).Soon();
        answer.Payload.ToArray().ShouldBe([7]);
    }

    [Fact]
    public async Task Dial_ACertificateOfAnotherAuthority_IsRefused()
    {
        using PeerTls first = _ours.For(1);
        using PeerTls second = _others.For(2, trusts: _ours);
        (await RefusalAsync(first, second)).ShouldBe(HandshakeError.Tls);
    }

    [Fact]
    public async Task Dialled_WithACertificateOfAnotherAuthority_RefusesIt()
    {
        using Counters counters = new(new NodeId(92));
        using PeerTls first = _others.For(1, trusts: _ours);
        using PeerTls second = _ours.For(92);
        await using TestNode a = TestNode.OnSockets(TestNode.Options(1) with { Tls = first });
        await using TestNode b = TestNode.OnSockets(TestNode.Options(92) with { Tls = second });
        a.Network.Start();
        b.Network.Start();
        a.Network.SetPeer(b.Id, b.Address);
        await counters.SeenAsync("handshakes.refused reason=tls by=us");
        a.Network.Find(b.Id)!.IsConnected(PeerLane.Urgent).ShouldBeFalse();
    }

    [Theory]
    [InlineData(true, "PartialChain")]
    [InlineData(false, "trusts this node's certificate")]
    public async Task Connect_WithAnUntrustedCertificate_ReportsTheCause(bool isServerUntrusted, string cause)
    {
        using PeerTls clientTls = (isServerUntrusted ? _ours : _others).For(1, trusts: _ours);
        using PeerTls serverTls = (isServerUntrusted ? _others : _ours).For(2, trusts: _ours);
        await using TestNode client = TestNode.OnSockets(TestNode.Options(1) with { Tls = clientTls });
        await using TestNode server = TestNode.OnSockets(TestNode.Options(2) with { Tls = serverTls });
        client.Network.Start();
        server.Network.Start();

        client.Network.SetPeer(server.Id, server.Address);

        (await client.Recorder.RefusedAsync()).Text.ShouldContain(cause);
    }

    [Fact]
    public async Task Join_ThroughANodeOfAnotherAuthority_ReportsItsCertificate()
    {
        using PeerTls joiningTls = _ours.For(1);
        using PeerTls memberTls = _others.For(2, trusts: _ours);
        await using TestNode member = TestNode.OnSockets(TestNode.Options(2) with { Tls = memberTls });
        member.Network.Start();
        PeerIdentity joining = new(ClusterId.None, NodeId.None, default, new PeerAddress("127.0.0.1", 1));
        PeerOptions options = TestNode.Options(1) with { Identity = joining, Tls = joiningTls };
        BootstrapClient client = new(options, new SocketConnectionFactory(), TimeProvider.System);
        string failure = "";

        await client.AskAsync(
            member.Address, Bulk, Kind, new byte[] { 7 }, Long, (error, text) => failure = $"{error}: {text}", CancellationToken.None);

        failure.ShouldStartWith("Tls: this node does not trust the certificate");
        failure.ShouldContain("another authority");
    }

    [Fact]
    public async Task Dial_ACertificateForAnotherNode_IsRefused()
    {
        using PeerTls first = _ours.For(1);
        using PeerTls second = _ours.For(3);
        (await RefusalAsync(first, second)).ShouldBe(HandshakeError.Tls);
    }

    [Fact]
    public async Task Dialled_WithACertificateForAnotherNode_RefusesItByName()
    {
        using PeerTls first = _ours.For(3);
        using PeerTls second = _ours.For(2);
        (await RefusalAsync(first, second)).ShouldBe(HandshakeError.Certificate);
    }

    [Fact]
    public async Task Dial_WithTls_OneWithout_FailsAtBothSides()
    {
        using PeerTls first = _ours.For(1);
        (await RefusalAsync(first, null)).ShouldBe(HandshakeError.Tls);
    }

    [Fact]
    public async Task Dial_WithoutTls_OneWith_Fails()
    {
        using PeerTls second = _ours.For(2);
        (await RefusalAsync(null, second)).ShouldBeOneOf(HandshakeError.NoPeer, HandshakeError.Unreachable);
    }

    private static async Task<HandshakeError> RefusalAsync(PeerTls? first, PeerTls? second)
    {
        await using TestNode a = TestNode.OnSockets(TestNode.Options(1) with { Tls = first });
        await using TestNode b = TestNode.OnSockets(TestNode.Options(2) with { Tls = second });
        a.Network.Start();
        b.Network.Start();
        a.Network.SetPeer(b.Id, b.Address);
        return (await a.Recorder.RefusedAsync()).Refusal;
    }
}
