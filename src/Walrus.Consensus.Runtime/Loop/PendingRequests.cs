namespace Walrus.Consensus.Runtime;

/// <summary>Submits local requests to the Raft core and completes them when their outcome is known. Used only by the event loop.</summary>
internal sealed class PendingRequests(HostContext context, RaftNode core)
{
    /// <summary>Maximum unapplied proposals. Further proposals are rejected as busy.</summary>
    public const int ProposalsPendingMax = 65_536;

    /// <summary>
    /// How many election timeouts a former leader waits before it reports the outcome of its pending proposals as unknown.
    /// </summary>
    public const int OutcomeElectionTimes = 4;

    private readonly PendingProposals<HostRequest> _proposals = new();
    private readonly PendingReads<HostRequest> _reads = new();
    private long _ticks;
    private bool _wasLeader;

    public void Take(HostRequest request)
    {
        switch (request)
        {
            case ReadBarrierRequest:
                Ask(request);
                break;
            case TransferRequest transfer:
                request.Answer(new RaftResult(EndOf(core.TransferLeadership(transfer.To))));
                break;
            case ProposeRequest propose when propose.Command.Length > context.Store.EntryBytesMax:
                End(request, RaftOutcome.TooLarge);
                break;
            case ProposeRequest or MembershipRequest when _proposals.Count >= ProposalsPendingMax:
                End(request, RaftOutcome.Busy);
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
    /// Completes the proposals up to the index of the entry that was just applied. The proposal for that entry succeeds. The others were
    /// overwritten by another leader, and complete as <see cref="RaftOutcome.Replaced"/>.
    /// </summary>
    public void Applied(LogPosition committed, object? response)
    {
        foreach ((HostRequest proposal, LogPosition position) in _proposals.TakeThrough(committed.Index))
        {
            bool isCommitted = position == committed;
            End(proposal, isCommitted ? RaftOutcome.Done : RaftOutcome.Replaced, committed, isCommitted ? response : null);
        }
    }

    /// <summary>
    /// Completes the proposals up to <paramref name="through"/> with an unknown outcome, for example because a snapshot replaced their
    /// entries.
    /// </summary>
    public void Skipped(LogIndex through)
    {
        foreach ((HostRequest proposal, _) in _proposals.TakeThrough(through))
        {
            End(proposal, RaftOutcome.Unknown);
        }
    }

    public void Concluded(IReadOnlyList<ReadResult> results)
    {
        for (int i = 0; i < results.Count; i++)
        {
            _reads.Concluded(results[i])?.Answer(new RaftResult(RaftOutcome.NotLeader, Leader: core.Leader));
        }
    }

    /// <summary>Completes the reads whose read index is now applied.</summary>
    public void Reached(LogIndex applied)
    {
        foreach (HostRequest read in _reads.TakeThrough(applied))
        {
            read.Answer(new RaftResult(RaftOutcome.Done, new LogPosition(applied, Term.Zero), core.Leader));
        }
    }

    /// <summary>Starts the timeout of pending proposals when leadership is lost. Call after every <see cref="Ready"/>.</summary>
    public void Watch(bool isLeader)
    {
        if (_wasLeader && !isLeader)
        {
            _proposals.LeadershipLost(_ticks + ((long)context.Options.Raft.ElectionTicks * OutcomeElectionTimes));
        }

        _wasLeader = isLeader;
    }

    /// <summary>Completes timed-out proposals with an unknown outcome.</summary>
    public void Tick() => Array.ForEach(_proposals.Expire(++_ticks), expired => End(expired, RaftOutcome.Unknown));

    /// <summary>Completes all pending requests at shutdown.</summary>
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

        read.Answer(new RaftResult(outcome == ReadOutcome.NotLeader ? RaftOutcome.NotLeader : RaftOutcome.Busy, Leader: core.Leader));
    }

    private void End(HostRequest proposal, RaftOutcome end, LogPosition position = default, object? response = null)
    {
        context.Meter.Proposed(end);
        proposal.Answer(new RaftResult(end, position, core.Leader, response));
    }

    private static RaftOutcome EndOf(TransferOutcome outcome) => outcome switch
    {
        TransferOutcome.Begun => RaftOutcome.Done,
        TransferOutcome.NotLeader => RaftOutcome.NotLeader,
        _ => RaftOutcome.Invalid,
    };

    private static RaftOutcome EndOf(ProposalOutcome outcome) => outcome switch
    {
        ProposalOutcome.NotLeader => RaftOutcome.NotLeader,
        ProposalOutcome.TooLarge => RaftOutcome.TooLarge,
        ProposalOutcome.ChangePending => RaftOutcome.ChangePending,
        ProposalOutcome.Invalid => RaftOutcome.Invalid,
        ProposalOutcome.NotCaughtUp => RaftOutcome.NotCaughtUp,
        _ => RaftOutcome.Busy,
    };
}
