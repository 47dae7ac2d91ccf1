namespace Walrus.Consensus.Runtime;

/// <summary>Passes callers' requests to the core, tracks the pending ones, and answers them. Belongs to the loop.</summary>
internal sealed class PendingRequests(HostContext parts, RaftNode core)
{
    private readonly PendingProposals<HostRequest> _proposals = new();
    private readonly PendingReads<HostRequest> _reads = new();
    private long _ticks;
    private bool _wasLeader;

    /// <summary>Takes one request to the core.</summary>
    public void Take(HostRequest request)
    {
        switch (request)
        {
            case ReadBarrierRequest:
                Ask(request);
                break;
            case TransferRequest transfer:
                request.Answer(new RaftAnswer(EndOf(core.TransferLeadership(transfer.To))));
                break;
            case ProposeRequest propose when propose.Command.Length > parts.Store.EntryBytesMax:
                End(request, RaftEnd.TooLarge);
                break;
            case ProposeRequest or MembershipRequest when _proposals.Count >= Limits.ProposalsPendingMax:
                End(request, RaftEnd.Busy);
                break;
            case MembershipRequest membership:
                Track(request, core.ProposeMembership(membership.Change));
                break;
            default:
                Track(request, core.Propose(((ProposeRequest)request).Command));
                break;
        }
    }

    /// <summary>
    /// The entry at <paramref name="committed"/> was applied, with the machine's <paramref name="answer"/>: ends the proposals whose fate that decides.
    /// </summary>
    public void Applied(LogPosition committed, object? answer)
    {
        foreach ((HostRequest proposal, LogPosition position) in _proposals.TakeThrough(committed.Index))
        {
            bool isCommitted = position == committed;
            End(proposal, isCommitted ? RaftEnd.Done : RaftEnd.Replaced, committed, isCommitted ? answer : null);
        }
    }

    /// <summary>
    /// The entries through <paramref name="through"/> will not be seen here, as after a snapshot was installed: the outcome of their proposals is unknown.
    /// </summary>
    public void Skipped(LogIndex through)
    {
        foreach ((HostRequest proposal, _) in _proposals.TakeThrough(through))
        {
            End(proposal, RaftEnd.Unknown);
        }
    }

    /// <summary>The core's answers to reads.</summary>
    public void Concluded(IReadOnlyList<ReadResult> results)
    {
        for (int i = 0; i < results.Count; i++)
        {
            _reads.Concluded(results[i])?.Answer(new RaftAnswer(RaftEnd.NotLeader, Leader: core.Leader));
        }
    }

    /// <summary>Everything through <paramref name="applied"/> is applied: ends the reads that waited for it.</summary>
    public void Reached(LogIndex applied)
    {
        foreach (HostRequest read in _reads.TakeThrough(applied))
        {
            read.Answer(new RaftAnswer(RaftEnd.Done, new LogPosition(applied, Term.Zero), core.Leader));
        }
    }

    /// <summary>Notes whether this node leads; to be called after every <see cref="Ready"/>.</summary>
    public void Watch(bool isLeader)
    {
        if (_wasLeader && !isLeader)
        {
            _proposals.LeadershipLost(_ticks + ((long)parts.Options.Raft.ElectionTicks * Limits.OutcomeElectionTimes));
        }

        _wasLeader = isLeader;
    }

    /// <summary>A tick has passed: proposals that were waited for too long end as unknown.</summary>
    public void Tick() => Array.ForEach(_proposals.Expire(++_ticks), expired => End(expired, RaftEnd.Unknown));

    /// <summary>The host stops: ends all pending requests.</summary>
    public void Close()
    {
        Skipped(new LogIndex(long.MaxValue));
        foreach (HostRequest read in _reads.All)
        {
            read.Stopped();
        }
    }

    private void Track(HostRequest request, ProposalResult result)
    {
        if (result.Outcome == ProposalOutcome.Appended)
        {
            _proposals.Add(result.Position, request);
            return;
        }

        End(request, EndOf(result.Outcome));
    }

    private void Ask(HostRequest read)
    {
        ReadRequest name = _reads.NextName();
        ReadOutcome outcome = core.ReadIndex(name);
        if (outcome == ReadOutcome.Asked)
        {
            _reads.Add(name, read);
            return;
        }

        read.Answer(new RaftAnswer(outcome == ReadOutcome.NotLeader ? RaftEnd.NotLeader : RaftEnd.Busy, Leader: core.Leader));
    }

    private void End(HostRequest proposal, RaftEnd end, LogPosition position = default, object? answer = null)
    {
        parts.Meter.Proposed(end);
        proposal.Answer(new RaftAnswer(end, position, core.Leader, answer));
    }

    private static RaftEnd EndOf(TransferOutcome outcome) => outcome switch
    {
        TransferOutcome.Begun => RaftEnd.Done,
        TransferOutcome.NotLeader => RaftEnd.NotLeader,
        _ => RaftEnd.Invalid,
    };

    private static RaftEnd EndOf(ProposalOutcome outcome) => outcome switch
    {
        ProposalOutcome.NotLeader => RaftEnd.NotLeader,
        ProposalOutcome.TooLarge => RaftEnd.TooLarge,
        ProposalOutcome.ChangePending => RaftEnd.ChangePending,
        ProposalOutcome.Invalid => RaftEnd.Invalid,
        ProposalOutcome.NotCaughtUp => RaftEnd.NotCaughtUp,
        _ => RaftEnd.Busy,
    };
}
