namespace Walrus.Consensus;

/// <summary>
/// The Raft log: the durable part (<see cref="ILogReader"/>) plus the unflushed tail. Invariants: Base &lt;= Applied &lt;= Committed &lt;=
/// Last, and Base &lt;= Stable &lt;= Last.
/// </summary>
internal sealed class RaftLog(ILogReader reader, TermRuns terms, MembershipHistory memberships, LogIndex committed)
{
    private readonly UnstableTail _tail = new(terms.Last.Index);

    public MembershipHistory Memberships => memberships;

    /// <summary>The end of the log, durable or not.</summary>
    public LogPosition Last => terms.Last;

    /// <summary>The position of the last entry that compaction removed, just before the first remaining entry.</summary>
    public LogPosition Base => terms.Base;

    /// <summary>The last durable entry.</summary>
    public LogIndex Stable => _tail.Stable;

    /// <summary>The commit index. Never decreases.</summary>
    public LogIndex Committed { get; private set; } = committed;

    /// <summary>The last index delivered to the host for applying. Never decreases.</summary>
    public LogIndex Applied { get; private set; } = reader.Snapshot?.Position.Index ?? terms.Base.Index;

    /// <summary>The entries that are not on disk yet. They are written with the next batch of work (<see cref="Ready"/>).</summary>
    public IReadOnlyList<LogEntry> Unstable => _tail.Entries;

    /// <summary>The snapshot to send to followers that need compacted entries.</summary>
    public Snapshot? Snapshot => reader.Snapshot;

    /// <inheritdoc cref="TermRuns.TryGet"/>
    public bool TryGetTerm(LogIndex index, out Term term) => terms.TryGet(index, out term);

    /// <inheritdoc cref="TermRuns.LastAtMost"/>
    public LogPosition LastAtMost(LogIndex index, Term term) => terms.LastAtMost(index, term);

    /// <summary>True if the log has an entry with this index and term.</summary>
    public bool Holds(LogPosition position) => terms.TryGet(position.Index, out Term term) && term == position.Term;

    /// <summary>Appends an entry. A membership entry takes effect immediately.</summary>
    public void Append(LogEntry entry)
    {
        terms.Add(entry.Position);
        _tail.Add(entry);
        if (entry.Kind == EntryKind.Membership)
        {
            bool isSound = MembershipCodec.TryDecode(entry.Data.Span, out MemberSet? members);
            Invariant.Holds(isSound, "Raft membership changes must be validated before they are appended");
            Memberships.Add(entry.Index, members!);
        }
    }

    /// <summary>Removes the entries at and after <paramref name="first"/>, which must all be uncommitted.</summary>
    public void Truncate(LogIndex first, bool rollsBackMembership)
    {
        Invariant.Holds(first > Committed, "a committed entry must never be truncated");
        terms.Truncate(first);
        _tail.Truncate(first);
        if (rollsBackMembership)
        {
            Memberships.Truncate(first);
        }
    }

    /// <summary>Advances the commit index. A lower value is ignored.</summary>
    public void Commit(LogIndex index)
    {
        Invariant.Holds(index <= Last.Index, "the commit index must not exceed the end of the Raft log");
        Committed = LogIndex.Max(Committed, index);
    }

    /// <summary>Records that the entries up to <paramref name="index"/> were delivered for applying.</summary>
    public void HandOver(LogIndex index)
    {
        Invariant.Holds(index > Applied && index <= Last.Index, "Raft entries must be applied once and in order");
        Applied = index;
    }

    /// <inheritdoc cref="UnstableTail.Persisted"/>
    public void Persisted(LogPosition written) => _tail.Persisted(written);

    /// <summary>
    /// Discards the term and membership information for the entries up to <paramref name="through"/>, which are being compacted.
    /// </summary>
    public void Compact(LogIndex through)
    {
        terms.Compact(through);
        Memberships.Compact(through);
    }

    /// <summary>Replaces the whole log with a snapshot (Raft paper, section 7).</summary>
    public void Install(Snapshot snapshot)
    {
        LogIndex index = snapshot.Position.Index;
        terms.Reset(snapshot.Position);
        _tail.Reset(index);
        Memberships.Reset(index, snapshot.Members);
        Committed = index;
        Applied = index;
    }

    /// <summary>Reads an inclusive range up to <paramref name="bytesMax"/>, and at least one entry if the range is not empty.</summary>
    public void Read(LogIndex from, LogIndex through, long bytesMax, List<LogEntry> into)
    {
        Invariant.Holds(from > Base.Index, "compacted Raft entries must not be read");
        int before = into.Count;
        LogIndex stable = LogIndex.Min(through, _tail.Stable);
        if (from <= stable)
        {
            reader.Read(from, stable, bytesMax, into);
            for (int i = before; i < into.Count; i++)
            {
                Invariant.Holds(into[i].Index == from, "the Raft log reader must return the requested entries");
                bytesMax -= into[i].Bytes;
                from = from.Next;
            }
        }

        if (from > _tail.Stable)
        {
            _tail.Read(from, through, bytesMax, into);
        }
    }

    /// <summary>Reads a snapshot chunk. Returns null if the snapshot has been replaced.</summary>
    public byte[]? ReadSnapshot(Snapshot snapshot, long position, int bytesMax)
    {
        byte[] bytes = new byte[Math.Min(bytesMax, snapshot.Bytes - position)];
        return reader.ReadSnapshot(snapshot, position, bytes) == bytes.Length ? bytes : null;
    }
}
