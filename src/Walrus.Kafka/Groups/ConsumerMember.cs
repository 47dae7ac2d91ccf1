using System.Collections.ObjectModel;

namespace Walrus.Kafka.Groups;

/// <summary>
/// A member's subscription. The topics are sorted and distinct. <c>Principal</c> limits the regex in <c>Pattern</c> to the topics that the
/// user may describe. It is set only if there is a pattern and the member has authenticated.
/// </summary>
public sealed record Subscription(IReadOnlyList<string> Topics, string? Pattern = null, GroupPrincipal? Principal = null)
{
    /// <inheritdoc/>
    public bool Equals(Subscription? other) => other is not null && Pattern == other.Pattern && Principal == other.Principal
        && (ReferenceEquals(Topics, other.Topics) || Topics.SequenceEqual(other.Topics, StringComparer.Ordinal));

    /// <inheritdoc/>
    public override int GetHashCode() => Topics.Aggregate(HashCode.Combine(Pattern, Principal), HashCode.Combine);

    internal static string[] Normalize(IEnumerable<string> topics) =>
        [.. topics.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];
}

/// <summary>The JoinGroup fields of a classic-protocol member in a KIP-848 group.</summary>
public sealed record ClassicDetails(TimeSpan SessionTimeout, IReadOnlyList<GroupProtocol> Protocols);

/// <summary>The stored state of a member of a KIP-848 group.</summary>
public sealed record ConsumerMember(string Id, string? InstanceId, GroupClient Client)
{
    internal static readonly IReadOnlyDictionary<PositionKey, int> NoPartitions = ReadOnlyDictionary<PositionKey, int>.Empty;

    /// <summary>The member's <c>client.rack</c>. It is shown in group descriptions, but does not affect the assignment.</summary>
    public string? Rack { get; init; }

    /// <summary>
    /// The member epoch. It advances to the group epoch once the member has revoked all partitions outside its target assignment.
    /// </summary>
    public int Epoch { get; init; }

    /// <summary>
    /// The epoch that the member sent in the heartbeat that last raised <see cref="Epoch"/>. If the response to that heartbeat was lost,
    /// the member sends this epoch again.
    /// </summary>
    public int PreviousEpoch { get; init; }

    /// <summary>True for a static member that has left and may return.</summary>
    public bool IsAway { get; init; }

    /// <summary>How long the member may take to revoke partitions.</summary>
    public TimeSpan RebalanceTimeout { get; init; }

    /// <summary>The subscription.</summary>
    public Subscription Subscription { get; init; } = new([]);

    /// <summary>The preferred assignor.</summary>
    public string? Assignor { get; init; }

    /// <summary>The partitions that the member may consume, each with the epoch in which it was assigned.</summary>
    public IReadOnlyDictionary<PositionKey, int> Assigned { get; init; } = NoPartitions;

    /// <summary>The partitions that the member must revoke. No other member gets them until they are revoked.</summary>
    public IReadOnlyDictionary<PositionKey, int> Revoking { get; init; } = NoPartitions;

    /// <summary>Set for a member that uses the classic protocol.</summary>
    public ClassicDetails? Classic { get; init; }

    /// <summary>The assigned and the revoking partitions.</summary>
    public IEnumerable<PositionKey> Held => Assigned.Keys.Concat(Revoking.Keys);
}
