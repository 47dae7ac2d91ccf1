namespace Walrus.Consensus;

/// <summary>The follower's side of log replication (Raft paper, section 5.3). The caller has already checked the term.</summary>
internal sealed class AppendHandler(NodeContext context)
{
    /// <summary>Appends the leader's entries and queues the response.</summary>
    public StepOutcome OnAppend(AppendRequest request)
    {
        RaftLog log = context.Log;
        if (request.Previous.Index < log.Committed)
        {
            // The request starts below this node's commit index. Committed entries always match the leader's, so acknowledge the commit
            // index, and the leader continues from there.
            context.Acknowledge(request.From, log.Committed);
            return StepOutcome.Taken;
        }

        bool holdsPrevious = context.Rules.AcceptsEntriesAfter(log.Holds(request.Previous));
        if (!holdsPrevious || request.Previous.Index > log.Last.Index)
        {
            Reject(request);
            return StepOutcome.Taken;
        }

        int firstNew = FirstNew(request);
        if (firstNew < request.Entries.Count && request.Entries[firstNew].Index <= log.Last.Index)
        {
            log.Truncate(request.Entries[firstNew].Index, context.Rules.RollsBackMembership);
        }

        for (int i = firstNew; i < request.Entries.Count; i++)
        {
            log.Append(request.Entries[i]);
        }

        LogIndex matched = request.Previous.Index + request.Entries.Count;
        log.Commit(LogIndex.Min(request.Committed, matched));

        // Acknowledge only the entries that this request proved to match. Any later entries in the log may come from an earlier leader.
        context.Acknowledge(request.From, matched);
        return StepOutcome.Taken;
    }

    /// <summary>Responds to a heartbeat and advances the commit index.</summary>
    public StepOutcome OnHeartbeat(Heartbeat heartbeat)
    {
        long round = context.Rules.MayAcknowledge(context.Options.MayVote) ? heartbeat.Round : 0;
        context.Outbox.Add(new HeartbeatReply(context.Id, heartbeat.From, context.TermAndRole.Term, round));
        if (heartbeat.Committed > context.Log.Last.Index)
        {
            return StepOutcome.Contradiction;
        }

        context.Log.Commit(heartbeat.Committed);
        return StepOutcome.Taken;
    }

    /// <summary>
    /// Returns the position of the request's first missing or conflicting entry, or the entry count if all match. Matching entries must not
    /// cause truncation, because requests can arrive out of order.
    /// </summary>
    private int FirstNew(AppendRequest request)
    {
        for (int i = 0; i < request.Entries.Count; i++)
        {
            LogEntry entry = request.Entries[i];
            if (!context.Log.TryGetTerm(entry.Index, out Term own) || context.Rules.IsConflict(own, entry.Term))
            {
                return i;
            }
        }

        return request.Entries.Count;
    }

    private void Reject(AppendRequest request)
    {
        LogPosition hint = context.Log.LastAtMost(request.Previous.Index, request.Previous.Term);
        context.Outbox.Add(
            new AppendReply(context.Id, request.From, context.TermAndRole.Term, request.Previous.Index, IsRejected: true, hint));
    }
}
