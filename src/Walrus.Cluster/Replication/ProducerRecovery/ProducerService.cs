using Walrus.Cluster.Metadata;
using Walrus.Cluster.Replication.Producers;
using Walrus.Peers;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>Serves producer state to other nodes from local snapshots and replicas, and stores their snapshots.</summary>
internal sealed class ProducerService(ProducerStore store, SegmentHost segments, TimeProvider time, ProducerLog log) : IPeerRequestHandler
{
    /// <summary>The message kind of a <see cref="FetchProducerStateRequest"/> on <see cref="ClusterChannels.Appends"/>.</summary>
    public static MessageKind Ask { get; } = new(3);

    /// <summary>The message kind of a <see cref="StoreProducerStateRequest"/> on <see cref="ClusterChannels.Appends"/>.</summary>
    public static MessageKind Keep { get; } = new(4);

    /// <summary>The request could not be decoded.</summary>
    public static PeerErrorCode Malformed { get; } = new(PeerErrorCode.ServicesFrom);

    /// <summary>The store cannot be read or written.</summary>
    public static PeerErrorCode StoreFailed { get; } = new(PeerErrorCode.ServicesFrom + 1);

    /// <inheritdoc/>
    public async ValueTask<PeerReply> HandleAsync(PeerMessage request, CancellationToken cancellationToken)
    {
        ReadOnlyMemory<byte> payload = request.Payload;
        try
        {
            if (request.Kind == Ask && FetchProducerStateRequest.TryDecode(payload.Span, out FetchProducerStateRequest ask))
            {
                return PeerReply.Answer((await AnswerAsync(ask, cancellationToken)).Encode(ProducerClock.Now(time)));
            }

            if (request.Kind == Keep && StoreProducerStateRequest.TryDecode(payload.Span, out StoreProducerStateRequest keep))
            {
                // Copy the payload, because the store retains it.
                bool isKept = await KeepAsync(keep.Segment, payload[StoreProducerStateRequest.Bytes..].ToArray(), cancellationToken);
                return PeerReply.Answer(new[] { (byte)(isKept ? 1 : 0) });
            }

            return PeerReply.Reject(Malformed, "the producer state request is malformed");
        }
        catch (StorageException failure)
        {
            log.StoreFailed(failure.Message);
            return PeerReply.Reject(StoreFailed, $"the store failed: {failure.GetType().Name}");
        }
    }

    /// <summary>Returns the producer state available on this node.</summary>
    /// <exception cref="StorageException">The replica cannot be read.</exception>
    public async Task<ProducerStateResponse> AnswerAsync(FetchProducerStateRequest ask, CancellationToken cancellationToken)
    {
        while (true)
        {
            (SegmentNumber Segment, ProducerTable Table)? kept = store.Find(ask.Segment.Partition);
            ProducerStateResponse response = await AnswerAsync(ask, kept, cancellationToken);
            if (store.FindSegment(ask.Segment.Partition) == kept?.Segment)
            {
                return response;
            }

            // A newer snapshot was stored concurrently and may have evicted the replica's producer index. Retry.
        }
    }

    private async Task<ProducerStateResponse> AnswerAsync(
        FetchProducerStateRequest ask, (SegmentNumber Segment, ProducerTable Table)? kept, CancellationToken cancellationToken)
    {
        if (kept is { } later && later.Segment.Value > ask.Segment.Number.Value)
        {
            // The later segment's snapshot can be returned instead, because no segment between the two has idempotent writes.
            return new ProducerStateResponse(ProducerStateCoverage.All, later.Table);
        }

        (ProducerStateCoverage known, ProducerTable table) = kept is { } same && same.Segment == ask.Segment.Number
            ? (ProducerStateCoverage.Base, same.Table)
            : (ProducerStateCoverage.None, new ProducerTable());
        bool hasBatches = await segments.AddProducersAsync(ask.Segment, ask.End, table, cancellationToken);
        return new ProducerStateResponse(hasBatches ? known | ProducerStateCoverage.Batches : known, table);
    }

    /// <summary>Stores a snapshot. Returns false if a later segment's snapshot exists.</summary>
    /// <exception cref="StorageException">The write has an unknown outcome.</exception>
    public async Task<bool> KeepAsync(SegmentId segment, ReadOnlyMemory<byte> table, CancellationToken cancellationToken)
    {
        bool isKept = await store.KeepAsync(segment.Partition, segment.Number, table, cancellationToken);
        if (isKept)
        {
            segments.ForgetProducersBelow(segment);
        }

        return isKept;
    }
}
