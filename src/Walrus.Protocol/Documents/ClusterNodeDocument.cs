namespace Walrus.Protocol;

/// <summary>One node in the response to CLUSTER.</summary>
public sealed record ClusterNodeDocument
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

    /// <summary>Whether the responding node considers this node reachable.</summary>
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
}
