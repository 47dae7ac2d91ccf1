using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>Requests to the segment replicas of any node, including this one. A null result means no valid response.</summary>
internal interface ISegmentPeers
{
    /// <summary>Reads a chunk of a replica. The caller validates the batches and disposes the result.</summary>
    ValueTask<SegmentChunk?> ReadAsync(NodeId node, ReadRequest request, CancellationToken cancellationToken);

    /// <summary>Long-polls for the replica's high watermark to advance.</summary>
    ValueTask<ReplicaReadHeader?> WaitAsync(NodeId node, WaitRequest request, CancellationToken cancellationToken);

    /// <summary>Long-polls a remote node for the high watermarks of many replicas.</summary>
    ValueTask<WatchResponse?> WatchAsync(NodeId node, WatchRequest request, CancellationToken cancellationToken);

    /// <summary>Gets a replica's end offsets. Returns null if the node does not respond or has no usable replica.</summary>
    ValueTask<ReplicaEnds?> FindEndsAsync(NodeId node, SegmentId segment, CancellationToken cancellationToken);

    /// <summary>
    /// Gets a replica's size and record ages, for retention. Returns null if the node does not respond, has no replica or runs a Walrus
    /// version without this request.
    /// </summary>
    ValueTask<ReplicaAges?> AgesAsync(NodeId node, AgesRequest request, CancellationToken cancellationToken);

    /// <summary>
    /// Finds the first record at or after a timestamp. Returns null if the node does not respond or has no complete replica.
    /// </summary>
    ValueTask<TimeResponse?> FindTimeAsync(NodeId node, TimeRequest request, CancellationToken cancellationToken);

    /// <summary>Returns true if the node's replica still accepts the segment's leader, or null if the node does not respond.</summary>
    ValueTask<bool?> ConfirmLeaderAsync(NodeId node, ConfirmLeaderRequest request, CancellationToken cancellationToken);

    /// <summary>Gets a replica's statistics. Returns null if the node does not respond or has no replica.</summary>
    ValueTask<ReplicaStats?> DescribeAsync(NodeId node, ContentRequest request, CancellationToken cancellationToken);

    /// <summary>Fences a replica and gets its end offset.</summary>
    ValueTask<SealResponse?> SealAsync(NodeId node, SealRequest request, CancellationToken cancellationToken);

    /// <summary>Appends missing records to a fenced replica. <paramref name="batches"/> must not change until the task completes.</summary>
    ValueTask<SealResponse?> CompleteAsync(
        NodeId node, CompleteHeader header, ReadOnlyMemory<byte> batches, CancellationToken cancellationToken);

    /// <summary>
    /// Makes a node copy a sealed segment for at most <see cref="ClusterTimeouts.CopyTurnMax"/>, and returns the progress.
    /// </summary>
    ValueTask<CopyResponse?> CopyAsync(NodeId node, CopyRequest request, CancellationToken cancellationToken);
}
