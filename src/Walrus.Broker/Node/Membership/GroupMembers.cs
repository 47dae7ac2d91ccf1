using System.Collections.Immutable;
using Walrus.Cluster.Metadata;
using Walrus.Consensus;
using Walrus.Consensus.Runtime;

namespace Walrus.Broker.Node.Membership;

/// <summary>
/// Maps between nodes and Raft members. A Raft member ID combines a node ID and a store number, which increases when the node's data
/// directory is replaced.
/// </summary>
internal static class GroupMembers
{
    /// <summary>Returns a node's current Raft member ID. The ID changes when the node's data directory is replaced.</summary>
    public static NodeId MemberOf(NodeMetadata node) => RaftMember.Of(node.Id, node.StoreNumber);

    /// <summary>Whether the node is a Raft voter, under its current member ID or one from before a disk replacement.</summary>
    public static bool HasVote(MemberSet members, NodeId node) => members.Voters.Any(voter => RaftMember.NodeOf(voter) == node);

    /// <summary>Whether the node is a Raft voter or learner, under its current member ID or one from before a disk replacement.</summary>
    public static bool Contain(MemberSet members, NodeId node) =>
        HasVote(members, node) || members.Learners.Any(learner => RaftMember.NodeOf(learner) == node);

    /// <summary>Whether a Raft member's node has been removed from the cluster.</summary>
    public static bool IsRemoved(ImmutableSortedDictionary<NodeId, NodeMetadata> nodes, NodeId member) =>
        nodes.GetValueOrDefault(RaftMember.NodeOf(member)) is { Status: NodeStatus.Removed };

    /// <summary>
    /// Chooses the target of a Raft leadership transfer: the most up-to-date reachable voter, avoiding removed nodes. None if no voter is
    /// reachable.
    /// </summary>
    public static NodeId HeirOf(RaftStatus leader, ImmutableSortedDictionary<NodeId, NodeMetadata> nodes, Func<NodeId, bool> isLive) =>
        leader.Followers
            .Where(follower => leader.Members.IsVoter(follower.Id) && isLive(RaftMember.NodeOf(follower.Id)))
            .OrderBy(follower => IsRemoved(nodes, follower.Id))
            .ThenByDescending(static follower => follower.Matched.Value)
            .FirstOrDefault().Id;

    /// <summary>Returns an explanation if the reachable voters are not a majority, otherwise null.</summary>
    public static string? DescribeIsolation(MemberSet members, Func<NodeId, bool> isLive)
    {
        long[] silent = [.. NodesOf(members.Voters.Where(voter => !isLive(RaftMember.NodeOf(voter)))).Order()];
        int answering = members.Voters.Length - silent.Length;
        return members.Voters.IsEmpty || 2 * answering > members.Voters.Length
            ? null
            : $"no majority: {answering} of {members.Voters.Length} voting nodes are reachable; unreachable: {string.Join(", ", silent)}";
    }

    /// <summary>Converts Raft member IDs to node IDs.</summary>
    public static IEnumerable<long> NodesOf(IEnumerable<NodeId> members) =>
        members.Select(static member => RaftMember.NodeOf(member).Value);

    /// <summary>Returns each node's Raft match index (its last replicated log index), as tracked by the leader.</summary>
    public static Dictionary<long, long> MatchedOf(RaftStatus leader)
    {
        // After a disk replacement, a node can briefly be a member with both its old and its new store. The new store wins.
        Dictionary<long, long> matched = [];
        foreach (FollowerStatus follower in leader.Followers.OrderBy(static follower => RaftMember.StoreOf(follower.Id)))
        {
            matched[RaftMember.NodeOf(follower.Id).Value] = follower.Matched.Value;
        }

        matched[RaftMember.NodeOf(leader.Id).Value] = leader.Last.Index.Value;
        return matched;
    }
}
