namespace Walrus.Consensus;

/// <content>Handles clock ticks, proposals, reads, and reports of snapshot installs and unreachable nodes.</content>
public sealed partial class RaftNode
{
    /// <summary>Advances the logical clock. Irregular ticks affect election timing, but never safety.</summary>
    public void Tick()
    {
        Enter();
        _context.TermAndRole.Tick();
        if (_leadership is { } leadership)
        {
            leadership.Tick();
            if (_context.TermAndRole.IsQuorumCheckDue)
            {
                _context.TermAndRole.RestartElectionTimer();
                if (!leadership.TakeQuorumCheck())
                {
                    Follow(Term, NodeId.None);
                }
            }
        }
        else if (_context.TermAndRole.IsElectionDue)
        {
            StartElection();
        }

        Leave();
    }

    /// <summary>Like <see cref="Tick"/>, but does not advance the election timer. A leader still sends its heartbeats.</summary>
    public void TickWithoutElectionTimer()
    {
        Enter();
        _leadership?.Tick();
        Leave();
    }

    /// <summary>Starts an election immediately if this node is eligible. Used for the first node of a new cluster.</summary>
    public void Campaign()
    {
        Enter();
        if (_leadership is null)
        {
            StartElection();
        }

        Leave();
    }

    /// <summary>
    /// Proposes a command. Only the leader accepts proposals, so the caller must forward them there. The caller must not modify
    /// <paramref name="data"/> afterwards.
    /// </summary>
    public ProposalResult Propose(ReadOnlyMemory<byte> data)
    {
        Enter();
        ProposalResult result = data.Length > RaftLimits.ProposalBytesMax
            ? new ProposalResult(ProposalOutcome.TooLarge, LogPosition.Zero, Leader)
            : Append(_context.Options.IsBarrier(data) ? EntryKind.Barrier : EntryKind.Command, data);
        Leave();
        return result;
    }

    /// <summary>Proposes a membership change, which takes effect when appended. Leader only, one change at a time.</summary>
    public ProposalResult ProposeMembership(MembershipChange change)
    {
        Enter();
        ProposalOutcome outcome = Judge(change, out MemberSet? members);
        ProposalResult result = outcome == ProposalOutcome.Appended
            ? Append(EntryKind.Membership, MembershipCodec.Encode(members!))
            : new ProposalResult(outcome, LogPosition.Zero, Leader);
        Leave();
        return result;
    }

    /// <summary>
    /// Transfers leadership to <paramref name="to"/> (Raft thesis 3.10). Proposals are rejected as busy for up to one election timeout.
    /// </summary>
    public TransferOutcome TransferLeadership(NodeId to)
    {
        Enter();
        TransferOutcome outcome = TransferOutcome.NotLeader;
        if (_leadership is { } leadership)
        {
            outcome = TransferOutcome.Invalid;
            if (leadership.Table.Find(to) is { } progress && _context.Rules.Electorate(Members).Contains(to))
            {
                outcome = TransferOutcome.Begun;
                leadership.Transfer.Begin(to);
                leadership.TransferIfReady(progress);
            }
        }

        Leave();
        return outcome;
    }

    /// <summary>Starts a linearizable read (Raft thesis 6.4). Leader only. The result appears in <see cref="Ready.Reads"/>.</summary>
    public ReadOutcome ReadIndex(ReadRequest request)
    {
        Enter();
        ReadOutcome outcome = ReadOutcome.NotLeader;
        if (_leadership is { } leadership)
        {
            outcome = ReadOutcome.Busy;
            if (leadership.Reads.Pending < ReadsPendingMax)
            {
                outcome = ReadOutcome.Asked;
                leadership.Reads.Ask(request, Committed, leadership.HasCommittedInTerm);
            }
        }

        Leave();
        return outcome;
    }

    /// <summary>Reports the result of <see cref="Ready.Install"/>. A snapshot that failed verification is fetched again.</summary>
    /// <exception cref="BrokenInvariantException">This snapshot is not being installed.</exception>
    public void ReportSnapshot(Snapshot snapshot, bool isInstalled)
    {
        Enter();
        _snapshots.Report(snapshot, isInstalled);
        Leave();
    }

    /// <summary>Reports that messages to <paramref name="node"/> were lost. Replication restarts from the node's match index.</summary>
    public void ReportUnreachable(NodeId node)
    {
        Enter();
        _leadership?.Table.Find(node)?.Unreachable();
        Leave();
    }

    private ProposalOutcome Judge(MembershipChange change, out MemberSet? members)
    {
        members = null;
        if (_leadership is not { } leadership)
        {
            return ProposalOutcome.NotLeader;
        }

        if (!_context.Rules.MayChangeMembership(leadership.IsChangePending, leadership.HasCommittedInTerm))
        {
            return ProposalOutcome.ChangePending;
        }

        members = change.ApplyTo(Members);
        if (members is null)
        {
            return ProposalOutcome.Invalid;
        }

        bool isBehind =
            change.Kind == MembershipChangeKind.Promote && change.Node != Id && IsBehind(leadership.Table.Find(change.Node)!.Matched);
        return isBehind ? ProposalOutcome.NotCaughtUp : ProposalOutcome.Appended;
    }

    /// <summary>
    /// True if a learner lags too far to be promoted to voter. A learner that has acknowledged no entry always counts as lagging, because
    /// it may have lost data and been barred from voting.
    /// </summary>
    private bool IsBehind(LogIndex matched) => matched == LogIndex.Zero || Last.Index - matched > PromotionLagEntriesMax;

    private ProposalResult Append(EntryKind kind, ReadOnlyMemory<byte> data)
    {
        if (_leadership is not { } leadership)
        {
            return new ProposalResult(ProposalOutcome.NotLeader, LogPosition.Zero, Leader);
        }

        bool isFull = leadership.UncommittedBytes > 0 && leadership.UncommittedBytes + data.Length > _context.Options.UncommittedBytes;
        bool isBusy = leadership.Transfer.IsUnderWay || isFull || Last.Index.Value >= MessageRules.LogPositionMax - 1;
        return isBusy
            ? new ProposalResult(ProposalOutcome.Busy, LogPosition.Zero, Leader)
            : new ProposalResult(ProposalOutcome.Appended, new LogPosition(leadership.Append(kind, data), Term), Leader);
    }
}
