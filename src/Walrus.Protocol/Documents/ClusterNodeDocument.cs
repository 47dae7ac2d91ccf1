using System.Text.Json.Serialization;

namespace Walrus.Protocol;

/// <summary>One node in the response to CLUSTER.</summary>
internal sealed record ClusterNodeDocument
{
    /// <summary>The node id.</summary>
    public required long Id { get; init; }

    /// <summary>The node name.</summary>
    public required string Name { get; init; }

    /// <summary>The node's status in the cluster metadata: <c>joining</c>, <c>alive</c>, <c>draining</c> or <c>removed</c>.</summary>
    public required string Status { get; init; }

    /// <summary>The node's incarnation number, which increases each time the node starts.</summary>
    public required long Incarnation { get; init; }

    /// <summary>The address for client connections.</summary>
    public required string ClientAddress { get; init; }

    /// <summary>The address for connections from other nodes.</summary>
    public required string PeerAddress { get; init; }

    /// <summary>Whether the responding node can reach this node, and this node's disk is not hung.</summary>
    public required bool IsLive { get; init; }

    /// <summary>The number of open segments that the node leads.</summary>
    public required long SegmentsLed { get; init; }

    /// <summary>The number of replicas on the node.</summary>
    public required long Replicas { get; init; }

    /// <summary>The number of incomplete or corrupt replicas on the node. Null if not reported.</summary>
    public long? Lacking { get; init; }

    /// <summary>The number of corrupt replicas on the node. Null if not reported.</summary>
    public long? Damaged { get; init; }

    /// <summary>The node's role in the metadata Raft group: <c>voter</c>, <c>learner</c> or <c>none</c>.</summary>
    public required string RaftRole { get; init; }

    /// <summary>The highest format level that the node supports. Null while it is unreachable.</summary>
    public int? Level { get; init; }

    /// <summary>The node's zone. Null, and absent from the JSON, if it has none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Rack { get; init; }

    /// <summary>
    /// <c>unreachable</c>, <c>disk_hung</c>, <c>disk_slow</c>, <c>disk_full</c>, <c>broken_links</c>, <c>cluster_mismatch</c>,
    /// <c>stopping</c> or <c>recovering</c>. Null, and absent from the JSON, for a healthy node.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Condition { get; init; }

    /// <summary>The disk or network problem of a running node and its fix, as a phrase that follows the node's name, or null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Problem { get; init; }

    /// <summary>
    /// What a running node must still get before another node may be stopped, as a phrase that follows the node's name. Null, and absent
    /// from the JSON, if there is nothing.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Backlog { get; init; }
}
