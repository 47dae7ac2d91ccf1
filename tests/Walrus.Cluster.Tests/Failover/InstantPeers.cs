using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Tests.Failover;

/// <summary>Replicas that all have the same: whoever is asked promises at once.</summary>
internal sealed class InstantPeers : ISegmentPeers
{
    /// <summary>What a replica answers to a request for its promise; null for no answer.</summary>
    public Func<NodeId, SealRequest, SealResponse?> Promise { get; set; } =
        static (_, request) => new SealResponse(SealStatus.Sealed, new Offset(5), request.Epoch);

    /// <summary>Whether a replica stands by the leader; null for no answer.</summary>
    public Func<NodeId, Task<bool?>> Stand { get; set; } = static _ => Task.FromResult<bool?>(true);

    /// <summary>What a replica gives of its copy; null for no answer.</summary>
    public Func<NodeId, ReadRequest, SegmentChunk?> Read { get; set; } = static (_, _) => null;

    /// <summary>What a replica answers that is to be completed; null for no answer.</summary>
    public Func<NodeId, CompleteHeader, SealResponse?> Complete { get; set; } = static (_, _) => null;

    /// <summary>A replica's response to a search by time; null for none.</summary>
    public Func<NodeId, TimeResponse?> FindTime { get; set; } = static _ => null;

    /// <summary>A replica's response to a long poll; null for none.</summary>
    public Func<WaitRequest, Task<ReplicaReadHeader?>> LongPoll { get; set; } = static _ => Task.FromResult<ReplicaReadHeader?>(null);

    public ValueTask<SealResponse?> SealAsync(NodeId node, SealRequest request, CancellationToken cancellationToken) =>
        new(Promise(node, request));

    public ValueTask<ReplicaStats?> DescribeAsync(NodeId node, ContentRequest request, CancellationToken cancellationToken) =>
        new((ReplicaStats?)null);

    public ValueTask<bool?> ConfirmLeaderAsync(NodeId node, ConfirmLeaderRequest request, CancellationToken cancellationToken) =>
        new(Stand(node));

    public ValueTask<SegmentChunk?> ReadAsync(NodeId node, ReadRequest request, CancellationToken cancellationToken) =>
        new(Read(node, request));

    public ValueTask<ReplicaReadHeader?> WaitAsync(NodeId node, WaitRequest request, CancellationToken cancellationToken) =>
        new(LongPoll(request));

    public ValueTask<WatchResponse?> WatchAsync(NodeId node, WatchRequest request, CancellationToken cancellationToken) =>
        new((WatchResponse?)null);

    public ValueTask<ReplicaEnds?> FindEndsAsync(
        NodeId node, SegmentId segment, CancellationToken cancellationToken) => new(
        Read(node, new ReadRequest(segment, new Offset(Offset.NumberMax), null, 1))?.Header
            is { Status: ReplicaReadStatus.AtEnd } end
            ? new ReplicaEnds(end.Committed, end.End, end.Committed)
            : null);

    public ValueTask<ReplicaAges?> AgesAsync(NodeId node, AgesRequest request, CancellationToken cancellationToken) =>
        new((ReplicaAges?)null);

    public ValueTask<TimeResponse?> FindTimeAsync(NodeId node, TimeRequest request, CancellationToken cancellationToken) =>
        new(FindTime(node));

    public ValueTask<SealResponse?> CompleteAsync(
        NodeId node, CompleteHeader header, ReadOnlyMemory<byte> batches, CancellationToken cancellationToken) =>
        new(Complete(node, header));

    public ValueTask<CopyResponse?> CopyAsync(NodeId node, CopyRequest request, CancellationToken cancellationToken) =>
        new((CopyResponse?)null);
}
