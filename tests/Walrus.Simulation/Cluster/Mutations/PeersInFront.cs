using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>Wraps the client for other nodes' replicas, and forwards every call that an injected bug does not override.</summary>
internal class PeersInFront(ISegmentPeers right) : ISegmentPeers
{
    public virtual ValueTask<SegmentChunk?> ReadAsync(NodeId node, ReadRequest request, CancellationToken cancellationToken) =>
        right.ReadAsync(node, request, cancellationToken);

    public ValueTask<ReplicaReadHeader?> WaitAsync(NodeId node, WaitRequest request, CancellationToken cancellationToken) =>
        right.WaitAsync(node, request, cancellationToken);

    public virtual ValueTask<ReplicaAges?> AgesAsync(NodeId node, AgesRequest request, CancellationToken cancellationToken) =>
        right.AgesAsync(node, request, cancellationToken);

    public virtual ValueTask<ReplicaStats?> DescribeAsync(NodeId node, ContentRequest request, CancellationToken cancellationToken) =>
        right.DescribeAsync(node, request, cancellationToken);

    public ValueTask<TimeResponse?> FindTimeAsync(NodeId node, TimeRequest request, CancellationToken cancellationToken) =>
        right.FindTimeAsync(node, request, cancellationToken);

    public virtual ValueTask<WatchResponse?> WatchAsync(NodeId node, WatchRequest request, CancellationToken cancellationToken) =>
        right.WatchAsync(node, request, cancellationToken);

    public virtual ValueTask<ReplicaEnds?> FindEndsAsync(
        NodeId node, SegmentId segment, CancellationToken cancellationToken) => right.FindEndsAsync(node, segment, cancellationToken);

    public virtual ValueTask<bool?> ConfirmLeaderAsync(NodeId node, ConfirmLeaderRequest request, CancellationToken cancellationToken) =>
        right.ConfirmLeaderAsync(node, request, cancellationToken);

    public virtual ValueTask<SealResponse?> SealAsync(NodeId node, SealRequest request, CancellationToken cancellationToken) =>
        right.SealAsync(node, request, cancellationToken);

    public virtual ValueTask<SealResponse?> CompleteAsync(
        NodeId node, CompleteHeader header, ReadOnlyMemory<byte> batches, CancellationToken cancellationToken) =>
        right.CompleteAsync(node, header, batches, cancellationToken);

    public virtual ValueTask<CopyResponse?> CopyAsync(NodeId node, CopyRequest request, CancellationToken cancellationToken) =>
        right.CopyAsync(node, request, cancellationToken);
}
