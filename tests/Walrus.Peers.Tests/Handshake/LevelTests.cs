using System.Buffers;

namespace Walrus.Peers.Tests.Handshake;

public sealed class LevelTests
{
    private static readonly PeerIdentity Own = Identity(1, FormatLevel.Newest);

    private readonly PeerRoster _roster = new(Own, VersionRange.Ours, takesGuests: true);

    [Fact]
    public void Read_AnIntroductionThatEndsBeforeTheLevel_IsOfTheFirst()
    {
        byte[] told = IntroductionCodec.Write(Hello(Identity(2, FormatLevel.Newest)));
        IntroductionCodec.TryRead(new ReadOnlySequence<byte>(told), out Introduction? introduction).ShouldBeTrue();
        introduction!.Identity.Level.ShouldBe(FormatLevel.Newest);
        IntroductionCodec.TryRead(new ReadOnlySequence<byte>(told.AsMemory(..^2)), out introduction).ShouldBeTrue();
        introduction!.Identity.Level.ShouldBe(FormatLevel.First);
    }

    [Fact]
    public void Judge_ANodeBelowTheRequiredLevel_IsRefusedByNameInBothDirections()
    {
        Introduction old = Hello(Identity(2, FormatLevel.Baseline));
        _roster.ValidateHello(old, static _ => false).IsAccepted.ShouldBeTrue();
        _roster.Accept(old.Identity);
        _roster.Accept(Identity(3, FormatLevel.Newest));

        _roster.Require(FormatLevel.Newest).ShouldBe([new NodeId(2)]);

        Verdict verdict = _roster.ValidateHello(old, static _ => false);
        verdict.Rejection.ShouldBe(HandshakeError.Level);
        verdict.Text.ShouldMention($"level {FormatLevel.Newest}", "node 2", "node2:6000", "level 5", "newer release");
        _roster.ValidateWelcome(old, new NodeId(2), static _ => false).Rejection.ShouldBe(HandshakeError.Level);
        _roster.ValidateHello(Hello(Identity(3, FormatLevel.Newest)), static _ => false).IsAccepted.ShouldBeTrue();
    }

    [Fact]
    public void Judge_ANodeOfAReleaseBeforeTheBaseline_IsRefusedFromTheStart()
    {
        Introduction old = Hello(Identity(2, FormatLevel.Four));

        Verdict verdict = _roster.ValidateHello(old, static _ => false);

        verdict.Rejection.ShouldBe(HandshakeError.Level);
        verdict.Text.ShouldMention("node 2", "before 0.3", "stop all nodes");
        _roster.ValidateWelcome(old, new NodeId(2), static _ => false).Rejection.ShouldBe(HandshakeError.Level);
    }

    [Fact]
    public void Judge_AGuestBelowTheRequiredLevel_IsRefused()
    {
        _roster.Require(FormatLevel.Newest);
        PeerIdentity guest = new(ClusterId.None, NodeId.None, default, new PeerAddress("new", 6000)) { Level = FormatLevel.First };
        _roster.ValidateHello(Hello(guest), static _ => false).Rejection.ShouldBe(HandshakeError.Level);
    }

    private static PeerIdentity Identity(long node, FormatLevel level) =>
        new(TestNode.Cluster, new NodeId(node), new Incarnation(1), new PeerAddress($"node{node}", 6000)) { Level = level };

    private static Introduction Hello(PeerIdentity identity) => new(VersionRange.Ours, PeerLane.Urgent, identity, NodeId.None);
}
