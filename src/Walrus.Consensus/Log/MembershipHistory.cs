namespace Walrus.Consensus;

/// <summary>
/// The cluster memberships in the Raft log, by index. The latest takes effect when appended, even if uncommitted (Raft thesis 4.1). If its
/// entry is truncated, the previous membership applies again.
/// </summary>
internal sealed class MembershipHistory
{
    private readonly List<(LogIndex Index, MemberSet Members)> _known = [];

    public MembershipHistory(LogIndex index, MemberSet members) => Reset(index, members);

    public MemberSet Current => _known[^1].Members;

    /// <summary>The log index of <see cref="Current"/>.</summary>
    public LogIndex CurrentIndex => _known[^1].Index;

    /// <summary>Replaces the history, for example after a snapshot install.</summary>
    public void Reset(LogIndex index, MemberSet members)
    {
        _known.Clear();
        _known.Add((index, members));
    }

    public void Add(LogIndex index, MemberSet members)
    {
        Invariant.Holds(index > CurrentIndex, "Raft membership changes must be appended in index order");
        _known.Add((index, members));
    }

    /// <summary>Removes the memberships at or after <paramref name="first"/>.</summary>
    public void Truncate(LogIndex first)
    {
        int kept = Find(first.Previous) + 1;
        _known.RemoveRange(kept, _known.Count - kept);
    }

    /// <summary>Discards the memberships that were superseded at or before index <paramref name="through"/>.</summary>
    public void Compact(LogIndex through) => _known.RemoveRange(0, Find(through));

    /// <summary>Returns the membership in effect at <paramref name="index"/>.</summary>
    public MemberSet At(LogIndex index) => _known[Find(index)].Members;

    /// <summary>Returns the log index of the membership that <see cref="At"/> returns.</summary>
    public LogIndex IndexAt(LogIndex index) => _known[Find(index)].Index;

    private int Find(LogIndex index) => Math.Max(0, _known.FindLastIndex(item => item.Index <= index));
}
