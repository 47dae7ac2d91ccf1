using Walrus.Consensus;

namespace Walrus.Simulation.Raft;

/// <summary>
/// A simulated operator. It replaces each node that has lost its durable state with a node that has an unused ID (decision 0005, point 6).
/// It polls a leader's committed membership, and proposes the next step. It repeats a step that had no effect, because leaders change, and
/// some are deposed.
/// </summary>
internal sealed class Operator(DriverParts parts, Machines machines, DiskPlan plan)
{
    /// <summary>The most entries that a learner may lack when it is promoted.</summary>
    private const int LagMax = 5;

    private readonly List<Replacement> _replacements = [];

    /// <summary>Starts the replacement of <paramref name="lost"/>.</summary>
    public void Replace(NodeDriver lost)
    {
        _replacements.Add(new Replacement(lost));
        if (_replacements.Count == 1)
        {
            LookLater();
        }
    }

    /// <summary>Performs the next pending step, if there is one.</summary>
    public void Act()
    {
        LookLater();
        if (machines.Leader(parts.Random) is not { } leader)
        {
            return;
        }

        foreach (Replacement replacement in _replacements)
        {
            if (!TakesNoStep(leader, replacement))
            {
                return;
            }
        }
    }

    /// <summary>True if <paramref name="leader"/> has each new node as a voter, and no lost node as a member.</summary>
    public bool IsDone(RaftNode leader) => _replacements.All(replacement =>
        !leader.Members.Contains(replacement.Lost.Host.Id)
        && replacement.New is { } node && (IsLost(node) || leader.Members.IsVoter(node.Host.Id)));

    private bool IsLost(NodeDriver node) => parts.Survivors.HasLost(node.Host.Id);

    private void LookLater() => parts.Schedule.After(parts.Random.Between(10, 80), new SimEvent(SimEventKind.Operator));

    /// <summary>
    /// Performs the next step of one replacement. Returns true if there is none. A node with a corrupt disk is removed first, because its
    /// replacement runs on the same machine.
    /// </summary>
    private bool TakesNoStep(NodeDriver leader, Replacement replacement)
    {
        RaftNode core = leader.Host.Core;
        MemberSet members = core.MembersAt(core.Committed);
        NodeId old = replacement.Lost.Host.Id;
        bool removesNow = !plan.AddsFirst || !replacement.Lost.IsGone || (replacement.New is { } before && IsLost(before));
        if (members.Contains(old) && removesNow)
        {
            return Ask(leader, MembershipChangeKind.Remove, old);
        }

        if (replacement.New is not { } node)
        {
            return PutInPlace(replacement);
        }

        if (!IsLost(node) && !members.IsVoter(node.Host.Id))
        {
            return BringIn(leader, members, node.Host.Id);
        }

        return !members.Contains(old) || Ask(leader, MembershipChangeKind.Remove, old);
    }

    private bool PutInPlace(Replacement replacement)
    {
        if (!replacement.Lost.IsGone)
        {
            replacement.Lost.Leave("it was removed, and its corrupt disk is wiped");
        }

        NodeDriver node = machines.Add();
        replacement.New = node;
        parts.Trace?.Note($"the operator replaces node {replacement.Lost.Host.Id} with the empty node {node.Host.Id}");
        node.StartLater();
        return false;
    }

    private bool BringIn(NodeDriver leader, MemberSet members, NodeId node)
    {
        if (!members.IsLearner(node))
        {
            return Ask(leader, MembershipChangeKind.AddLearner, node);
        }

        RaftNode core = leader.Host.Core;
        bool isCaughtUp =
            core.ProgressOf(node) is { State: ProgressState.Replicate } progress && core.Last.Index - progress.Matched <= LagMax;
        return isCaughtUp && Ask(leader, MembershipChangeKind.Promote, node);
    }

    private bool Ask(NodeDriver leader, MembershipChangeKind kind, NodeId node)
    {
        string outcome = parts.Survivors.Propose(leader.Host.Core, new MembershipChange(kind, node));
        parts.Trace?.Note($"the operator requests node {leader.Host.Id} to {kind} {node}: {outcome} {leader.Host.Core.Members}");
        leader.Pump();
        return false;
    }

    private sealed class Replacement(NodeDriver lost)
    {
        public NodeDriver Lost => lost;

        public NodeDriver? New { get; set; }
    }
}
