using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>A node's Raft state, as returned by METRICS.</summary>
public sealed record ClusterMetrics
{
    /// <summary>The id of the responding node.</summary>
    public required long Id { get; init; }

    /// <summary><c>Leader</c>, <c>Follower</c>, <c>Candidate</c> or <c>Learner</c>.</summary>
    public required string State { get; init; }

    /// <summary>The Raft leader's id, or null if none is known.</summary>
    public required long? CurrentLeader { get; init; }

    /// <summary>The Raft term.</summary>
    public required long CurrentTerm { get; init; }

    /// <summary>Index of the last entry in the node's Raft log.</summary>
    public required long LastLogIndex { get; init; }

    /// <summary>The last Raft log index that the node has applied.</summary>
    public required long LastAppliedIndex { get; init; }

    /// <summary>The node IDs of the Raft voters: one list normally, and two during a joint-consensus membership change.</summary>
    public required IReadOnlyList<IReadOnlyList<long>> VoterConfigs { get; init; }

    /// <summary>The IDs of all Raft members, including learners, in ascending order.</summary>
    public required IReadOnlyList<long> Nodes { get; init; }

    /// <summary>The highest Raft log index replicated to each node, by node ID. Null unless the responding node is the leader.</summary>
    public required IReadOnlyDictionary<long, long>? Replication { get; init; }

    internal static ClusterMetrics From(MetricsDocument document) => new()
    {
        Id = document.Id,
        State = document.State,
        CurrentLeader = document.CurrentLeader,
        CurrentTerm = document.CurrentTerm,
        LastLogIndex = document.LastLogIndex,
        LastAppliedIndex = document.LastApplied.Index,
        VoterConfigs = document.MembershipConfig.Membership.Configs,
        Nodes = [.. document.MembershipConfig.Membership.Nodes.Keys.Order()],
        Replication = document.Replication?.ToDictionary(member => member.Key, member => member.Value.Index),
    };
}
