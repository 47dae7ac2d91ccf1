namespace Walrus.Cluster.Tests.Failover;

/// <summary>Replicas that all have the same: whoever is asked promises at once.</summary>
internal sealed class InstantPeers : ISegmentPeers
{
    /// <summary>What a replica answers to a request for its promise; null for no answer.</summary>
    public Func<NodeId, SealRequest, SealAnswer?> Promise { get; set; } = static (_, request) => new SealAnswer(SealFate.Sealed, new Offset(5), request.Epoch);

    /// <summary>Whether a replica stands by the leader; null for no answer.</summary>
    public Func<NodeId, Task<bool?>> Stand { get; set; } = static _ => Task.FromResult<bool?>(true);

    /// <summary>What a replica gives of its copy; null for no answer.</summary>
    public Func<NodeId, ReadRequest, SegmentPiece?> Read { get; set; } = static (_, _) => null;

    /// <summary>What a replica answers that is to be completed; null for no answer.</summary>
    public Func<NodeId, CompleteHeader, SealAnswer?> Complete { get; set; } = static (_, _) => null;

    /// <summary>A replica's response to a search by time; null for none.</summary>
    public Func<NodeId, TimeAnswer?> FindTime { get; set; } = static _ => null;

    public ValueTask<SealAnswer?> SealAsync(NodeId node, SealRequest request, CancellationToken cancellationToken) => new(Promise(node, request));

    public ValueTask<CopyContent?> DescribeAsync(NodeId node, ContentRequest request, CancellationToken cancellationToken) => new((CopyContent?)null);

    public ValueTask<bool?> StandAsync(NodeId node, StandRequest request, CancellationToken cancellationToken) => new(Stand(node));

    public ValueTask<SegmentPiece?> ReadAsync(NodeId node, ReadRequest request, CancellationToken cancellationToken) => new(Read(node, request));

    public ValueTask<CopyHeader?> WaitAsync(NodeId node, WaitRequest request, CancellationToken cancellationToken) => new((CopyHeader?)null);

    public ValueTask<CopyAges?> AgesAsync(NodeId node, AgesRequest request, CancellationToken cancellationToken) => new((CopyAges?)null);

    public ValueTask<TimeAnswer?> FindTimeAsync(NodeId node, TimeRequest request, CancellationToken cancellationToken) =>
        new(FindTime(node));

    public ValueTask<SealAnswer?> CompleteAsync(NodeId node, CompleteHeader header, ReadOnlyMemory<byte> batches, CancellationToken cancellationToken) =>
        new(Complete(node, header));

    public ValueTask<CopyAnswer?> CopyAsync(NodeId node, CopyRequest request, CancellationToken cancellationToken) => new((CopyAnswer?)null);
}
