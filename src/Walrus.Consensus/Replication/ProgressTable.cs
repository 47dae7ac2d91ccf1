using System.Collections.Immutable;

namespace Walrus.Consensus;

/// <summary>The replication progress of all other current members.</summary>
internal sealed class ProgressTable(NodeContext context)
{
    private SortedList<NodeId, Progress> _others = [];

    public IEnumerable<Progress> Others => _others.Values;

    /// <summary>The progress of <paramref name="node"/>; null for a non-member.</summary>
    public Progress? Find(NodeId node) => _others.GetValueOrDefault(node);

    /// <summary>Adds new members and drops removed ones.</summary>
    public void FollowMembership()
    {
        IEnumerable<NodeId> others = context.Members.All.Where(node => node != context.Id);
        _others = new(
            others.ToDictionary(
                static node => node, node => Find(node) ?? new Progress(node, context.Log.Last.Index.Next, context.Options)));
    }

    /// <summary>
    /// Returns the highest value, such as a match index, that a majority of the voters has reached. <paramref name="own"/> is the leader's
    /// own value, which counts only if the leader is a voter.
    /// </summary>
    public long ReachedByMajority(Func<Progress, long> value, long own)
    {
        ImmutableArray<NodeId> electorate = context.Rules.Electorate(context.Members);
        Span<long> values = stackalloc long[MemberSet.MembersMax];
        values = values[..electorate.Length];
        for (int i = 0; i < electorate.Length; i++)
        {
            values[i] = electorate[i] == context.Id ? own : Find(electorate[i]) is { } progress ? value(progress) : 0;
        }

        values.Sort();
        return electorate.IsEmpty ? 0 : values[electorate.Length - context.Rules.Majority(electorate.Length)];
    }
}
