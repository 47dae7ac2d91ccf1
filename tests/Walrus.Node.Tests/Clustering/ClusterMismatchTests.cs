using Walrus.Broker.Node.Clustering;
using Walrus.Peers;
using Walrus.Testing;

namespace Walrus.Node.Tests.Clustering;

public sealed class ClusterMismatchTests
{
    private static readonly NodeId Own = new(1);
    private static readonly PeerIdentity Other = new(new ClusterId(Guid.NewGuid()), new(2), new(1), new PeerAddress("node2", 6000));

    private readonly ManualTime _time = new();
    private readonly ClusterMismatches _mismatches;

    public ClusterMismatchTests() => _mismatches = new(Own, new PeerAddress("node1", 6000), _time);

    [Fact]
    public void OwnNode_ThatAnotherClusterExpects_IsReportedUntilTheCallsEnd()
    {
        _mismatches.ExpectedByOtherCluster(Other);
        _time.Advance(2 * LinkLane.BackoffMax);

        _mismatches.ProblemOf(Own).ShouldMention($"{Other.Cluster}", "--join node2:6000");
        _mismatches.ProblemOf(Other.Node).ShouldBeNull();
        _time.Advance(TimeSpan.FromMinutes(1));
        _mismatches.ProblemOf(Own).ShouldBeNull();
    }

    [Fact]
    public void EstablishedCluster_ThatAnotherClusterExpects_IsNotSuspended()
    {
        _mismatches.ExpectedByOtherCluster(Other);

        _mismatches.Suspension.ShouldBeNull();
    }

    [Theory]
    [InlineData(59, false, true)]
    [InlineData(60, false, false)]
    [InlineData(1, true, false)]
    public void Probation_OfANewCluster_EndsAfterAQuietMinuteOrWithASecondMember(int seconds, bool hasOtherMembers, bool isSuspended)
    {
        TimeSpan now = TimeSpan.FromSeconds(seconds);

        new FoundingProbation(IsOver: false).Advance(now, hasOtherMembers).Claim(now).IsSuspended.ShouldBe(isSuspended);
    }

    [Fact]
    public void Probation_AfterAClaim_SuspendsUntilAMinuteAfterTheLastOne()
    {
        FoundingProbation claimed = new FoundingProbation(IsOver: false).Claim(TimeSpan.FromSeconds(1)).Claim(TimeSpan.FromSeconds(50));

        claimed.Advance(TimeSpan.FromSeconds(109), hasOtherMembers: true).IsSuspended.ShouldBeTrue();
        claimed.Advance(TimeSpan.FromSeconds(110), hasOtherMembers: false).IsSuspended.ShouldBeFalse();
    }

    [Fact]
    public void Peer_InAnotherCluster_IsReportedUntilItStops()
    {
        _mismatches.Rejected(Other.Node, PeerLane.Urgent, HandshakeError.WrongCluster, isOurs: false, "");

        _mismatches.ProblemOf(Other.Node).ShouldMention("second cluster", "--join node1:6000");
        _mismatches.Rejected(Other.Node, PeerLane.Urgent, HandshakeError.Unreachable, isOurs: false, "");
        _mismatches.ProblemOf(Other.Node).ShouldBeNull();
    }
}
