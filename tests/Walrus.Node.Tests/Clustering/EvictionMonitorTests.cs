using Walrus.Broker.Node.Clustering;
using Walrus.Cluster.Metadata;
using Walrus.Consensus;
using Walrus.Consensus.Runtime;
using Walrus.Peers;

namespace Walrus.Node.Tests.Clustering;

/// <summary>When a node takes a refusal for the end of its own part.</summary>
public sealed class EvictionMonitorTests
{
    /// <summary>
    /// An old data directory of node 3, started at node 3's address, was refused by the others, who then stopped as if they were old.
    /// </summary>
    [Theory]
    [InlineData(HandshakeError.StaleIncarnation)]
    [InlineData(HandshakeError.NodeTwice)]
    [InlineData(HandshakeError.Removed)]
    public void Refusal_ByThisNodeAndByAnother_DismissesWhoWasRefused(HandshakeError refusal)
    {
        EvictionMonitor dismissal = new(new NodeIncarnation(new NodeId(1), new Incarnation(5)));

        dismissal.Rejected(new NodeId(3), PeerLane.Urgent, refusal, isOurs: true, "it is old");
        dismissal.Evicted.IsCompleted.ShouldBeFalse();

        dismissal.Rejected(new NodeId(3), PeerLane.Urgent, refusal, isOurs: false, "you are old");
        dismissal.Evicted.IsCompleted.ShouldBeTrue();
    }

    /// <summary>Without its vote the others might never have a leader again; that it has none counts only when it is committed.</summary>
    [Fact]
    public void RemovedNode_ThatHasAVote_StaysUntilItIsCommittedThatItHasNone()
    {
        NodeMetadata removed = SomeNode.Of(1, NodeStatus.Removed);
        ClusterMetadata state = ClusterMetadata.Empty with { Nodes = ClusterMetadata.Empty.Nodes.Add(removed.Id, removed) };
        EvictionMonitor dismissal = new(removed.CurrentIncarnation);

        dismissal.Reconcile(state, Standing(MemberSet.OfVoters(new NodeId(1), new NodeId(2)), committed: 8));
        dismissal.Reconcile(state, Standing(MemberSet.TryCreate([new NodeId(2)], [new NodeId(1)])!, committed: 7));
        dismissal.Evicted.IsCompleted.ShouldBeFalse();

        dismissal.Reconcile(state, Standing(MemberSet.TryCreate([new NodeId(2)], [new NodeId(1)])!, committed: 8));
        dismissal.Evicted.IsCompleted.ShouldBeTrue();
    }

    private static RaftStatus Standing(MemberSet members, long committed) => new(
        new NodeId(1),
        Role.Follower,
        new NodeId(2),
        new Term(1),
        new LogPosition(new LogIndex(8), new Term(1)),
        new LogIndex(committed),
        new LogIndex(committed),
        members,
        [],
        null);
}
