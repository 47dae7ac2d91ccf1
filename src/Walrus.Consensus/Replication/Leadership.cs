namespace Walrus.Consensus;

/// <summary>Leader state and logic. A new instance is created for each term that this node leads.</summary>
internal sealed class Leadership
{
    private readonly NodeContext _context;
    private readonly AppendSender _sender;
    private readonly LogIndex _firstOfTerm;
    private int _heartbeatTicks;
    private bool _isHeartbeatDue;

    /// <summary>
    /// Appends a no-op entry, so that entries of earlier terms can commit (Raft paper, sections 8 and 5.4.2). A cluster's first leader
    /// appends the initial membership instead, so that every log starts with one.
    /// </summary>
    public Leadership(NodeContext context)
    {
        _context = context;
        _sender = new AppendSender(context);
        Table = new ProgressTable(context);
        Reads = new ReadRounds(context.Rules);
        Table.FollowMembership();
        _firstOfTerm = context.Log.Memberships.CurrentIndex == LogIndex.Zero
            ? Append(EntryKind.Membership, MembershipCodec.Encode(context.Members))
            : Append(EntryKind.NoOp, ReadOnlyMemory<byte>.Empty);
    }

    public ReadRounds Reads { get; }

    public LeadershipTransfer Transfer { get; } = new();

    public ProgressTable Table { get; }

    /// <summary>Bytes proposed and not yet committed.</summary>
    public long UncommittedBytes { get; private set; }

    /// <summary>True once an entry of this term is committed. Until then, the leader's commit index may be stale.</summary>
    public bool HasCommittedInTerm => _context.Log.Committed >= _firstOfTerm;

    /// <summary>True while a change of membership is not committed.</summary>
    public bool IsChangePending => _context.Log.Memberships.CurrentIndex > _context.Log.Committed;

    /// <summary>Appends an entry in this term. A membership entry takes effect immediately.</summary>
    public LogIndex Append(EntryKind kind, ReadOnlyMemory<byte> data)
    {
        LogEntry entry = new(_context.Log.Last.Index.Next, _context.TermAndRole.Term, kind, data);
        _context.Log.Append(entry);
        UncommittedBytes += entry.Bytes;
        if (kind == EntryKind.Membership)
        {
            Table.FollowMembership();
        }

        return entry.Index;
    }

    /// <summary>Processes an append, heartbeat or snapshot response. Returns false if the sender is not a member.</summary>
    public bool OnReply(Message reply)
    {
        if (Table.Find(reply.From) is not { } progress)
        {
            return false;
        }

        progress.IsActive = true;
        switch (reply)
        {
            case AppendReply append:
                OnAppendReply(progress, append);
                break;
            case HeartbeatReply heartbeat:
                progress.Answered(_context.Log.Last.Index);
                progress.ConfirmedRound = Math.Max(progress.ConfirmedRound, Math.Min(heartbeat.Round, Reads.Round));
                break;
            case SnapshotReply snapshot:
                progress.Transfer?.Wanted(snapshot.Snapshot, snapshot.Next);
                break;
        }

        return true;
    }

    /// <summary>Sends TimeoutNow if this follower is the transfer target and has caught up.</summary>
    public void TransferIfReady(Progress progress)
    {
        if (Transfer.IsReady(progress.Id, progress.Matched, _context.Log.Last.Index))
        {
            _context.Outbox.Add(new TimeoutNow(_context.Id, progress.Id, _context.TermAndRole.Term));
        }
    }

    /// <summary>Advances the commit index to the highest entry replicated on a majority (Raft paper, sections 5.3 and 5.4.2).</summary>
    public void AdvanceCommit()
    {
        RaftLog log = _context.Log;
        LogIndex own = _context.Rules.OwnCopy(log.Stable, log.Last.Index);
        LogIndex held = new(Table.ReachedByMajority(static progress => progress.Matched.Value, own.Value));
        if (held <= log.Committed || !log.TryGetTerm(held, out Term term) || !_context.Rules.MayCommit(term, _context.TermAndRole.Term))
        {
            return;
        }

        bool isFirst = !HasCommittedInTerm;
        log.Commit(held);
        if (isFirst && HasCommittedInTerm)
        {
            Reads.FirstCommitted(log.Committed);
        }
    }

    /// <summary>Subtracts the size of committed entries from the total that <see cref="RaftOptions.UncommittedBytes"/> limits.</summary>
    public void HandedOver(long bytes) => UncommittedBytes = Math.Max(0, UncommittedBytes - bytes);

    public void Tick()
    {
        _heartbeatTicks++;
        if (_heartbeatTicks >= _context.Options.HeartbeatTicks)
        {
            _heartbeatTicks = 0;
            _isHeartbeatDue = true;
        }

        Transfer.Tick(_context.Options.ElectionTicks);
        foreach (Progress progress in Table.Others)
        {
            progress.Transfer?.Tick(_context.Options.ElectionTicks);
        }
    }

    /// <summary>
    /// CheckQuorum (Raft thesis 6.2): true if a majority responded since the last check. A partitioned leader steps down, so that clients
    /// find the new leader.
    /// </summary>
    public bool TakeQuorumCheck()
    {
        long active = Table.ReachedByMajority(static progress => progress.IsActive ? 1 : 0, own: 1);
        foreach (Progress progress in Table.Others)
        {
            progress.IsActive = false;
        }

        return active == 1;
    }

    /// <summary>Completes confirmed reads, and queues the appends, snapshot chunks and heartbeats that are due.</summary>
    public void Dispatch(List<ReadResult> reads)
    {
        Reads.Confirmed(Table.ReachedByMajority(static progress => progress.ConfirmedRound, own: Reads.Round), reads);
        bool sendsHeartbeats = _isHeartbeatDue || Reads.IsRoundDue;
        foreach (Progress progress in Table.Others)
        {
            if (sendsHeartbeats)
            {
                LogIndex committed = _context.Rules.CommittedFor(_context.Log.Committed, progress.Matched);
                _context.Outbox.Add(new Heartbeat(_context.Id, progress.Id, _context.TermAndRole.Term, committed, Reads.Round));
            }

            _sender.Send(progress);
        }

        Reads.Sent();
        _isHeartbeatDue = false;
    }

    private void OnAppendReply(Progress progress, AppendReply reply)
    {
        LogIndex last = _context.Log.Last.Index;
        if (reply.IsRejected)
        {
            if (reply.Index > LogIndex.Zero)
            {
                progress.Rejected(reply.Index, _context.Log.LastAtMost(reply.Hint.Index, reply.Hint.Term).Index);
            }
            else if (reply.Hint.Index > LogIndex.Zero && reply.Hint.Index <= last)
            {
                progress.Received(reply.Hint.Index, _context.Log.Base.Index);
            }
        }
        else if (reply.Index <= last)
        {
            progress.Acknowledged(reply.Index, _context.Log.Base.Index);
            AdvanceCommit();
            TransferIfReady(progress);
        }
    }
}
