using Walrus.Broker.Node;
using Walrus.Broker.Node.Membership;
using Walrus.Cluster;
using Walrus.Cluster.Queues;
using Walrus.Consensus;
using Walrus.Consensus.Runtime;
using Walrus.Storage;

namespace Walrus.Node.Tests.Hosting;

public sealed class NodeHealthTests
{
    [Theory]
    [InlineData(null, false, true, false)]
    [InlineData(EngineState.Open, false, true, true)]
    [InlineData(EngineState.Open, true, true, false)]
    [InlineData(EngineState.Failed, false, false, false)]
    [InlineData(EngineState.Failed, true, false, false)]
    [InlineData(EngineState.Closed, true, true, false)]
    [InlineData(EngineState.Closed, false, true, false)]
    public void Of_EveryState_FollowsTheTable(EngineState? engine, bool isStopping, bool isAlive, bool isReady)
    {
        NodeHealth health = NodeHealth.Of(engine, takesPart: true, isStopping, null);

        health.IsAlive.ShouldBe(isAlive);
        health.IsReady.ShouldBe(isReady);
        health.Reason.ShouldNotBeNullOrWhiteSpace();
    }

    [Fact]
    public void Of_EachCondition_FailsOnlyReadinessForAHungDisk()
    {
        foreach (NodeCondition condition in Enum.GetValues<NodeCondition>())
        {
            NodeHealth health = NodeHealth.Of(EngineState.Open, takesPart: true, isStopping: false, null, null, condition);

            (health.IsAlive, health.IsReady).ShouldBe((true, condition != NodeCondition.DiskHung));
        }
    }

    [Fact]
    public void Of_ANodeThatHasNotEnteredItsCluster_IsAliveAndNotReady() =>
        NodeHealth.Of(EngineState.Open, takesPart: false, isStopping: false, null)
            .ShouldBe(new NodeHealth(true, false, "entering the cluster"));

    /// <summary>A restart would not help it, and clients are better served elsewhere.</summary>
    [Fact]
    public void Of_ANodeWithoutAMajority_IsAliveAndNotReady()
    {
        MemberSet three =
            MemberSet.OfVoters(RaftMember.Of(new NodeId(1), 0), RaftMember.Of(new NodeId(2), 0), RaftMember.Of(new NodeId(3), 0));
        string isolation = GroupMembers.DescribeIsolation(three, static node => node.Value == 1).ShouldNotBeNull();

        isolation.ShouldMention("no majority", "1 of 3", "unreachable: 2, 3");
        NodeHealth.Of(EngineState.Open, takesPart: true, isStopping: false, null, isolation)
            .ShouldBe(new NodeHealth(true, false, isolation));
        GroupMembers.DescribeIsolation(three, static node => node.Value < 3).ShouldBeNull();
        GroupMembers.DescribeIsolation(MemberSet.Empty, static _ => false).ShouldBeNull();
    }

    [Fact]
    public void Of_ANodeWhosePartHasEnded_IsNotAlive() =>
        NodeHealth.Of(EngineState.Open, takesPart: true, isStopping: false, "the disk is full")
            .ShouldBe(new NodeHealth(false, false, "failed: the disk is full"));
}
