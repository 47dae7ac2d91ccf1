using System.Collections.Immutable;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Consensus;
using Walrus.Consensus.Runtime;

namespace Walrus.Broker.Node.Membership;

/// <summary>
/// Chooses the Raft voters, and spreads them over zones. A vote moves by a promotion and then a demotion, so there can briefly be one voter
/// above <see cref="NodeId.ClusterVotersMax"/>. Each step follows from the current members, so a new leader continues a move.
/// </summary>
internal sealed class VoterPolicy(
    ImmutableSortedDictionary<NodeId, NodeMetadata> nodes, MemberSet members, Func<NodeId, bool> isLive, Func<NodeId, bool> isHealthy)
{
    /// <summary>With fewer zones, one of them has at least half of the votes.</summary>
    private const int ZonesMin = 3;

    private readonly ZoneSpread _zones = new(nodes);
    private readonly NodeId[] _voters = [.. members.Voters.Select(RaftMember.NodeOf)];

    /// <summary>
    /// The number of voters that the cluster should have if it has enough nodes. If two of three zones have only one node, a fourth voter
    /// would give the remaining zone half of the votes.
    /// </summary>
    public static int TargetCount(ImmutableSortedDictionary<NodeId, NodeMetadata> nodes)
    {
        ILookup<string?, NodeMetadata> zones = nodes.Values
            .Where(static node => node.Status is NodeStatus.Alive or NodeStatus.Draining)
            .ToLookup(static node => node.Rack, StringComparer.Ordinal);
        bool hasOneLargeZone = zones.Count == ZonesMin && !zones.Contains(null) && zones.Count(static zone => zone.Count() > 1) == 1;
        return hasOneLargeZone ? ZonesMin : NodeId.ClusterVotersMax;
    }

    /// <summary>Returns the next promotion or demotion, or null. <paramref name="leader"/> is the Raft leader's member ID.</summary>
    public MembershipChange? Next(Func<NodeId, bool>? hasCaughtUp, NodeId leader)
    {
        if (_voters.Length > NodeId.ClusterVotersMax)
        {
            return Demote(leader);
        }

        int target = TargetCount(nodes);
        IEnumerable<NodeId> learners = members.Learners.Where(learner => CanVote(learner) && hasCaughtUp?.Invoke(learner) != false);
        if (_voters.Length < target)
        {
            return Promote(learners);
        }

        // The remaining changes only serve the spread, and must not weaken a quorum that has already lost a voter.
        if (!_voters.All(isHealthy))
        {
            return null;
        }

        bool hasSurplus = _voters.Length > target && _voters.DistinctBy(_zones.RackOf, StringComparer.Ordinal).Count() >= ZonesMin;
        return hasSurplus ? Demote(leader) : Promote(learners.Where(ImprovesSpread));
    }

    private MembershipChange? Promote(IEnumerable<NodeId> learners)
    {
        NodeId chosen = learners.OrderByDescending(IsHealthy).ThenBy(IsDraining).ThenBy(VotersBeside).FirstOrDefault();
        return chosen.IsNone ? null : new MembershipChange(MembershipChangeKind.Promote, chosen);
    }

    private MembershipChange? Demote(NodeId leader)
    {
        NodeId chosen = members.Voters.OrderByDescending(VotersBeside).ThenBy(IsHealthy).ThenBy(voter => voter == leader).First();
        int healthyOthers = members.Voters.Count(voter => voter != chosen && IsHealthy(voter));
        return 2 * healthyOthers > _voters.Length - 1 ? new MembershipChange(MembershipChangeKind.Demote, chosen) : null;
    }

    private bool CanVote(NodeId learner) =>
        nodes.GetValueOrDefault(RaftMember.NodeOf(learner)) is { Status: NodeStatus.Alive or NodeStatus.Draining } node
        && GroupMembers.MemberOf(node) == learner
        && isLive(node.Id);

    private bool ImprovesSpread(NodeId learner) =>
        IsHealthy(learner) && !IsDraining(learner) && _zones.IsImprovedBy(_voters, RaftMember.NodeOf(learner));

    private bool IsDraining(NodeId learner) => nodes[RaftMember.NodeOf(learner)].Status == NodeStatus.Draining;

    private bool IsHealthy(NodeId member) => isHealthy(RaftMember.NodeOf(member));

    private int VotersBeside(NodeId member) => _zones.Neighbors(RaftMember.NodeOf(member), _voters);
}
