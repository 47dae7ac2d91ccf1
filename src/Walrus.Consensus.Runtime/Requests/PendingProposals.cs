namespace Walrus.Consensus.Runtime;

/// <summary>
/// Proposals that are in the log and whose end is not known. What decides is the entry that is handed over at a proposal's index: the very position
/// means committed, another term means that it is lost for good (paper, section 5.4, State Machine Safety). Bounded by its owner.
/// </summary>
/// <remarks>
/// A leader that is deposed and elected again may append at indexes at which older proposals of its wait; those are not lost yet, because a third
/// node may hold them and be elected next. So several may wait at one index, each of another term.
/// </remarks>
internal sealed class PendingProposals<T>
{
    private PriorityQueue<(T Proposal, long? Deadline), (LogIndex Index, Term Term)> _waiting = new();

    /// <summary>How many wait.</summary>
    public int Count => _waiting.Count;

    /// <summary>A proposal was appended.</summary>
    public void Add(LogPosition position, T proposal) => _waiting.Enqueue((proposal, null), (position.Index, position.Term));

    /// <summary>Takes out, in the order of the log, those at or before <paramref name="through"/>, each with the position at which it was appended.</summary>
    public IEnumerable<(T Proposal, LogPosition Position)> TakeThrough(LogIndex through)
    {
        while (_waiting.TryPeek(out _, out (LogIndex Index, Term Term) place) && place.Index <= through)
        {
            yield return (_waiting.Dequeue().Proposal, new LogPosition(place.Index, place.Term));
        }
    }

    /// <summary>
    /// Leadership is lost: what waits now may still be committed by others, and is waited for until <paramref name="deadline"/> (in ticks), unless it has one
    /// already.
    /// </summary>
    public void LeadershipLost(long deadline) =>
        _waiting = new(_waiting.UnorderedItems.Select(item => (item.Element with { Deadline = item.Element.Deadline ?? deadline }, item.Priority)));

    /// <summary>Takes out those whose deadline is over at <paramref name="now"/>: their outcome is unknown.</summary>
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
