namespace Walrus.Consensus;

/// <summary>
/// Fills each follower's send window. Runs once per <see cref="Ready"/>, so that proposals and commit updates are batched.
/// </summary>
internal sealed class AppendSender(NodeContext parts)
{
    private readonly List<LogEntry> _piece = [];

    /// <summary>Sends a follower as much as its window allows.</summary>
    public void Send(Progress to)
    {
        while (to.State != ProgressState.Snapshot && to.MaySendEntries && to.Next <= parts.Log.Last.Index && SendAppend(to))
        {
        }

        bool isCommitNews = to.State == ProgressState.Replicate && to.CommittedSent < parts.Log.Committed;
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
        if (!parts.Log.TryGetTerm(previous, out Term previousTerm))
        {
            Invariant.Holds(parts.Log.Snapshot is not null, "a compacted Raft log must have a snapshot");
            to.SendSnapshot(parts.Log.Snapshot);
            return false;
        }

        LogEntry[] entries = to.MaySendEntries ? ReadEntries(to.Next) : [];
        int bytes = 0;
        foreach (LogEntry entry in entries)
        {
            bytes += entry.Bytes;
        }

        LogIndex committed = parts.Log.Committed;
        parts.Outbox.Add(
            new AppendRequest(parts.Id, to.Id, parts.TermAndRole.Term, new LogPosition(previous, previousTerm), entries, committed));
        to.Sent(previous + entries.Length, entries.Length, bytes, committed);
        return true;
    }

    private LogEntry[] ReadEntries(LogIndex next)
    {
        LogIndex through = LogIndex.Min(parts.Log.Last.Index, next + (Limits.AppendEntriesMax - 1));
        _piece.Clear();
        parts.Log.Read(next, through, parts.Options.AppendBytes, _piece);
        return [.. _piece];
    }

    private void SendChunk(Progress to, SnapshotTransfer transfer)
    {
        if (transfer.IsWaiting)
        {
            return;
        }

        bool isOutOfDate = transfer.Snapshot.Position.Index <= to.Matched;
        byte[]? data = isOutOfDate ? null : parts.Log.ReadSnapshot(transfer.Snapshot, transfer.Next, parts.Options.SnapshotChunkBytes);
        if (data is null)
        {
            Invariant.Holds(parts.Log.Snapshot is not null, "a compacted Raft log must have a snapshot");
            to.SendSnapshot(parts.Log.Snapshot);
            transfer = to.Transfer!;
            data = parts.Log.ReadSnapshot(transfer.Snapshot, 0, parts.Options.SnapshotChunkBytes);
            Invariant.Holds(data is not null, "the latest Raft snapshot must be available");
        }

        parts.Outbox.Add(new SnapshotChunk(parts.Id, to.Id, parts.TermAndRole.Term, transfer.Snapshot, transfer.Next, data));
        transfer.Sent();
    }
}
