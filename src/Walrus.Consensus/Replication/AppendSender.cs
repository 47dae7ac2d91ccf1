namespace Walrus.Consensus;

/// <summary>
/// Fills each follower's send window. Runs once per <see cref="Ready"/>, so that proposals and commit updates are batched.
/// </summary>
internal sealed class AppendSender(NodeContext context)
{
    private readonly List<LogEntry> _piece = [];

    /// <summary>Sends a follower as much as its window allows.</summary>
    public void Send(Progress to)
    {
        while (to.State != ProgressState.Snapshot && to.MaySendEntries && to.Next <= context.Log.Last.Index && SendAppend(to))
        {
        }

        bool isCommitNews = to.State == ProgressState.Replicate && to.CommittedSent < context.Log.Committed;
        if (to.MaySendEmpty && (to.IsProbeDue || isCommitNews))
        {
            SendAppend(to);
        }

        if (to.Transfer is { } transfer)
        {
            SendChunk(to, transfer);
        }
    }

    /// <summary>
    /// Sends one AppendEntries message. If the entries that the follower needs are compacted, starts a snapshot transfer and returns false.
    /// </summary>
    private bool SendAppend(Progress to)
    {
        LogIndex previous = to.Next.Previous;
        if (!context.Log.TryGetTerm(previous, out Term previousTerm))
        {
            Invariant.Holds(context.Log.Snapshot is not null, "a compacted Raft log must have a snapshot");
            to.SendSnapshot(context.Log.Snapshot);
            return false;
        }

        LogEntry[] entries = to.MaySendEntries ? ReadEntries(to.Next) : [];
        int bytes = 0;
        foreach (LogEntry entry in entries)
        {
            bytes += entry.Bytes;
        }

        LogIndex committed = context.Log.Committed;
        context.Outbox.Add(
            new AppendRequest(context.Id, to.Id, context.TermAndRole.Term, new LogPosition(previous, previousTerm), entries, committed));
        to.Sent(previous + entries.Length, entries.Length, bytes, committed);
        return true;
    }

    private LogEntry[] ReadEntries(LogIndex next)
    {
        LogIndex through = LogIndex.Min(context.Log.Last.Index, next + (MessageRules.AppendEntriesMax - 1));
        _piece.Clear();
        context.Log.Read(next, through, context.Options.AppendBytes, _piece);
        return [.. _piece];
    }

    private void SendChunk(Progress to, SnapshotTransfer transfer)
    {
        if (transfer.IsWaiting)
        {
            return;
        }

        bool isOutOfDate = transfer.Snapshot.Position.Index <= to.Matched;
        byte[]? data = isOutOfDate ? null : context.Log.ReadSnapshot(transfer.Snapshot, transfer.Next, context.Options.SnapshotChunkBytes);
        if (data is null)
        {
            Invariant.Holds(context.Log.Snapshot is not null, "a compacted Raft log must have a snapshot");
            to.SendSnapshot(context.Log.Snapshot);
            transfer = to.Transfer!;
            data = context.Log.ReadSnapshot(transfer.Snapshot, 0, context.Options.SnapshotChunkBytes);
            Invariant.Holds(data is not null, "the latest Raft snapshot must be available");
        }

        context.Outbox.Add(new SnapshotChunk(context.Id, to.Id, context.TermAndRole.Term, transfer.Snapshot, transfer.Next, data));
        transfer.Sent();
    }
}
