using Walrus.Consensus.Runtime.Tests.Bench;
using static Walrus.Consensus.Runtime.Tests.Bench.SoloHost;

namespace Walrus.Consensus.Runtime.Tests.Forwarding;

/// <summary>Whom to ask, and whether again.</summary>
public sealed class LeaderRedirectTests
{
    [Fact]
    public void Next_AsksThisNodeWhenItLeadsElseWhoDoesElseNobody()
    {
        LeaderRedirect course = new(Node(1), isRepeatable: false);
        course.Next(Status(Role.Leader, 1)).ShouldBe(Node(1));
        course.Next(Status(Role.Follower, 3)).ShouldBe(Node(3));
        course.Next(Status(Role.Follower, 0)).ShouldBe(NodeId.None);
    }

    [Theory]
    [InlineData(0, RedirectStep.End, RedirectStep.End)]
    [InlineData(1, RedirectStep.Pause, RedirectStep.Pause)]
    [InlineData(2, RedirectStep.Pause, RedirectStep.Pause)]
    [InlineData(3, RedirectStep.End, RedirectStep.End)]
    [InlineData(4, RedirectStep.Pause, RedirectStep.Pause)]
    [InlineData(5, RedirectStep.Pause, RedirectStep.Pause)]
    [InlineData(6, RedirectStep.End, RedirectStep.Pause)]
    internal void After_AnEndAtAnotherNode_RepeatsOnlyWhatWasNotDone(int end, RedirectStep ofProposal, RedirectStep ofRead)
    {
        RaftResult answer = new((RaftOutcome)end, new LogPosition(new LogIndex(1), new Term(1)));
        new LeaderRedirect(Node(1), isRepeatable: false).After(Node(2), answer).ShouldBe(ofProposal);
        new LeaderRedirect(Node(1), isRepeatable: true).After(Node(2), answer).ShouldBe(ofRead);
    }

    [Fact]
    public void After_ThisNodesOwnStop_Ends()
    {
        new LeaderRedirect(Node(1), isRepeatable: true).After(Node(1), new RaftResult(RaftOutcome.Stopped)).ShouldBe(RedirectStep.End);
    }

    [Fact]
    public void After_NodesThatNameOneAnother_FollowsThemAFewTimesAndPauses()
    {
        LeaderRedirect course = new(Node(1), isRepeatable: false);
        NodeId asked = Node(2);
        RaftStatus status = Status(Role.Follower, 2);
        for (int hop = 0; hop < LeaderRedirect.ForwardHopsMax; hop++)
        {
            NodeId other = asked == Node(2) ? Node(3) : Node(2);
            course.After(asked, new RaftResult(RaftOutcome.NotLeader, Leader: other)).ShouldBe(RedirectStep.Again);
            asked = course.Next(status);
            asked.ShouldBe(other);
        }

        course.After(asked, new RaftResult(RaftOutcome.NotLeader, Leader: Node(2))).ShouldBe(RedirectStep.Pause);
        course.Next(status).ShouldBe(Node(2), "after the pause, who leads as this node knows");
    }

    [Fact]
    public void After_ANodeThatNamesItself_Pauses() =>
        new LeaderRedirect(Node(1), isRepeatable: false).After(Node(2), new RaftResult(RaftOutcome.NotLeader, Leader: Node(2)))
            .ShouldBe(RedirectStep.Pause);

    private static RaftStatus Status(Role role, int leader) =>
        new(Node(1), role, Node(leader), new Term(1), LogPosition.Zero, LogIndex.Zero, LogIndex.Zero, MemberSet.Empty, [], null);
}
