using System.Collections.Immutable;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Consensus;
using Walrus.Consensus.Runtime;

namespace Walrus.Broker.Node.Membership;

/// <summary>
/// Derives Raft membership changes from the node metadata, one at a time. Every node is a Raft member, and at most
/// <see cref="NodeId.ClusterVotersMax"/> of them are voters. After a disk replacement, the node's old member ID is removed before its new
/// one is added. A removed node stays a voter until the quorum no longer needs it, and then a learner until it exits.
/// </summary>
internal static class MembershipPolicy
{
    /// <summary>
    /// Returns the next change, or null if none is needed. Only learners that are reachable and caught up are promoted. A null
    /// <paramref name="hasCaughtUp"/> treats all as caught up, and a null <paramref name="isHealthy"/> all reachable nodes as healthy.
    /// </summary>
    public static MembershipChange? Next(
        ImmutableSortedDictionary<NodeId, NodeMetadata> nodes,
        MemberSet members,
        Func<NodeId, bool> isLive,
        Func<NodeId, bool>? hasCaughtUp = null,
        Func<NodeId, bool>? isHealthy = null,
        NodeId leader = default)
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

        return new VoterPolicy(nodes, members, isLive, isHealthy ?? isLive).Next(hasCaughtUp, leader);
    }

    /// <summary>Returns the demotion or removal of a departing member, or null if the member must stay.</summary>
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

        // A removed node stays a voter until a majority of the other voters is reachable, even if the node itself is unreachable. Its
        // outage may be brief, and demoting it now could lose the quorum permanently.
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
}
