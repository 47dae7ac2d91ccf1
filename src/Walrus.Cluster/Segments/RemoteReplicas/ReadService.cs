using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>Serves the peer requests on <see cref="ClusterChannels.Reading"/>.</summary>
#pragma warning disable CA1001 // The semaphore has no wait handle, and a queued response may release it after the node has stopped.
internal sealed class ReadService(LocalReplicaReader copies, WatchService watches) : IPeerRequestHandler
#pragma warning restore CA1001
{
    /// <summary>Maximum concurrent fetches that a node serves to peers. Further requests wait.</summary>
    public const int SegmentReadsServedMax = 64;

    /// <summary>Limits the memory of responses that wait to be sent.</summary>
    private readonly SemaphoreSlim _served = new(SegmentReadsServedMax);
    private volatile bool _isStopped;

    /// <inheritdoc/>
    public async ValueTask<PeerReply> HandleAsync(PeerMessage request, CancellationToken cancellationToken)
    {
        // Yield, so that disk reads do not block the loop that dispatches peer requests.
        await Task.Yield();
        ReadOnlyMemory<byte> payload = request.Payload;
        return request.Kind.Value switch
        {
            SegmentMessages.Read when ReadRequest.TryDecode(payload.Span) is { } read => await ReadAsync(read, cancellationToken),
            SegmentMessages.Wait when WaitRequest.TryDecode(payload.Span) is { } wait =>
                PeerReply.Answer((await copies.WaitAsync(wait, cancellationToken)).Encode()),
            SegmentMessages.Watch when WatchRequest.TryDecode(payload.Span) is { } watch =>
                PeerReply.Answer((await watches.PollAsync(request.From.Node, watch, cancellationToken)).Encode()),
            SegmentMessages.Ages when AgesRequest.TryDecode(payload.Span) is { } ages =>
                PeerReply.Answer(ReplicaAges.Encode(copies.AgesOf(ages))),
            SegmentMessages.Time when TimeRequest.TryDecode(payload.Span) is { } time =>
                PeerReply.Answer(TimeResponse.Encode(await copies.FindTimeAsync(time, cancellationToken))),
            SegmentMessages.Report when payload.IsEmpty => PeerReply.Answer(copies.Report().Encode()),
            SegmentMessages.Report when payload.Span is [ReplicaRepairReport.WithLagging] =>
                PeerReply.Answer(copies.ReportWithLagging().Encode()),
            SegmentMessages.Report => PeerReply.Reject(SegmentMessages.Malformed, "the repair status request is malformed"),
            _ => PeerReply.Reject(SegmentMessages.Malformed, "the segment request is malformed"),
        };
    }

    /// <summary>Rejects further reads. Peers can still send them while this node closes its replicas.</summary>
    public void Stop() => _isStopped = true;

    private async ValueTask<PeerReply> ReadAsync(ReadRequest request, CancellationToken cancellationToken)
    {
        await _served.WaitAsync(cancellationToken);
        if (_isStopped)
        {
            _ = _served.Release();
            return PeerReply.Reject(SegmentMessages.Stopping, "the node is stopping");
        }

        Served served = new(copies.Read(request), _served);
        return PeerReply.Answer(new PeerPayload(served.Piece.Header.Encode(), served.Piece.Batches), served);
    }

    /// <summary>Releases a response's buffer and semaphore slot once it is queued for sending.</summary>
    private sealed class Served(SegmentChunk piece, SemaphoreSlim places) : IDisposable
    {
        private int _isDisposed;

        public SegmentChunk Piece { get; } = piece;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _isDisposed, 1) == 0)
            {
                Piece.Dispose();
                places.Release();
            }
        }
    }
}
