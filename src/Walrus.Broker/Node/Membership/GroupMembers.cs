using System.Collections.Immutable;
using Walrus.Cluster;
using Walrus.Consensus;
using Walrus.Consensus.Runtime;

namespace Walrus.Broker.Node.Membership;

/// <summary>Between the nodes of the metadata and the members of the metadata group, which are nodes with a particular store.</summary>
internal static class GroupMembers
{
    /// <summary>The member that <paramref name="node"/> is, or is to be, with its present store.</summary>
    public static NodeId MemberOf(NodeMetadata node) => RaftMember.Of(node.Id, node.StoreNumber);

    /// <summary>Whether a node votes, with whichever of its stores.</summary>
    public static bool HasVote(MemberSet members, NodeId node) => members.Voters.Any(voter => RaftMember.NodeOf(voter) == node);

    /// <summary>Whether a node votes or learns, with whichever of its stores.</summary>
    public static bool Contain(MemberSet members, NodeId node) => HasVote(members, node) || members.Learners.Any(learner => RaftMember.NodeOf(learner) == node);

    /// <summary>Whether the node that a member is has been removed from the cluster.</summary>
    public static bool IsRemoved(ImmutableSortedDictionary<NodeId, NodeMetadata> nodes, NodeId member) => nodes.GetValueOrDefault(RaftMember.NodeOf(member)) is { Status: NodeStatus.Removed };

    /// <summary>
    /// The node to which the leader hands over: of the other voters that answer, the one that has most of the log, for it must have all of it first; a removed
    /// one only where all are. None when none answers.
    /// </summary>
    public static NodeId HeirOf(RaftStatus leader, ImmutableSortedDictionary<NodeId, NodeMetadata> nodes, Func<NodeId, bool> isLive) => leader.Followers
        .Where(follower => leader.Members.IsVoter(follower.Id) && isLive(RaftMember.NodeOf(follower.Id)))
        .OrderBy(follower => IsRemoved(nodes, follower.Id))
        .ThenByDescending(static follower => follower.Matched.Value)
        .FirstOrDefault().Id;

    /// <summary>Says that the voters that answer are no majority, by which nothing can be decided or acknowledged; null while they are one.</summary>
    public static string? DescribeIsolation(MemberSet members, Func<NodeId, bool> isLive)
    {
        long[] silent = [.. NodesOf(members.Voters.Where(voter => !isLive(RaftMember.NodeOf(voter)))).Order()];
        int answering = members.Voters.Length - silent.Length;
        return members.Voters.IsEmpty || 2 * answering > members.Voters.Length ? null : $"no majority: {answering} of {members.Voters.Length} voting nodes answer here, and not {string.Join(", ", silent)}";
    }

    /// <summary>Nodes for what the group says, for people and clients.</summary>
    public static IEnumerable<long> NodesOf(IEnumerable<NodeId> members) => members.Select(static member => RaftMember.NodeOf(member).Value);
}
