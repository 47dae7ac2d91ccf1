using System.Buffers;
using Walrus.Cluster.Metadata;
using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>
/// Serves appends forwarded by other nodes. Never forwards them again: a non-leader rejects them, and the sender waits for newer metadata.
/// </summary>
internal sealed class AppendService(
    IClusterView view, IPartitionAppender appender, AppendBackpressure room, TimeProvider time, RoutingLog log) : IPeerRequestHandler
{
    private readonly RejectedAppendRuns _broken = new(time);

    /// <summary>The message kind of a single-record append.</summary>
    public static MessageKind Kind { get; } = new(1);

    /// <summary>The message kind of a native idempotent batch.</summary>
    public static MessageKind SequencedKind { get; } = new(2);

    /// <summary>The message kind of an encoded record batch.</summary>
    public static MessageKind BatchKind { get; } = new(5);

    /// <summary>The request could not be decoded.</summary>
    public static PeerErrorCode Malformed { get; } = new(PeerErrorCode.ServicesFrom);

    /// <inheritdoc/>
    public ValueTask WaitForRoomAsync(CancellationToken cancellationToken) => room.WaitAsync(cancellationToken);

    /// <summary>Starts the local append before the first await, which preserves each sender's order.</summary>
    public ValueTask<PeerReply> HandleAsync(PeerMessage request, CancellationToken cancellationToken) =>
        request.Kind == SequencedKind ? TakeSequencedAsync(request)
            : request.Kind == BatchKind ? TakeBatchAsync(request)
            : TakeEntryAsync(request);

    /// <summary>
    /// Called when the transport rejected a forwarded append. Rejects the later appends in the sender's pipeline too, so that a smaller
    /// append cannot overtake the rejected one.
    /// </summary>
    public void NotTaken(PeerMessage request)
    {
        if (AppendRequestCodec.TryRead(request.Payload.Span, out AppendRequestHeader header))
        {
            _broken.Add(Sender(request), header.Partition, header.Run, AppendStatus.Busy);
        }
    }

    private async ValueTask<PeerReply> TakeBatchAsync(PeerMessage request)
    {
        if (!BatchRequestCodec.TryRead(request.Payload, out AppendRequestHeader header, out BatchAppend append))
        {
            return Unreadable(request);
        }

        SegmentMetadata? last = view.State.FindPartition(header.Partition)?.Last;
        AppendOutcome outcome = FindRejection(request, header, last) ?? await appender.AppendAsync(header.Partition, append);
        return ReplyInRun(request, header, outcome, last);
    }

    private async ValueTask<PeerReply> TakeSequencedAsync(PeerMessage request)
    {
        if (!SequencedRequestCodec.TryRead(request.Payload, out AppendRequestHeader header, out SequencedEntries entries))
        {
            return Unreadable(request);
        }

        SegmentMetadata? last = view.State.FindPartition(header.Partition)?.Last;
        return Reply(
            IsOpenHere(last, header.Segment)
                ? await appender.AppendAsync(header.Partition, entries)
                : new AppendOutcome(AppendStatus.NotLeader),
            last);
    }

    private async ValueTask<PeerReply> TakeEntryAsync(PeerMessage request)
    {
        if (!AppendRequestCodec.TryRead(request.Payload.Span, out AppendRequestHeader header))
        {
            return Unreadable(request);
        }

        SegmentMetadata? last = view.State.FindPartition(header.Partition)?.Last;
        AppendOutcome outcome = FindRejection(request, header, last)
            ?? await appender.AppendAsync(header.Partition, new ReadOnlySequence<byte>(request.Payload[AppendRequestCodec.HeaderBytes..]));
        return ReplyInRun(request, header, outcome, last);
    }

    private AppendOutcome? FindRejection(in PeerMessage request, in AppendRequestHeader header, SegmentMetadata? last) =>
        _broken.Find(Sender(request), header.Partition, header.Run) is { } reason ? new AppendOutcome(reason)
        : IsOpenHere(last, header.Segment) ? null
        : new AppendOutcome(AppendStatus.NotLeader);

    /// <summary>
    /// Builds the response to a forwarded append. If it was rejected, the later appends in the sender's pipeline are rejected too, because
    /// they would otherwise overtake its retry.
    /// </summary>
    private PeerReply ReplyInRun(in PeerMessage request, in AppendRequestHeader header, in AppendOutcome outcome, SegmentMetadata? last)
    {
        if (outcome.Status.IsRejection())
        {
            _broken.Add(Sender(request), header.Partition, header.Run, outcome.Status);
        }

        return Reply(outcome, last);
    }

    private static NodeIncarnation Sender(in PeerMessage request) => new(request.From.Node, request.From.Incarnation);

    /// <summary>
    /// True if the requested segment is the partition's last segment and this node leads it. Otherwise the metadata on the sender or on
    /// this node is stale. A node with a hung disk leads nothing, although it cannot apply its own failover.
    /// </summary>
    private bool IsOpenHere(SegmentMetadata? last, SegmentNumber segment) =>
        last is not null && last.Number == segment && last.Leader == view.Own && !view.HasHungDisk();

    private PeerReply Unreadable(PeerMessage request)
    {
        log.Malformed(request.From.Node, "an append request");
        return PeerReply.Reject(Malformed, "The append request is malformed.");
    }

    private static PeerReply Reply(in AppendOutcome outcome, SegmentMetadata? last) =>
        PeerReply.Answer(AppendResponseCodec.Encode(new ForwardedAppendResponse(
            outcome.Status,
            outcome.Number > 0 ? new Offset(outcome.Number) : outcome.Offset,
            last?.Number ?? default,
            last?.Epoch ?? default,
            outcome.Failure?.Message ?? "")));
}
