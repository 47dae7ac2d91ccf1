namespace Walrus.Consensus;

/// <summary>Scans the persisted log at startup, to rebuild the term and membership indexes and check consistency.</summary>
internal static class LogRecovery
{
    /// <summary>The read size of the scan.</summary>
    private const int PieceBytes = 1024 * 1024;

    /// <summary>Loads the log.</summary>
    /// <exception cref="RestoredStateException">The log, snapshot and hard state are inconsistent.</exception>
    public static RaftLog Open(ILogReader reader, RestoredState restored)
    {
        LogIndex start = reader.Snapshot?.Position.Index ?? LogIndex.Zero;
        Check(start >= reader.Base.Index, "entries are missing between the Raft snapshot and the start of the log");
        Check(start <= reader.Last, "the Raft log ends before the snapshot's last index");
        MembershipHistory memberships = new(start, reader.Snapshot?.Members ?? restored.InitialMembers);
        TermRuns terms = ReadEntries(reader, memberships);
        Check(
            reader.Snapshot is not { } snapshot || (terms.TryGet(start, out Term term) && term == snapshot.Position.Term),
            "the Raft log and the snapshot have different terms at the snapshot's last index");
        Check(restored.HardState.Committed <= terms.Last.Index, "committed entries are missing from the end of the Raft log");
        return new RaftLog(reader, terms, memberships, LogIndex.Max(start, restored.HardState.Committed));
    }

    private static TermRuns ReadEntries(ILogReader reader, MembershipHistory memberships)
    {
        TermRuns terms = new(reader.Base);
        List<LogEntry> piece = [];
        while (terms.Last.Index < reader.Last)
        {
            piece.Clear();
            reader.Read(terms.Last.Index.Next, reader.Last, PieceBytes, piece);
            Check(piece.Count > 0, "entries are missing");
            foreach (LogEntry entry in piece)
            {
                Check(
                    entry.Index == terms.Last.Index.Next && entry.Term >= terms.Last.Term,
                    "the Raft log's indexes or terms are out of order");
                terms.Add(entry.Position);
                if (entry.Kind == EntryKind.Membership && entry.Index > memberships.CurrentIndex)
                {
                    Check(
                        MembershipCodec.TryDecode(entry.Data.Span, out MemberSet? members),
                        "a membership change entry in the Raft log cannot be decoded");
                    memberships.Add(entry.Index, members!);
                }
            }
        }

        return terms;
    }

    private static void Check(bool isSound, string what)
    {
        if (!isSound)
        {
            throw new RestoredStateException($"This node's stored Raft state is inconsistent: {what}.");
        }
    }
}
