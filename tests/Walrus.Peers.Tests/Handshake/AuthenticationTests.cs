using System.Buffers;
using System.Net.Sockets;
using Walrus.Peers.Tests.Frames;

namespace Walrus.Peers.Tests.Handshake;

public sealed class AuthenticationTests
{
    private static readonly PeerAuthentication Required = new(ClusterSecret.Generate(), IsRequired: true);
    private static readonly PeerAuthentication Rotating = Rotate(Required);

    private static readonly byte[] Hello = IntroductionCodec.Write(
        new Introduction(VersionRange.Ours, PeerLane.Normal, TestNode.Options(9).Identity, new NodeId(1)) { Nonce = Guid.AllBitsSet });

    [Fact]
    public async Task Hello_WithoutTheSecret_IsRejectedAndDoesNotOutdateTheRealNode()
    {
        await using TestNode server = Start(1, Required);
        await using TestNode member = Start(2, Required);
        using RawPeer stranger = await RawPeer.ConnectAsync(server.Address);

        await stranger.SendAsync(RawPeer.HelloOf(2, server.Id, incarnation: 99));

        await ShouldBeRejectedAsync(stranger);
        (await member.DialAsync(server)).IsConnected(PeerLane.Urgent).ShouldBeTrue();
    }

    [Fact]
    public async Task Proof_ReplayedOnAnotherConnection_IsRejected()
    {
        await using TestNode server = Start(1, Required);
        using RawPeer first = await RawPeer.ConnectAsync(server.Address);
        byte[] proof =
            Bytes.Of(new FrameHeader(FrameKind.Proof), new MembershipProof(Required, Hello).Respond(await GreetAsync(first))!.Value.Proof);
        await first.SendAsync(proof);
        (await first.ReceiveAsync()).Header.Kind.ShouldBe(FrameKind.Welcome);

        using RawPeer second = await RawPeer.ConnectAsync(server.Address);
        await GreetAsync(second);
        await second.SendAsync(proof);

        await ShouldBeRejectedAsync(second);
    }

    [Fact]
    public async Task Proof_ThatReflectsTheServersSignature_IsRejected()
    {
        await using TestNode server = Start(1, Required);
        using RawPeer stranger = await RawPeer.ConnectAsync(server.Address);

        await stranger.SendAsync(Bytes.Of(new FrameHeader(FrameKind.Proof), (await GreetAsync(stranger))[MembershipProof.NonceBytes..]));

        await ShouldBeRejectedAsync(stranger);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Server_WithAnotherSecretOrNone_IsRejectedByTheClient(bool hasSecret)
    {
        await using TestNode client = Start(1, Required);
        await using TestNode server = Start(2, hasSecret ? Required with { Secret = ClusterSecret.Generate() } : null);

        client.Network.SetPeer(server.Id, server.Address);

        (await client.Recorder.RefusedAsync()).Refusal.ShouldBe(HandshakeError.Unauthenticated);
    }

    [Fact]
    public async Task Server_WithoutTheSecret_CannotTellANodeThatItWasRemoved()
    {
        await using TestNode client = Start(1, Required);
        (Socket listener, PeerAddress address) = RawPeer.Listen();
        using (listener)
        {
            client.Network.SetPeer(new NodeId(2), address);
            using RawPeer stranger = await RawPeer.AcceptAsync(listener);
            await stranger.SendAsync(Bytes.Of(new FrameHeader(FrameKind.Reject, Code: (ushort)HandshakeError.Removed), "no"u8.ToArray()));

            (await client.Recorder.RefusedAsync()).Refusal.ShouldBe(HandshakeError.Unauthenticated);
        }
    }

    [Fact]
    public async Task Secret_ThatBecomesRequired_ClosesConnectionsWithoutIt()
    {
        await using TestNode server = Start(1, Required with { IsRequired = false });
        await using TestNode stranger = Start(2, null);
        await stranger.DialAsync(server);

        server.Network.Authenticate(Required);

        (await stranger.Recorder.RefusedAsync()).Refusal.ShouldBe(HandshakeError.Unauthenticated);
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 0)]
    [InlineData(1, 2)]
    [InlineData(2, 1)]
    [InlineData(1, 3)]
    [InlineData(3, 1)]
    public async Task Nodes_AtDifferentStepsOfARotation_Connect(int clientStep, int serverStep)
    {
        PeerAuthentication[] steps = [Required, Rotating, Rotating with { Previous = null }, Rotate(Rotating)];
        await using TestNode client = Start(1, steps[clientStep]);
        await using TestNode server = Start(2, steps[serverStep]);

        (await client.DialAsync(server)).IsConnected(PeerLane.Urgent).ShouldBeTrue();
    }

    [Fact]
    public async Task Rotation_ThatCompletes_ClosesAndRejectsConnectionsWithTheOldSecret()
    {
        await using TestNode server = Start(1, Rotating);
        await using TestNode outdated = Start(2, Required);
        await outdated.DialAsync(server);

        server.Network.Authenticate(Rotating with { Previous = null });

        (_, HandshakeError error, _, string message) = await outdated.Recorder.RefusedAsync();
        error.ShouldBe(HandshakeError.Unauthenticated);
        message.ShouldContain("either one may be outdated");
        message.ShouldContain("predates a secret rotation");
        using RawPeer stranger = await RawPeer.ConnectAsync(server.Address);
        byte[] nonce = (await GreetAsync(stranger))[..MembershipProof.NonceBytes];
        await stranger.SendAsync(Bytes.Of(new FrameHeader(FrameKind.Proof), Required.Sign([.. "client"u8, .. nonce, .. Hello])));
        await ShouldBeRejectedAsync(stranger);
    }

    [Fact]
    public async Task Rotation_ThatClosesAConnection_ReconnectsWithoutBackoff()
    {
        await using TestNode server = Start(1, Rotating);
        await using TestNode client = Start(2, Required, new ManualTime());
        PeerLink link = await client.DialAsync(server);

        client.Network.Authenticate(Rotating with { Previous = null });

        await client.Recorder.EndedAsync(PeerLane.Urgent);
        await link.WaitConnectedAsync(PeerLane.Urgent, CancellationToken.None).Soon();
        link.IsConnected(PeerLane.Urgent).ShouldBeTrue();
    }

    private static PeerAuthentication Rotate(PeerAuthentication old) =>
        old with { Secret = ClusterSecret.Generate(), Previous = old.Secret, Generation = old.Generation + 1 };

    private static TestNode Start(int id, PeerAuthentication? authentication, TimeProvider? time = null)
    {
        TestNode node = TestNode.OnSockets(TestNode.Options(id), time);
        if (authentication is not null)
        {
            node.Network.Authenticate(authentication);
        }

        node.Network.Start();
        return node;
    }

    private static async Task<byte[]> GreetAsync(RawPeer peer)
    {
        await peer.SendAsync(Bytes.Of(new FrameHeader(FrameKind.Hello), Hello));
        Frame challenge = await peer.ReceiveAsync();
        challenge.Header.Kind.ShouldBe(FrameKind.Challenge);
        return challenge.Payload.ToArray();
    }

    private static async Task ShouldBeRejectedAsync(RawPeer peer) =>
        (await peer.ReceiveAsync()).Header.ShouldBe(new FrameHeader(FrameKind.Reject, Code: (ushort)HandshakeError.Unauthenticated));
}
