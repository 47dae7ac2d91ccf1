using Walrus.Consensus;

namespace Walrus.Simulation.Raft;

/// <summary>
/// Tracks which nodes still have their durable state, and limits the losses. Safety needs no limit, because a node that has lost its disk
/// is like one that has crashed permanently. Liveness needs a majority of every possibly active membership to keep its disks. That majority
/// intersects every majority that has elected or committed under that membership. It therefore has the newest vote and the last committed
/// entry, and can elect a leader and remove the lost nodes. With fewer nodes, committed entries may be unrecoverable.
/// </summary>
internal sealed class Survivors(SafetyOracle oracle, MemberSet founders)
{
    private readonly List<(LogIndex Index, MemberSet Members)> _proposed = [];
    private readonly HashSet<NodeId> _lost = [];

    /// <summary>True if enough voters remain without <paramref name="node"/>.</summary>
    public bool CanSpare(NodeId node) => MayBeInForce().All(members => AreEnough(members, without: node));

    /// <summary>True if <paramref name="node"/> has lost its durable state.</summary>
    public bool HasLost(NodeId node) => _lost.Contains(node);

    /// <summary>Records that <paramref name="node"/> has lost its durable state.</summary>
    public void Lose(NodeId node)
    {
        _lost.Add(node);
        oracle.Lost(node);
    }

    /// <summary>
    /// Proposes a change to a leader, unless it would add or promote a lost node, or leave no majority with durable state. Returns the
    /// outcome, for the trace.
    /// </summary>
    public string Propose(RaftNode leader, MembershipChange change)
    {
        bool givesPartToLost =
            _lost.Contains(change.Node) && change.Kind is (MembershipChangeKind.AddLearner or MembershipChangeKind.Promote);
        if (givesPartToLost || (change.ApplyTo(leader.Members) is { } after && !AreEnough(after, without: NodeId.None)))
        {
            return "not proposed, because of lost disks";
        }

        ProposalResult result = leader.ProposeMembership(change);
        if (result.Outcome == ProposalOutcome.Appended)
        {
            _proposed.Add((result.Position.Index, leader.Members));
        }

        return result.Outcome.ToString();
    }

    /// <summary>
    /// The newest committed membership, and all that were proposed after the commit index. They may be on disks, in memory or in flight.
    /// </summary>
    private IEnumerable<MemberSet> MayBeInForce() =>
        _proposed.Where(item => item.Index > oracle.Committed).Select(item => item.Members).Append(oracle.CommittedMembers ?? founders);

    private bool AreEnough(MemberSet members, NodeId without) =>
        members.Voters.Count(voter => voter != without && !_lost.Contains(voter)) > members.Voters.Length / 2;
}
