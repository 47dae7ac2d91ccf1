using Microsoft.Extensions.Logging;
using Walrus.Cluster.Metadata;
using Walrus.Peers;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>Serves seal and repair requests for local replicas, from this node and on <see cref="ClusterChannels.Sealing"/>.</summary>
internal sealed partial class SealService(IClusterView view, ISegmentReplicas replicas, CopyWork copies, ILoggerFactory loggers)
    : IPeerRequestHandler
{
    private readonly ILogger _log = loggers.CreateLogger<SealService>();

    /// <inheritdoc/>
    public async ValueTask<PeerReply> HandleAsync(PeerMessage request, CancellationToken cancellationToken)
    {
        ReadOnlyMemory<byte> payload = request.Payload;
        try
        {
            byte[]? response = request.Kind.Value switch
            {
                SegmentMessages.Seal when SealRequest.TryDecode(payload.Span) is { } seal =>
                    SealResponseCodec.Encode(await SealAsync(seal, cancellationToken)),
                SegmentMessages.Complete when CompleteHeader.TryDecode(payload.Span) is { } complete =>
                    SealResponseCodec.Encode(await CompleteAsync(complete, payload[CompleteHeader.Bytes..], cancellationToken)),
                SegmentMessages.Status when StatusRequest.TryDecode(payload.Span) is { } entries =>
                    StatusRequest.EncodeResponse(Array.ConvertAll(entries, StatusOf)),
                SegmentMessages.Content when ContentRequest.TryDecode(payload.Span) is { } content =>
                    ContentRequest.EncodeAnswer(Describe(content)),
                SegmentMessages.Copy when CopyRequest.TryDecode(payload.Span) is { } copy =>
                    (await CopyAsync(copy, cancellationToken)).Encode(),
                _ => null,
            };
            return response is null
                ? PeerReply.Reject(SegmentMessages.Malformed, "the segment request is malformed")
                : PeerReply.Answer(response);
        }
        catch (StorageException failure)
        {
            return PeerReply.Reject(SegmentMessages.StoreFailed, $"the store failed: {failure.GetType().Name}");
        }
    }

    /// <summary>Fences the replica and returns its end offset. Storage errors are logged and rethrown.</summary>
    public async ValueTask<SealResponse> SealAsync(SealRequest request, CancellationToken cancellationToken)
    {
        try
        {
            SealResponse response = await replicas.SealAsync(request.Segment, request.Epoch, cancellationToken);
            if (response.Status == SealStatus.MaybeTruncated)
            {
                LogMaybeTruncated(_log, request.Segment, request.Epoch);
            }

            return response;
        }
        catch (StorageException failure)
        {
            LogSealFailed(_log, request.Segment, request.Epoch, failure.Message);
            throw;
        }
    }

    /// <summary>True if the local replica is not fenced against this leader epoch.</summary>
    public bool AcceptsLeader(ConfirmLeaderRequest request) => replicas.AcceptsLeader(request.Segment, request.Epoch);

    public ReplicaStats? Describe(ContentRequest request) => replicas.Describe(request.Segment);

    /// <summary>
    /// Appends missing records to a fenced replica. Storage errors are rethrown, and logged except for a full disk, which is logged
    /// elsewhere.
    /// </summary>
    public async ValueTask<SealResponse> CompleteAsync(
        CompleteHeader header, ReadOnlyMemory<byte> batches, CancellationToken cancellationToken)
    {
        try
        {
            return await replicas.CompleteAsync(header.Segment, header.Epoch, header.Expected, batches, cancellationToken);
        }
        catch (StorageException failure) when (failure is not DiskFullException)
        {
            LogSealFailed(_log, header.Segment, header.Epoch, failure.Message);
            throw;
        }
    }

    /// <summary>Copies a segment to this node for at most <see cref="ClusterTimeouts.CopyTurnMax"/>, and returns the progress.</summary>
    public async ValueTask<CopyResponse> CopyAsync(CopyRequest request, CancellationToken cancellationToken)
    {
        // Reject a segment that is still only reserved for compaction output in this node's metadata. It would wrongly appear to be empty.
        if (view.State.FindPartition(request.Segment.Partition)?.FindStored(request.Segment.Number) is not { IsSlot: false } segment
            || segment.SealedEnd != request.SealedEnd)
        {
            return new CopyResponse(CopyProgress.NotNow, Offset.Zero);
        }

        try
        {
            return segment.SealedLength == 0
                ? new CopyResponse(CopyProgress.Whole, request.SealedEnd)
                : await copies.RunTurnAsync(request, segment.Base, cancellationToken);
        }
        catch (TopicDeletedException)
        {
            // The replica is no longer needed: its topic was deleted, or the segment is empty.
            return new CopyResponse(CopyProgress.NotNow, Offset.Zero);
        }
        catch (StorageException failure)
        {
            LogCopyFailed(_log, request.Segment, request.Source, failure.Message);
            return new CopyResponse(CopyProgress.NotNow, Offset.Zero);
        }
    }

    /// <summary>Returns the local replica's end offsets, or null if there is no usable replica.</summary>
    public ReplicaEnds? EndsOf(SegmentId segment)
    {
        // Read the last stable offset first, so that it cannot exceed the high watermark that is read next.
        Offset? stable = replicas.FindStableEnd(segment);
        return replicas.Find(segment) is { } extent ? new ReplicaEnds(extent.Committed, extent.End, stable) : null;
    }

    private ReplicaStatus StatusOf(ConfirmLeaderRequest request) => new(AcceptsLeader(request), EndsOf(request.Segment));

    [LoggerMessage(
        2200,
        LogLevel.Error,
        "The local replica of segment {Segment} may have lost records, "
            + "so the failover to epoch {Epoch} uses the log end of the other replicas")]
    private static partial void LogMaybeTruncated(ILogger logger, SegmentId segment, SegmentEpoch epoch);

    [LoggerMessage(2201, LogLevel.Error, "Sealing segment {Segment} in epoch {Epoch} failed on this node: {Reason}")]
    private static partial void LogSealFailed(ILogger logger, SegmentId segment, SegmentEpoch epoch, string reason);

    [LoggerMessage(2202, LogLevel.Error, "Copying segment {Segment} from node {Source} failed on this node: {Reason}")]
    private static partial void LogCopyFailed(ILogger logger, SegmentId segment, NodeId source, string reason);
}
