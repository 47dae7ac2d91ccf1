using static Walrus.Peers.HandshakeError;

namespace Walrus.Peers.Tests.Handshake;

public sealed class PeerRosterTests
{
    private static readonly PeerIdentity Own = Identity(1);

    private readonly PeerRoster _roster = new(Own, new VersionRange(2, 4), takesGuests: false);

    [Theory]
    [InlineData(1, 1, HandshakeError.Version, 0)]
    [InlineData(1, 2, None, 2)]
    [InlineData(3, 3, None, 3)]
    [InlineData(1, 9, None, 4)]
    [InlineData(5, 9, HandshakeError.Version, 0)]
    public void JudgeHello_Versions_TheHighestCommonOneIsTaken(ushort min, ushort max, HandshakeError refusal, int version)
    {
        Verdict verdict = _roster.ValidateHello(Hello(Identity(2)) with { Versions = new VersionRange(min, max) }, NotConnected);
        verdict.Rejection.ShouldBe(refusal);
        verdict.Version.ShouldBe((ushort)version);
    }

    [Fact]
    public void JudgeHello_OfAnotherCluster_IsRefusedWithBothNames()
    {
        Verdict verdict = _roster.ValidateHello(
            Hello(Identity(2) with { Cluster = new ClusterId(new Guid("12345678-0000-0000-0000-000000000000")) }), NotConnected);
        verdict.Rejection.ShouldBe(WrongCluster);
        verdict.Text.ShouldContain("12345678");
        verdict.Text.ShouldContain(Own.Cluster.ToString());
    }

    [Fact]
    public void JudgeHello_ForAnotherNode_IsRefused() =>
        _roster.ValidateHello(Hello(Identity(2)) with { Expected = new NodeId(3) }, NotConnected).Rejection.ShouldBe(WrongNode);

    [Fact]
    public void JudgeHello_OfTheOwnId_IsRefused() => _roster.ValidateHello(Hello(Identity(1)), NotConnected).Rejection.ShouldBe(SameNode);

    [Fact]
    public void JudgeHello_OfAGuest_DependsOnTheNode()
    {
        Introduction guest = Hello(new PeerIdentity(ClusterId.None, NodeId.None, new Incarnation(0), Own.Advertised));
        _roster.ValidateHello(guest, NotConnected).Rejection.ShouldBe(NoGuests);
        new PeerRoster(Own, new VersionRange(2, 4), takesGuests: true).ValidateHello(guest, NotConnected).IsAccepted.ShouldBeTrue();
    }

    [Fact]
    public void IsNewest_AfterANextIncarnationOrARemoval_IsFalse()
    {
        _roster.IsNewest(Identity(2, 5)).ShouldBeFalse("it was never accepted");
        _roster.Accept(Identity(2, 5));
        _roster.IsNewest(Identity(2, 5)).ShouldBeTrue();
        _roster.Accept(Identity(2, 6));
        _roster.IsNewest(Identity(2, 5)).ShouldBeFalse();
        _roster.Remove(new NodeId(2));
        _roster.IsNewest(Identity(2, 6)).ShouldBeFalse();
    }

    [Fact]
    public void JudgeHello_ByIncarnation_OnlyTheNewestPasses()
    {
        _roster.Accept(Identity(2, 5)).ShouldBeFalse();

        _roster.ValidateHello(Hello(Identity(2, 4)), Connected).Rejection.ShouldBe(StaleIncarnation);
        _roster.ValidateHello(Hello(Identity(2, 5)), Connected).IsAccepted.ShouldBeTrue();
        _roster.ValidateHello(Hello(Identity(2, 6)), Connected).IsAccepted.ShouldBeTrue();
        _roster.Accept(Identity(2, 6)).ShouldBeTrue();
        _roster.Accept(Identity(2, 6)).ShouldBeFalse();
    }

    [Fact]
    public void JudgeHello_SameIncarnationFromElsewhere_IsTwoProcessesWhileTheFirstIsConnected()
    {
        _roster.Accept(Identity(2, 5));
        PeerIdentity elsewhere = Identity(2, 5) with { Advertised = new PeerAddress("elsewhere", 1) };

        _roster.ValidateHello(Hello(elsewhere), Connected).Rejection.ShouldBe(NodeTwice);
        _roster.ValidateHello(Hello(elsewhere), NotConnected).IsAccepted.ShouldBeTrue();
    }

    [Fact]
    public void JudgeHello_OfARemovedNode_IsRefusedUntilItIsRestored()
    {
        _roster.Remove(new NodeId(2));
        _roster.ValidateHello(Hello(Identity(2)), NotConnected).Rejection.ShouldBe(Removed);
        _roster.Restore(new NodeId(2));
        _roster.ValidateHello(Hello(Identity(2)), NotConnected).IsAccepted.ShouldBeTrue();
    }

    [Fact]
    public void Remove_MoreThanAreRemembered_ForgetsTheOldest()
    {
        for (int node = 2; node <= PeerRoster.PeersRemovedMax + 2; node++)
        {
            _roster.Remove(new NodeId(node));
        }

        _roster.ValidateHello(Hello(Identity(2)), NotConnected).IsAccepted.ShouldBeTrue();
        _roster.ValidateHello(Hello(Identity(3)), NotConnected).Rejection.ShouldBe(Removed);
    }

    [Fact]
    public void JudgeHello_MoreNodesThanAreKnown_IsRefused()
    {
        for (int node = 2; node < PeerRoster.PeersKnownMax + 2; node++)
        {
            _roster.Accept(Identity(node));
        }

        _roster.Known.ShouldBe(PeerRoster.PeersKnownMax);
        _roster.ValidateHello(Hello(Identity(100_000)), NotConnected).Rejection.ShouldBe(TooMany);
        _roster.ValidateHello(Hello(Identity(2)), NotConnected).IsAccepted.ShouldBeTrue();
    }

    [Fact]
    public void JudgeWelcome_OfAnotherNode_IsRefused()
    {
        _roster.ValidateWelcome(Welcome(Identity(3)), new NodeId(2), NotConnected).Rejection.ShouldBe(WrongNode);
        _roster.ValidateWelcome(Welcome(Identity(1)), new NodeId(2), NotConnected).Rejection.ShouldBe(SameNode);
        _roster.ValidateWelcome(Welcome(Identity(2)), new NodeId(2), NotConnected).IsAccepted.ShouldBeTrue();
    }

    [Fact]
    public void JudgeWelcome_AVersionThatIsNotOurs_IsRefused()
    {
        _roster.ValidateWelcome(Welcome(Identity(2)) with { Versions = new VersionRange(5, 5) }, new NodeId(2), NotConnected).Rejection
            .ShouldBe(HandshakeError.Version);
        _roster.ValidateWelcome(Welcome(Identity(2)) with { Versions = new VersionRange(3, 4) }, new NodeId(2), NotConnected).Rejection
            .ShouldBe(HandshakeError.Version);
    }

    private static bool Connected(NodeId node) => true;

    private static bool NotConnected(NodeId node) => false;

    private static PeerIdentity Identity(int node, int incarnation = 1) =>
        new(TestNode.Cluster, new NodeId(node), new Incarnation(incarnation), new PeerAddress("host", node > 60_000 ? 1 : node));

    private static Introduction Hello(PeerIdentity identity) => new(new VersionRange(2, 4), PeerLane.Urgent, identity, new NodeId(1));

    private static Introduction Welcome(PeerIdentity identity) => new(new VersionRange(3, 3), PeerLane.Urgent, identity, new NodeId(1));
}
