using System.Buffers;
using System.Collections.Concurrent;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka;
using Walrus.Kafka.Groups;
using Walrus.Peers;

namespace Walrus.Cluster.Coordinators;

/// <summary>
/// Passes group members' session timers to the next coordinator when the group log rolls over, because the log does not store heartbeats.
/// The transfer is best effort: without it, each member gets a full session timeout. Nothing is transferred after a failover (which raises
/// the segment's epoch), because the members may have been unable to reach the failed coordinator. Thread-safe.
/// </summary>
/// <param name="view">The metadata.</param>
/// <param name="calls">Sends requests to the previous coordinator's node.</param>
/// <param name="refresh">Makes a coordinator that has not seen the rollover yet publish its sessions.</param>
internal sealed class SessionTransfer(IClusterView view, INodeRpcClient calls, Action<PartitionNumber> refresh) : IPeerRequestHandler
{
    private static readonly MessageKind Kind = new(4);

    private readonly ConcurrentDictionary<PartitionId, (ConfirmLeaderRequest Source, MemberSession[] Sessions)> _published = new();

    public void RegisterWith(PeerServices services) => services.OnRequest(ClusterChannels.Groups, Kind, this);

    /// <summary>Keeps the sessions of a segment's coordinator for its successor.</summary>
    public void Publish(OwnedSegment segment, MemberSession[] sessions) =>
        _published[segment.Partition] =
            (new ConfirmLeaderRequest(new SegmentId(segment.Partition, segment.Number), segment.Epoch), sessions);

    /// <summary>
    /// Fetches the group members' sessions from the coordinator that preceded segment <paramref name="next"/>, if they are available.
    /// </summary>
    public async Task<MemberSession[]> FetchAsync(OwnedSegment next)
    {
        // Search backwards through the earlier segments, because a segment can roll over before its coordinator has even started.
        PartitionMetadata? metadata = view.State.FindPartition(next.Partition);
        for (int number = next.Number.Value - 1; metadata?.Find(new SegmentNumber(number)) is { } earlier; number--)
        {
            ConfirmLeaderRequest request = new(new SegmentId(next.Partition, earlier.Number), earlier.Epoch);
            if ((earlier.Leader.Node == view.Own.Node ? Find(request) : await RequestAsync(earlier.Leader.Node, request)) is { } sessions)
            {
                return sessions;
            }
        }

        return [];
    }

    /// <inheritdoc/>
    public ValueTask<PeerReply> HandleAsync(PeerMessage request, CancellationToken cancellationToken)
    {
        MemberSession[]? sessions = [];
        if (ConfirmLeaderRequest.TryDecode(request.Payload.Span) is { } segment)
        {
            refresh(segment.Segment.Partition.Number);
            sessions = Find(segment);
        }

        return new ValueTask<PeerReply>(PeerReply.Answer(sessions is null ? PeerPayload.Empty : Encode(sessions)));
    }

    private async Task<MemberSession[]?> RequestAsync(NodeId node, ConfirmLeaderRequest request)
    {
        using NodeResponse response =
            await calls.AskAsync(node, ClusterChannels.Groups, Kind, request.Encode(), ClusterTimeouts.EndWaitMax, CancellationToken.None);
        return response.Status != NodeResponseStatus.Answered ? [] : response.Payload.IsEmpty ? null : Decode(response.Payload);
    }

    /// <summary>
    /// Returns the member sessions that a local coordinator saved for the requested segment. Null if it saved none, and empty after a
    /// failover.
    /// </summary>
    private MemberSession[]? Find(ConfirmLeaderRequest request) =>
        !_published.TryGetValue(request.Segment.Partition, out var published) || published.Source.Segment != request.Segment ? null
        : published.Source == request ? published.Sessions
        : [];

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
