using System.Text.Json.Serialization;

namespace Walrus.Protocol;

/// <summary>The fields of the METRICS response that clients read. The dictionaries are keyed by node ID.</summary>
internal sealed record MetricsDocument
{
    /// <summary>The id of the responding node.</summary>
    public required long Id { get; init; }

    /// <summary><c>Leader</c>, <c>Follower</c>, <c>Candidate</c> or <c>Learner</c>.</summary>
    public required string State { get; init; }

    /// <summary>The Raft leader's id, or null if none is known.</summary>
    public required long? CurrentLeader { get; init; }

    /// <summary>The Raft term.</summary>
    public required long CurrentTerm { get; init; }

    /// <summary>Index of the last entry in this node's Raft log.</summary>
    public required long LastLogIndex { get; init; }

    /// <summary>The last Raft log index that the node has applied.</summary>
    public required LogPositionDocument LastApplied { get; init; }

    /// <summary>The members of the cluster.</summary>
    public required MembershipConfigDocument MembershipConfig { get; init; }

    /// <summary>
    /// The highest Raft log index replicated to each member, including the leader. Null and omitted unless the responding node is the
    /// leader.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<long, LogPositionDocument>? Replication { get; init; }
}

/// <summary>A position in the Raft log.</summary>
internal sealed record LogPositionDocument(long Index);

/// <summary>The JSON object that encloses the Raft membership in the METRICS response.</summary>
/// <param name="Membership">The membership itself.</param>
internal sealed record MembershipConfigDocument(MembershipDocument Membership);

/// <summary>Voters and members of the cluster.</summary>
/// <param name="Configs">The sets of voter IDs. There is one set, or two during a joint-consensus membership change.</param>
/// <param name="Nodes">All members by node ID, including learners.</param>
internal sealed record MembershipDocument(IReadOnlyList<IReadOnlyList<long>> Configs, IReadOnlyDictionary<long, MemberDocument> Nodes);

/// <summary>A Raft member in the METRICS response. It is currently an empty JSON object; later versions may add fields.</summary>
internal sealed record MemberDocument;
