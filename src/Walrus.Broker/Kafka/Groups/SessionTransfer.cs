using System.Buffers;
using System.Collections.Concurrent;
using Walrus.Cluster;
using Walrus.Kafka;
using Walrus.Kafka.Groups;
using Walrus.Peers;

namespace Walrus.Broker.Kafka.Groups;

/// <summary>
/// Carries members' sessions across a rollover of the group log, which does not store heartbeats. Best effort: without a transfer,
/// each member gets a full session. A failover raises the segment's epoch and so transfers nothing, because the members may have been
/// unable to reach the failed coordinator. Thread-safe.
/// </summary>
/// <param name="view">The metadata.</param>
/// <param name="calls">Reaches the previous coordinator.</param>
/// <param name="refresh">Makes a coordinator that has not seen the rollover yet publish its sessions.</param>
internal sealed class SessionTransfer(IClusterView view, INodeCalls calls, Action<PartitionNumber> refresh) : IPeerRequestHandler
{
    private static readonly MessageKind Kind = new(4);

    private readonly ConcurrentDictionary<PartitionId, (StandRequest Segment, MemberSession[] Sessions)> _published = new();

    public void RegisterWith(PeerServices services) => services.OnRequest(ClusterChannels.Groups, Kind, this);

    /// <summary>Keeps the sessions of a segment's coordinator for its successor.</summary>
    public void Publish(OwnedSegment segment, MemberSession[] sessions) =>
        _published[segment.Partition] = (new StandRequest(new SegmentId(segment.Partition, segment.Number), segment.Epoch), sessions);

    /// <summary>The sessions at the end of the segment before <paramref name="next"/>, as far as they are available.</summary>
    public async Task<MemberSession[]> FetchAsync(OwnedSegment next)
    {
        if (view.State.FindPartition(next.Partition)?.Find(new SegmentNumber(next.Number.Value - 1)) is not { } previous)
        {
            return [];
        }

        StandRequest request = new(new SegmentId(next.Partition, previous.Number), previous.Epoch);
        if (previous.Leader.Node == view.Own.Node)
        {
            return Take(request);
        }

        using NodeAnswer response = await calls.AskAsync(
            previous.Leader.Node, ClusterChannels.Groups, Kind, request.Encode(), Limits.EndWaitMax, CancellationToken.None);
        return response.Fate == NodeAnswerFate.Answered ? Decode(response.Payload) : [];
    }

    /// <inheritdoc/>
    public ValueTask<PeerReply> HandleAsync(PeerMessage request, CancellationToken cancellationToken)
    {
        MemberSession[] sessions = [];
        if (StandRequest.TryDecode(request.Payload.Span) is { } segment)
        {
            refresh(segment.Segment.Partition.Number);
            sessions = Take(segment);
        }

        return new ValueTask<PeerReply>(PeerReply.Answer(Encode(sessions)));
    }

    private MemberSession[] Take(StandRequest request) =>
        _published.TryRemove(request.Segment.Partition, out var published) && published.Segment == request ? published.Sessions : [];

    private static PeerPayload Encode(MemberSession[] sessions)
    {
        ArrayBufferWriter<byte> bytes = new();
        new KafkaWriter(bytes, version: 0, isFlexible: true).Values(sessions, static (to, session) =>
        {
            to.Text(session.Group);
            to.Text(session.MemberId);
            to.Int32((int)session.Remaining.TotalMilliseconds);
        });
        return new PeerPayload(bytes.WrittenMemory);
    }

    private static MemberSession[] Decode(ReadOnlyMemory<byte> bytes) => new KafkaReader(bytes, version: 0, isFlexible: true)
        .Values(static (ref KafkaReader from) => new MemberSession(from.Text(), from.Text(), TimeSpan.FromMilliseconds(from.Int32())));
}
