using System.Collections.Immutable;
using Walrus.Broker.Node.Membership;
using Walrus.Cluster.Metadata;
using Walrus.Consensus;
using Walrus.Consensus.Runtime;

namespace Walrus.Node.Tests.Clustering;

/// <summary>Who becomes a member of the metadata group, and who gets a vote.</summary>
public sealed class MembershipPolicyTests
{
    [Fact]
    public void Next_NodesThatComeOneAfterTheOther_AreLearnersFirstAndHaveAVoteUpToTheLimit()
    {
        ImmutableSortedDictionary<NodeId, NodeMetadata> nodes = Nodes(NodeId.ClusterVotersMax + 2);
        MemberSet members = MemberSet.OfVoters(new NodeId(1));

        List<MembershipChange> changes = [];
        while (MembershipPolicy.Next(nodes, members, _ => true) is { } change)
        {
            changes.Add(change);
            members = change.ApplyTo(members)!;
        }

        members.Voters.Length.ShouldBe(NodeId.ClusterVotersMax);
        members.Learners.Length.ShouldBe(2, "further nodes serve data all the same");
        changes.IndexOf(new MembershipChange(MembershipChangeKind.AddLearner, new NodeId(2)))
            .ShouldBeLessThan(changes.IndexOf(new MembershipChange(MembershipChangeKind.Promote, new NodeId(2))));
    }

    [Theory]
    [InlineData("aabbcc", 0, "aabbc")]
    [InlineData("aaabbbccc", 0, "aabbc")]
    [InlineData("aaaaabbc", 0, "aabbc")]
    [InlineData("aaaaabb", 0, "aaabb")]
    [InlineData("aaaaabcd", 0, "aabcd")]
    [InlineData("aabc", 0, "abc")]
    [InlineData("aaaaabc", 0, "abc")]
    [InlineData("aaaaabc", 7, "aaaab")]
    [InlineData("aaabbbccc", 4, "aaabb")]
    [InlineData("aaabc", 4, "aaabc")]
    public void Next_AfterRacksAreSet_SpreadsTheVotersAndStops(string racks, int unhealthy, string expected)
    {
        ImmutableSortedDictionary<NodeId, NodeMetadata> nodes = Cluster.Tests.Scene.InZones(racks).State.Nodes;
        MemberSet members = MemberSet.OfVoters([.. nodes.Keys.Take(NodeId.ClusterVotersMax)]);
        NodeId leader = new(1);

        int steps = 0;
        while (MembershipPolicy.Next(nodes, members, _ => true, null, node => node.Value != unhealthy, leader) is { } change)
        {
            members = change.ApplyTo(members)!;
            members.Voters.ShouldContain(leader);
            members.Voters.Length.ShouldBeInRange(expected.Length, NodeId.ClusterVotersMax + 1);
            (++steps).ShouldBeLessThan(20);
        }

        string.Concat(members.Voters.Select(voter => nodes[voter].Rack)).ShouldBe(expected);
    }

    [Fact]
    public void Next_ALearnerThatIsAwayOrJoining_GetsNoVote()
    {
        ImmutableSortedDictionary<NodeId, NodeMetadata> nodes = Nodes(2);
        MemberSet members = MemberSet.TryCreate([new NodeId(1)], [new NodeId(2)])!;

        MembershipPolicy.Next(nodes, members, node => node.Value == 1).ShouldBeNull();
        MembershipPolicy.Next(nodes.SetItem(new NodeId(2), nodes[new NodeId(2)] with { Status = NodeStatus.Joining }), members, _ => true)
            .ShouldBeNull();
    }

    [Fact]
    public void Next_ALearnerThatIsBehind_DoesNotKeepTheNextFromItsVote()
    {
        MemberSet members = MemberSet.TryCreate([new NodeId(1), new NodeId(2), new NodeId(3)], [new NodeId(4), new NodeId(5)])!;

        MembershipPolicy.Next(Nodes(5), members, _ => true, learner => learner.Value == 5)
            .ShouldBe(new MembershipChange(MembershipChangeKind.Promote, new NodeId(5)));
    }

    [Fact]
    public void Next_ARemovedNodeThatIsGone_LeavesBeforeAnythingElse() =>
        MembershipPolicy.Next(Without(2, Nodes(3)), MemberSet.OfVoters(new NodeId(1), new NodeId(2)), node => node.Value != 2)
            .ShouldBe(new MembershipChange(MembershipChangeKind.Remove, new NodeId(2)));

    [Fact]
    public void Next_ARemovedNodeThatAnswers_GivesUpItsVoteBeforeAnythingElse_AndHearsOfThatAsALearner()
    {
        ImmutableSortedDictionary<NodeId, NodeMetadata> nodes = Without(2, Nodes(3));

        MembershipPolicy.Next(nodes, MemberSet.OfVoters(new NodeId(1), new NodeId(2)), _ => true)
            .ShouldBe(new MembershipChange(MembershipChangeKind.Demote, new NodeId(2)));
        MembershipPolicy.Next(nodes, MemberSet.TryCreate([new NodeId(1), new NodeId(3)], [new NodeId(2)])!, _ => true).ShouldBeNull();
    }

    /// <summary>Without it nothing could be decided any more, its removal from the group included.</summary>
    [Fact]
    public void Next_ARemovedNodeWhoseVoteTheOthersNeed_KeepsItUntilTheyDoNot()
    {
        ImmutableSortedDictionary<NodeId, NodeMetadata> nodes = Without(1, Nodes(3));
        MemberSet three = MemberSet.OfVoters(new NodeId(1), new NodeId(2), new NodeId(3));
        MemberSet one = MemberSet.TryCreate([new NodeId(1)], [new NodeId(2), new NodeId(3)])!;

        MembershipPolicy.Next(nodes, three, node => node.Value != 3).ShouldBeNull();
        MembershipPolicy.Next(nodes, three, _ => true).ShouldBe(new MembershipChange(MembershipChangeKind.Demote, new NodeId(1)));
        MembershipPolicy.Next(nodes, one, _ => true)
            .ShouldBe(new MembershipChange(MembershipChangeKind.Promote, new NodeId(2)), "nobody else has a vote yet");
    }

    /// <summary>
    /// Its link may have dropped for a moment: without it the two that are left could decide nothing until the other one is back.
    /// </summary>
    [Fact]
    public void Next_ARemovedNodeThatDoesNotAnswer_LeavesOnlyWhenTheOthersAreAMajorityWithoutIt()
    {
        ImmutableSortedDictionary<NodeId, NodeMetadata> nodes = Without(3, Nodes(3));
        MemberSet three = MemberSet.OfVoters(new NodeId(1), new NodeId(2), new NodeId(3));

        MembershipPolicy.Next(nodes, three, node => node.Value == 1).ShouldBeNull();
        MembershipPolicy.Next(nodes, three, node => node.Value != 3)
            .ShouldBe(new MembershipChange(MembershipChangeKind.Remove, new NodeId(3)));
    }

    [Fact]
    public void Next_ANodeThatHasLostItsStore_LeavesAsWhatItWas_AndComesAsAnotherLearnerAndThenVoter()
    {
        NodeId two = new(2);
        NodeId former = RaftMember.Of(two, 0);
        NodeId present = RaftMember.Of(two, 1);
        ImmutableSortedDictionary<NodeId, NodeMetadata> nodes = Nodes(3);
        nodes = nodes.SetItem(two, nodes[two] with { StoreNumber = 1, Status = NodeStatus.Joining });
        MemberSet members = MemberSet.OfVoters(new NodeId(1), former, new NodeId(3));

        MembershipChange removal = MembershipPolicy.Next(nodes, members, _ => true).ShouldNotBeNull();
        removal.ShouldBe(new MembershipChange(MembershipChangeKind.Remove, former));
        members = removal.ApplyTo(members)!;
        MembershipChange addition = MembershipPolicy.Next(nodes, members, _ => true).ShouldNotBeNull();
        addition.ShouldBe(new MembershipChange(MembershipChangeKind.AddLearner, present));
        members = addition.ApplyTo(members)!;
        MembershipPolicy.Next(nodes, members, _ => true).ShouldBeNull("it votes when it takes part again");
        nodes = nodes.SetItem(two, nodes[two] with { Status = NodeStatus.Alive });
        MembershipPolicy.Next(nodes, members, _ => true).ShouldBe(new MembershipChange(MembershipChangeKind.Promote, present));
    }

    [Fact]
    public void Next_AFormerStoreThatIsALearner_IsNeverPromoted()
    {
        NodeId two = new(2);
        ImmutableSortedDictionary<NodeId, NodeMetadata> nodes = Nodes(2);
        nodes = nodes.SetItem(two, nodes[two] with { StoreNumber = 1 });
        MemberSet members = MemberSet.TryCreate([new NodeId(1)], [two, RaftMember.Of(two, 1)])!;
        MembershipPolicy.Next(nodes, members, _ => true).ShouldBe(new MembershipChange(MembershipChangeKind.Remove, two));
    }

    /// <summary>Two removed nodes handed the leadership to and fro, and neither took the other's vote.</summary>
    [Fact]
    public void Next_ARemovedNodeLeads_HandsOverToOneThatIsNot()
    {
        ImmutableSortedDictionary<NodeId, NodeMetadata> nodes = Without(1, Without(2, Nodes(5)));

        MembershipReconciler.Next(LeaderOf(5), nodes, node => node.Value <= 3).ShouldBe((new NodeId(3), null));
        MembershipReconciler.Next(LeaderOf(5), nodes, node => node.Value <= 2)
            .ShouldBe((NodeId.None, null), "both votes are needed, and nobody else can lead");
    }

    /// <summary>It cannot take its own vote, and without that nobody ever took the place of the removed ones.</summary>
    [Fact]
    public void Next_AllVotersAreRemovedAndAnswer_OneHandsOverAndTheNextTakesItsVote()
    {
        ImmutableSortedDictionary<NodeId, NodeMetadata> nodes = Without(1, Without(2, Without(3, Nodes(3))));

        MembershipReconciler.Next(LeaderOf(3), nodes, _ => true).ShouldBe((new NodeId(2), null));
        MembershipReconciler.Next(LeaderOf(3, leader: 2), nodes, _ => true)
            .ShouldBe((NodeId.None, new MembershipChange(MembershipChangeKind.Demote, new NodeId(1))));
    }

    /// <summary>Of as many voters, which all have the whole log.</summary>
    private static RaftStatus LeaderOf(int voters, int leader = 1)
    {
        LogPosition last = new(new LogIndex(9), new Term(1));
        NodeId[] all = [.. Enumerable.Range(1, voters).Select(id => new NodeId(id))];
        return new RaftStatus(
            new NodeId(leader), Role.Leader, new NodeId(leader), last.Term, last, last.Index, last.Index, MemberSet.OfVoters(all),
            [.. all.Where(id => id.Value != leader).Select(id => new FollowerStatus(id, ProgressState.Replicate, last.Index))], Loss: null);
    }

    private static ImmutableSortedDictionary<NodeId, NodeMetadata> Without(
        int removed, ImmutableSortedDictionary<NodeId, NodeMetadata> nodes) =>
        nodes.SetItem(new NodeId(removed), nodes[new NodeId(removed)] with { Status = NodeStatus.Removed });

    private static ImmutableSortedDictionary<NodeId, NodeMetadata> Nodes(int count) =>
        Enumerable.Range(1, count).ToImmutableSortedDictionary(
            id => new NodeId(id),
            id => new NodeMetadata
            {
                Id = new NodeId(id),
                Store = new StoreId(new Guid(id, 0, 0, new byte[8])),
                Incarnation = new Incarnation(1),
                Status = NodeStatus.Alive,
                Name = $"node-{id}",
                ClientAddress = new NodeAddress("127.0.0.1", 9_000 + id),
                PeerAddress = new NodeAddress("127.0.0.1", 6_000 + id),
            });
}
