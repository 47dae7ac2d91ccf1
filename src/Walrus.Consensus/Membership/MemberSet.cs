using System.Collections.Immutable;

namespace Walrus.Consensus;

/// <summary>
/// The members of the cluster: voters, whose majority elects and commits, and learners, which receive the log and count in no quorum (Raft
/// thesis 4.2.1). Immutable; sorted; no node is both.
/// </summary>
public sealed class MemberSet : IEquatable<MemberSet>
{
    /// <summary>Maximum voters in a Raft group.</summary>
    public const int VotersMax = 7;

    /// <summary>Maximum members of a Raft group, including learners.</summary>
    public const int MembersMax = 256;

    private MemberSet(ImmutableArray<NodeId> voters, ImmutableArray<NodeId> learners)
    {
        Voters = voters;
        Learners = learners;
    }

    /// <summary>No members: the state of a node that waits to be added.</summary>
    public static MemberSet Empty { get; } = new([], []);

    /// <summary>The voters, sorted by ID.</summary>
    public ImmutableArray<NodeId> Voters { get; }

    /// <summary>The learners, sorted by ID.</summary>
    public ImmutableArray<NodeId> Learners { get; }

    /// <summary>The voters, then the learners.</summary>
    public ImmutableArray<NodeId> All => Voters.AddRange(Learners);

    /// <summary>The total number of voters and learners.</summary>
    public int Count => Voters.Length + Learners.Length;

    /// <summary>
    /// Creates a membership. Returns null if an ID is not positive or occurs twice, or if there are more than
    /// <see cref="VotersMax"/> voters or <see cref="MembersMax"/> members.
    /// </summary>
    public static MemberSet? TryCreate(IEnumerable<NodeId> voters, IEnumerable<NodeId> learners)
    {
        MemberSet members = new([.. voters.Order()], [.. learners.Order()]);
        bool isSound = members.Voters.Length <= VotersMax && members.Count <= MembersMax
            && members.All.Where(node => node.Value > 0).Distinct().Count() == members.Count;
        return isSound ? members : null;
    }

    /// <summary>Creates a membership with voters only.</summary>
    /// <exception cref="ArgumentException">The IDs are invalid; see <see cref="TryCreate"/>.</exception>
    public static MemberSet OfVoters(params ReadOnlySpan<NodeId> voters) =>
        TryCreate(voters.ToArray(), [])
        ?? throw new ArgumentException($"Specify at most {VotersMax} distinct voters with positive ids.", nameof(voters));

    /// <summary>True if <paramref name="node"/> is a voter.</summary>
    public bool IsVoter(NodeId node) => Voters.BinarySearch(node) >= 0;

    /// <summary>True if <paramref name="node"/> is a learner.</summary>
    public bool IsLearner(NodeId node) => Learners.BinarySearch(node) >= 0;

    /// <summary>True when <paramref name="node"/> belongs to the cluster.</summary>
    public bool Contains(NodeId node) => IsVoter(node) || IsLearner(node);

    /// <inheritdoc/>
    public bool Equals(MemberSet? other) =>
        other is not null
        && Voters.AsSpan().SequenceEqual(other.Voters.AsSpan())
        && Learners.AsSpan().SequenceEqual(other.Learners.AsSpan());

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as MemberSet);

    /// <inheritdoc/>
    public override int GetHashCode() =>
        HashCode.Combine(Voters.Length, Learners.Length, Voters.FirstOrDefault(), Learners.FirstOrDefault());

    /// <summary>Formats the set as <c>{voters + learners}</c>.</summary>
    public override string ToString() =>
        Learners.IsEmpty ? $"{{{string.Join(' ', Voters)}}}" : $"{{{string.Join(' ', Voters)} + {string.Join(' ', Learners)}}}";
}
