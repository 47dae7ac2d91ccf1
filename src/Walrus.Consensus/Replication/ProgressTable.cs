using System.Collections.Immutable;

namespace Walrus.Consensus;

/// <summary>The replication progress of all other current members.</summary>
internal sealed class ProgressTable(NodeContext parts)
{
    private SortedList<NodeId, Progress> _others = [];

    public IEnumerable<Progress> Others => _others.Values;

    /// <summary>The progress of <paramref name="node"/>; null for a non-member.</summary>
    public Progress? Find(NodeId node) => _others.GetValueOrDefault(node);

    /// <summary>Adds new members and drops removed ones.</summary>
    public void FollowMembership()
    {
        IEnumerable<NodeId> others = parts.Members.All.Where(node => node != parts.Id);
        _others = new(
            others.ToDictionary(static node => node, node => Find(node) ?? new Progress(node, parts.Log.Last.Index.Next, parts.Options)));
    }

    /// <summary>
    /// Returns the highest value, such as a match index, that a majority of the voters has reached. <paramref name="own"/> is the leader's
    /// own value, which counts only if the leader is a voter.
    /// </summary>
    public long ReachedByMajority(Func<Progress, long> value, long own)
    {
        ImmutableArray<NodeId> electorate = parts.Rules.Electorate(parts.Members);
        Span<long> values = stackalloc long[Limits.MembersMax];
        values = values[..electorate.Length];
        for (int i = 0; i < electorate.Length; i++)
        {
            values[i] = electorate[i] == parts.Id ? own : Find(electorate[i]) is { } progress ? value(progress) : 0;
        }

        values.Sort();
        return electorate.IsEmpty ? 0 : values[electorate.Length - parts.Rules.Majority(electorate.Length)];
    }
}
