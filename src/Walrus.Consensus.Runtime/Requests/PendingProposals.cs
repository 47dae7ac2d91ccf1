namespace Walrus.Consensus.Runtime;

/// <summary>
/// Tracks each appended proposal until an entry is applied at its index. If that entry has the proposal's term, the proposal was committed.
/// Otherwise it never will be (Raft paper, section 5.4). The caller limits the number of proposals.
/// </summary>
/// <remarks>
/// Proposals of different terms can wait at the same index. A re-elected leader may append a new proposal there, while another node still
/// holds the older proposal and could commit it after being elected.
/// </remarks>
internal sealed class PendingProposals<T>
{
    private PriorityQueue<(T Proposal, long? Deadline), (LogIndex Index, Term Term)> _waiting = new();

    public int Count => _waiting.Count;

    public void Add(LogPosition position, T proposal) => _waiting.Enqueue((proposal, null), (position.Index, position.Term));

    /// <summary>Removes and returns the proposals up to <paramref name="through"/>, in log order.</summary>
    public IEnumerable<(T Proposal, LogPosition Position)> TakeThrough(LogIndex through)
    {
        while (_waiting.TryPeek(out _, out (LogIndex Index, Term Term) place) && place.Index <= through)
        {
            yield return (_waiting.Dequeue().Proposal, new LogPosition(place.Index, place.Term));
        }
    }

    /// <summary>
    /// Gives a deadline, in ticks, to each proposal that has none, after this node has lost leadership. The proposals do not fail at once,
    /// because the next leader may still commit them.
    /// </summary>
    public void LeadershipLost(long deadline) =>
        _waiting = new(
            _waiting.UnorderedItems.Select(item => (item.Element with { Deadline = item.Element.Deadline ?? deadline }, item.Priority)));

    /// <summary>Removes and returns the timed-out proposals, whose outcome is unknown.</summary>
    public T[] Expire(long now)
    {
        T[] ended = [.. _waiting.UnorderedItems.Where(item => item.Element.Deadline <= now).Select(item => item.Element.Proposal)];
        if (ended.Length > 0)
        {
            _waiting = new(_waiting.UnorderedItems.Where(item => item.Element.Deadline is null || item.Element.Deadline > now));
        }

        return ended;
    }
}
