using System.Text.Json.Serialization;

namespace Walrus.Protocol;

/// <summary>The CLUSTER response: one node's view of the cluster.</summary>
internal sealed record ClusterDocument
{
    /// <summary>The cluster id.</summary>
    public required string ClusterId { get; init; }

    /// <summary>The id of the responding node.</summary>
    public required long AnsweredBy { get; init; }

    /// <summary>The Raft group that agrees on metadata.</summary>
    public required ClusterRaftDocument Raft { get; init; }

    /// <summary>Every node that was ever a member, ascending by id.</summary>
    public required IReadOnlyList<ClusterNodeDocument> Nodes { get; init; }

    /// <summary>The number of non-internal topics.</summary>
    public required long Topics { get; init; }

    /// <summary>The number of segments in non-internal topics.</summary>
    public required long Segments { get; init; }

    /// <summary>The number of segments with too few complete replicas on live nodes.</summary>
    public required long UnderReplicatedSegments { get; init; }

    /// <summary>Re-replication progress as reported by live nodes. Null if no replica needs replacing.</summary>
    public ClusterRepairDocument? Repair { get; init; }

    /// <summary>The active format level, which every member must support.</summary>
    public int? Level { get; init; }

    /// <summary>
    /// Warnings about risks that do not affect availability, each with its fix. Null, and absent from the JSON, if there are none.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Warnings { get; init; }

    /// <summary>The state of tiered storage. Null, and absent from the JSON, if the cluster does not use it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ClusterTierDocument? Tier { get; init; }

    /// <summary>The zones, sorted by name. Null, and absent from the JSON, if no node has a rack.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ClusterZoneDocument>? Zones { get; init; }

    /// <summary>The number of segments whose replicas could be spread better over the zones. Null if no node has a rack.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? MisplacedSegments { get; init; }

    /// <summary>The number of Raft voters that the zones allow. Null if no node has a rack.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? MaxVoters { get; init; }

    /// <summary>The progress of disk balancing. Null, and absent from the JSON, unless the metadata leader reports a round.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ClusterBalancingDocument? Balancing { get; init; }

    /// <summary>
    /// The segments that no running node has. <see cref="UnderReplicatedSegments"/> includes them. Null, and absent from the JSON, if there
    /// are none, or if the responding node cannot reach a majority.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ClusterUnavailableDocument? Unavailable { get; init; }
}

/// <summary>The segments of which neither a running node nor the object store has an intact replica.</summary>
/// <param name="Segments">The number of such segments.</param>
/// <param name="Ranges">Their offsets, at most 100 ranges.</param>
/// <param name="IsTruncated">Whether there are more ranges.</param>
internal sealed record ClusterUnavailableDocument(long Segments, IReadOnlyList<UnavailableRangeDocument> Ranges, bool IsTruncated);

/// <summary>Consecutive offsets that no running node has.</summary>
/// <param name="Topic">The topic's name.</param>
/// <param name="Partition">The partition's number.</param>
/// <param name="Start">The first offset.</param>
/// <param name="End">The end offset (exclusive), or null if the range includes the open segment.</param>
/// <param name="NextSegment">The number of the segment after the range, or null if the range includes the open segment.</param>
/// <param name="DownNodes">The nodes that are down and may have the records. Empty if the records are lost.</param>
internal sealed record UnavailableRangeDocument(
    string Topic, int Partition, long Start, long? End, int? NextSegment, IReadOnlyList<long> DownNodes);

/// <summary>One zone of the cluster.</summary>
/// <param name="Rack">The zone's name.</param>
/// <param name="Nodes">The IDs of the nodes in the zone.</param>
/// <param name="CanBeLost">Whether the cluster would stay readable and writable if the zone failed now.</param>
/// <param name="Reasons">Why the zone cannot be lost. Empty if it can.</param>
internal sealed record ClusterZoneDocument(string Rack, IReadOnlyList<long> Nodes, bool CanBeLost, IReadOnlyList<string> Reasons);

/// <summary>The progress of the current round of disk balancing.</summary>
/// <param name="MovedReplicas">The number of replicas that have moved.</param>
/// <param name="MovedBytes">The size of the replicas that have moved.</param>
/// <param name="PendingReplicas">The number of replicas that are moving or waiting.</param>
/// <param name="PendingBytes">The size of the replicas that are moving or waiting.</param>
internal sealed record ClusterBalancingDocument(long MovedReplicas, long MovedBytes, long PendingReplicas, long PendingBytes);

/// <summary>The state of tiered storage.</summary>
/// <param name="Location">The responding node's object store, or null if it has none.</param>
/// <param name="Objects">The number of segments in the store.</param>
/// <param name="Bytes">The size of those segments.</param>
/// <param name="PendingSegments">The number of sealed segments that wait for their upload.</param>
/// <param name="PendingBytes">The size of the waiting segments.</param>
/// <param name="PendingMs">The age of the oldest waiting segment, in milliseconds.</param>
/// <param name="Problems">The tiered storage errors on the responding node, each with its fix if there is one.</param>
internal sealed record ClusterTierDocument(
    string? Location, long Objects, long Bytes, long PendingSegments, long PendingBytes, long PendingMs, IReadOnlyList<string> Problems)
{
    /// <summary>Why the object store is not this cluster's, with the fix. Null, and absent from the JSON, without a conflict.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? OwnershipConflict { get; init; }
}

/// <summary>The Raft group that agrees on metadata.</summary>
/// <param name="Leader">The leader's node ID, or null while no leader is known.</param>
/// <param name="Term">The Raft term.</param>
/// <param name="Voters">The node IDs of the voters, in ascending order.</param>
/// <param name="Learners">The node IDs of the learners, in ascending order.</param>
internal sealed record ClusterRaftDocument(long? Leader, long Term, IReadOnlyList<long> Voters, IReadOnlyList<long> Learners);

/// <summary>Re-replication progress.</summary>
/// <param name="Waiting">Replicas that are queued.</param>
/// <param name="UnderWay">Replicas being copied.</param>
/// <param name="Done">Replicas completed since repair was last idle.</param>
/// <param name="BytesCopied">Bytes copied for completed and running repairs.</param>
internal sealed record ClusterRepairDocument(long Waiting, long UnderWay, long Done, long BytesCopied);
