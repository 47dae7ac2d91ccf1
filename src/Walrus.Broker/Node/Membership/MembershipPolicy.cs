using System.Collections.Immutable;
using Walrus.Cluster;
using Walrus.Consensus;
using Walrus.Consensus.Runtime;

namespace Walrus.Broker.Node.Membership;

/// <summary>
/// Which nodes should be members of the Raft group, from the nodes that the metadata has: all that take part, each with its present store, at most
/// <see cref="Limits.ClusterVotersMax"/> of them with a vote. What a node was with a store that it has lost goes first, and never counts for what it is now
/// (decision 0011). A removed node keeps its vote until the others can do without it; one that answers goes on hearing of everything until it has ended. Pure;
/// one change at a time, as Raft takes them.
/// </summary>
internal static class MembershipPolicy
{
    /// <summary>The next change that the leader should make, or null when all is as it should be.</summary>
    /// <param name="nodes">The nodes as the metadata has them.</param>
    /// <param name="members">The present members.</param>
    /// <param name="isLive">Whether a node answers: a vote is given only to one that does.</param>
    /// <param name="hasCaughtUp">
    /// Whether a learner has nearly everything: one that has not must not keep those behind it from their vote. Null: all have.
    /// </param>
    public static MembershipChange? Next(
        ImmutableSortedDictionary<NodeId, NodeMetadata> nodes, MemberSet members, Func<NodeId, bool> isLive, Func<NodeId, bool>? hasCaughtUp = null)
    {
        foreach (NodeId member in members.Voters.AddRange(members.Learners))
        {
            if (nodes.GetValueOrDefault(RaftMember.NodeOf(member)) is { } known && Leave(known, member, members, isLive) is { } change)
            {
                return change;
            }
        }

        foreach (NodeMetadata node in nodes.Values)
        {
            if (node.Status != NodeStatus.Removed && !members.Contains(GroupMembers.MemberOf(node)))
            {
                return new MembershipChange(MembershipChangeKind.AddLearner, GroupMembers.MemberOf(node));
            }
        }

        return members.Voters.Length < Limits.ClusterVotersMax ? NextVoter(nodes, members, isLive, hasCaughtUp) : null;
    }

    /// <summary>How a member goes that is to go; null when it stays, or is still needed.</summary>
    private static MembershipChange? Leave(NodeMetadata known, NodeId member, MemberSet members, Func<NodeId, bool> isLive)
    {
        if (RaftMember.StoreOf(member) < known.StoreNumber)
        {
            return new MembershipChange(MembershipChangeKind.Remove, member);
        }

        if (known.Status != NodeStatus.Removed)
        {
            return null;
        }

        // Also of one that does not answer: its link may have dropped for a moment only, and without its vote the group might never decide anything again. One
        // that is really gone is of no use to others that are no majority, in the group or out of it.
        bool isVoter = members.IsVoter(member);
        int others = members.Voters.Count(voter => voter != member);
        int live = members.Voters.Count(voter => voter != member && isLive(RaftMember.NodeOf(voter)));
        if (isVoter && live <= others / 2)
        {
            return null;
        }

        return !isLive(known.Id) ? new MembershipChange(MembershipChangeKind.Remove, member)
            : isVoter ? new MembershipChange(MembershipChangeKind.Demote, member)
            : null;
    }

    private static MembershipChange? NextVoter(
        ImmutableSortedDictionary<NodeId, NodeMetadata> nodes, MemberSet members, Func<NodeId, bool> isLive, Func<NodeId, bool>? hasCaughtUp)
    {
        foreach (NodeId learner in members.Learners)
        {
            NodeId node = RaftMember.NodeOf(learner);
            if (nodes.GetValueOrDefault(node) is { Status: NodeStatus.Alive } known && GroupMembers.MemberOf(known) == learner && isLive(node) && hasCaughtUp?.Invoke(learner) != false)
            {
                return new MembershipChange(MembershipChangeKind.Promote, learner);
            }
        }

        return null;
    }
}
