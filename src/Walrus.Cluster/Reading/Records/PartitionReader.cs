using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// Reads committed records from any node. Tries the local replica, a replica in this node's zone, the leader of an unsealed segment, the
/// other replicas round-robin, and then the object store. Skips unreadable or incomplete replicas. Only the leader can report the log end.
/// </summary>
internal sealed class PartitionReader(IClusterView view, ISegmentPeers peers, ISegmentReplicas replicas, ReadLog log, TimeProvider time)
    : IPartitionReader
{
    /// <summary>Read size when a coordinator loads cursors.</summary>
    public const int CursorLoadReadBytes = 1024 * 1024;

    public const string StaleMetadata = "this node cannot reach the metadata leader, which reads of a compacted topic require";

    private readonly LeaderConfirmation _leadership = new(view, peers, time);
    private readonly NearbyReplicas _nearby = new(view, peers);
    private uint _turn;

    public HighWatermarks Watermarks { get; } = new(view, peers, replicas, time);

    /// <summary>Checks that this node's metadata is up to date. If null, the metadata is assumed to be up to date.</summary>
    public MetadataLease? Lease { get; init; }

    /// <summary>Reads segments from the object store. Null if this node has no object store.</summary>
    public RemoteSegmentReader? Remote { get; init; }

    /// <summary>
    /// Returns false if the topic is compacted and this node's metadata may be stale. The node's replicas could then return an old value
    /// whose tombstone the other nodes have already removed.
    /// </summary>
    public ValueTask<bool> MayServeAsync(TopicId topic) =>
        Lease is not null && view.State.Compacts(topic) ? Lease.EnsureAsync() : new(true);

    /// <inheritdoc/>
    public ValueTask<PartitionRead> ReadAsync(PartitionId partition, Offset from, int bytesMax, CancellationToken cancellationToken) =>
        PersistAsync(partition, new Place(from, bytesMax), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<PartitionRead> LendAsync(PartitionId partition, Offset from, int bytesMax, CancellationToken cancellationToken) =>
        PersistAsync(partition, new Place(from, bytesMax, IsBorrowed: true), cancellationToken);

    /// <inheritdoc/>
    public ValueTask<PartitionRead> ReadSegmentAsync(SegmentId segment, Offset from, int bytesMax, CancellationToken cancellationToken) =>
        PersistAsync(segment.Partition, new Place(from, bytesMax, Within: segment.Number), cancellationToken);

    /// <summary>
    /// Reads about <paramref name="bytesMax"/> bytes of committed batches, at least one, starting with the batch that contains
    /// <paramref name="from"/>. <paramref name="areStored"/> keeps them compressed. The caller releases <see cref="PartitionRead.Buffer"/>.
    /// </summary>
    public ValueTask<PartitionRead> ReadBatchesAsync(
        PartitionId partition, Offset from, int bytesMax, bool areStored, CancellationToken cancellationToken) =>
        PersistAsync(partition, new Place(from, bytesMax, AreBatches: true, AreStored: areStored), cancellationToken);

    /// <summary>
    /// Like <see cref="ReadBatchesAsync"/>, but returns <see cref="PartitionReadStatus.AtEnd"/> at the end of <paramref name="segment"/>.
    /// </summary>
    public ValueTask<PartitionRead> ReadSegmentBatchesAsync(
        SegmentId segment, Offset from, int bytesMax, CancellationToken cancellationToken) =>
        PersistAsync(segment.Partition, new Place(from, bytesMax, Within: segment.Number, AreBatches: true), cancellationToken);

    /// <summary>Like <see cref="ReadSegmentBatchesAsync"/>, but keeps the batches compressed.</summary>
    public ValueTask<PartitionRead> ReadStoredAsync(SegmentId segment, Offset from, int bytesMax, CancellationToken cancellationToken) =>
        PersistAsync(segment.Partition, new Place(from, bytesMax, segment.Number, AreBatches: true, AreStored: true), cancellationToken);

    /// <summary>
    /// Finds the first committed entry whose timestamp is at least <paramref name="timestamp"/>. Waits up to
    /// <see cref="ClusterTimeouts.EndWaitMax"/> for a segment that cannot be searched, and never skips one.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async ValueTask<TimeSearch> FindTimeAsync(PartitionId partition, EntryTimestamp timestamp, CancellationToken cancellationToken)
    {
        long began = time.GetTimestamp();
        Offset from = Offset.Zero;
        while (true)
        {
            ClusterMetadata state = view.State;
            if (state.FindPartition(partition) is not { } metadata)
            {
                return new TimeSearch(PartitionReadStatus.Gone);
            }

            SegmentMetadata segment = metadata.At(Offset.Max(from, metadata.Start)) ?? metadata.Last;
            TimeSearch search = await SearchSegmentAsync(partition, segment, metadata.Start, timestamp, cancellationToken);
            switch (search.Status)
            {
                case PartitionReadStatus.Entries when search.Offset < metadata.Start:
                    return await ScanTimeAsync(partition, metadata.Start, timestamp, cancellationToken);
                case PartitionReadStatus.AtEnd when segment.SealedEnd is { } end && end > from:
                    from = end;
                    break;
                case PartitionReadStatus.Unavailable when time.GetElapsedTime(began) < ClusterTimeouts.EndWaitMax:
                    await _leadership.ChangeOrPauseAsync(state, cancellationToken);
                    break;
                default:
                    return search;
            }
        }
    }

    private async ValueTask<TimeSearch> SearchSegmentAsync(
        PartitionId partition, SegmentMetadata segment, Offset start, EntryTimestamp timestamp, CancellationToken cancellationToken)
    {
        if (segment.Object?.Latest < timestamp)
        {
            return new TimeSearch(PartitionReadStatus.AtEnd);
        }

        TimeRequest request = new(new SegmentId(partition, segment.Number), timestamp, segment.SealedEnd);
        foreach (NodeId node in Sources(segment, view.Own.Node))
        {
            if (await peers.FindTimeAsync(node, request, cancellationToken) is not { } response)
            {
                continue;
            }

            if (response.First is { } match)
            {
                return new TimeSearch(PartitionReadStatus.Entries, match.Offset, match.Time);
            }

            // A follower may lag, so for an open segment "no match" is accepted only from a confirmed leader.
            bool isLeader = node == segment.Leader.Node && _leadership.IsLed(segment);
            if (segment.IsSealed || (isLeader && await _leadership.HoldsAsync(partition, segment, cancellationToken)))
            {
                return new TimeSearch(PartitionReadStatus.AtEnd);
            }
        }

        Offset from = Offset.Max(segment.Base, start);
        return (Remote is null ? null : await Remote.FindTimeAsync(request.Segment, from, timestamp, cancellationToken)) switch
        {
            { First: { } match } => new TimeSearch(PartitionReadStatus.Entries, match.Offset, match.Time),
            null => new TimeSearch(PartitionReadStatus.Unavailable),
            _ => new TimeSearch(PartitionReadStatus.AtEnd),
        };
    }

    /// <summary>
    /// Finds the first record at or after a timestamp by reading sequentially from <paramref name="from"/>. Needed when the search of a
    /// whole segment matched a record below the log start offset.
    /// </summary>
    private async ValueTask<TimeSearch> ScanTimeAsync(
        PartitionId partition, Offset from, EntryTimestamp timestamp, CancellationToken cancellationToken)
    {
        while (true)
        {
            PartitionRead read = await ReadAsync(partition, from, CursorLoadReadBytes, cancellationToken);
            if (read.Status != PartitionReadStatus.Entries)
            {
                // OutOfRange means that retention deleted the records during the scan. A retry begins at the new log start offset.
                return new TimeSearch(read.Status == PartitionReadStatus.OutOfRange ? PartitionReadStatus.Unavailable : read.Status);
            }

            if (read.Entries.FirstOrDefault(entry => entry.Timestamp >= timestamp) is { } match)
            {
                return new TimeSearch(PartitionReadStatus.Entries, match.Offset, match.Timestamp);
            }

            from = read.Entries[^1].Offset.Next;
        }
    }

    /// <inheritdoc cref="IPartitionReader.Watch"/>
    public PartitionWatch Watch() => new(Watermarks, time);

    /// <inheritdoc/>
    IPartitionWatch IPartitionReader.Watch() => Watch();

    private static PartitionRead Ended(PartitionReadStatus status, Offset start, string? reason = null) => new(status, [], start, reason);

    /// <summary>
    /// Reads from a partition, retrying for a limited time while no leader can confirm the log end, as during a failover. Returning an
    /// empty result instead could hide acknowledged records.
    /// </summary>
    private async ValueTask<PartitionRead> PersistAsync(PartitionId partition, Place place, CancellationToken cancellationToken)
    {
        long began = time.GetTimestamp();
        while (true)
        {
            if (!await MayServeAsync(partition.Topic))
            {
                return Ended(PartitionReadStatus.Unavailable, Offset.Zero, StaleMetadata);
            }

            ClusterMetadata state = view.State;
            if (state.FindPartition(partition) is not { } metadata)
            {
                return Ended(PartitionReadStatus.Gone, Offset.Zero);
            }

            if ((place.Within is { } number ? metadata.Find(number) : metadata.At(place.From)) is not { } segment)
            {
                return Ended(
                    place.From < metadata.Start || place.Within is null ? PartitionReadStatus.OutOfRange : PartitionReadStatus.Gone,
                    metadata.Start);
            }

            if (place.From < Offset.Max(segment.Base, metadata.Start))
            {
                return Ended(PartitionReadStatus.OutOfRange, metadata.Start);
            }

            if (place.Within is not null && segment.SealedEnd is { } end && place.From >= end)
            {
                return Ended(PartitionReadStatus.AtEnd, metadata.Start);
            }

            PartitionRead read = await ReadAsync(partition, metadata, segment, place, cancellationToken);
            if (read.Status == PartitionReadStatus.Unavailable && segment.IsSealed && Lease is not null && state.Compacts(partition.Topic))
            {
                await Lease.RenewAsync(); // Refresh the metadata: compaction may have deleted the segment without this node knowing yet.
            }

            bool hasMoved = !ReferenceEquals(view.State.FindPartition(partition), metadata);
            if (read.Status != PartitionReadStatus.Unavailable
                || (!hasMoved && segment.IsSealed)
                || time.GetElapsedTime(began) >= ClusterTimeouts.ReadWaitMax)
            {
                return read with { Newest = metadata.Last.Number };
            }

            if (!hasMoved)
            {
                await _leadership.ChangeOrPauseAsync(state, cancellationToken);
            }
        }
    }

    private async ValueTask<PartitionRead> ReadAsync(
        PartitionId partition, PartitionMetadata metadata, SegmentMetadata segment, Place place, CancellationToken cancellationToken)
    {
        ReadRequest request =
            new(new SegmentId(partition, segment.Number), place.From, segment.SealedEnd, place.BytesMax) { AreStored = place.AreStored };
        bool isLed = _leadership.IsLed(segment);
        bool isCompacted = metadata.Compaction.Last?.Segment == segment.Number;
        string? problem = null;
        string reason = segment.IsSealed ? "no replica is reachable" : "the segment is being sealed, or its leader is unreachable";
        NodeId nearby = await _nearby.FindAsync(partition, segment, place.From, Watermarks, cancellationToken);
        foreach (NodeId node in Sources(segment, view.Own.Node, nearby))
        {
            using SegmentChunk? piece = await peers.ReadAsync(node, request, cancellationToken);
            if (!isCompacted && StartsAfter(piece, place.From) && await CheckStartAsync(partition, place.From) is { } trimmed)
            {
                return trimmed;
            }

            if (piece is { Header.Status: ReplicaReadStatus.Batches } && Unpack(node, request, piece, place) is { } read)
            {
                return read with { Start = metadata.Start, IsCompacted = isCompacted };
            }

            // Only a confirmed leader with a readable replica can report the log end.
            if (isLed && node == segment.Leader.Node && piece?.Header.Status == ReplicaReadStatus.AtEnd)
            {
                if (await _leadership.HoldsAsync(partition, segment, cancellationToken))
                {
                    return Ended(PartitionReadStatus.AtEnd, metadata.Start);
                }

                problem = $"the segment's leader, node {node}, cannot confirm that it is still the leader";
                continue;
            }

            problem ??= piece?.Problem;
            if (piece is not null && segment.IsSealed)
            {
                reason = $"the replica on node {node} is not complete or cannot be read; `cluster status` shows whether records are lost";
            }
        }

        if (segment.Object is not null)
        {
            using SegmentChunk? piece = Remote is null ? null : await Remote.ReadAsync(request, cancellationToken);
            if (piece is { Header.Status: ReplicaReadStatus.Batches } && Unpack(view.Own.Node, request, piece, place) is { } read)
            {
                return read with { Start = metadata.Start, IsCompacted = isCompacted };
            }

            problem = piece is null
                ? "its records are in the object store, but this node was started without --tier"
                : piece.Problem ?? problem;
        }

        return Ended(PartitionReadStatus.Unavailable, metadata.Start, $"segment {view.State.NameOf(request.Segment)}: {problem ?? reason}");
    }

    private static bool StartsAfter(SegmentChunk? piece, Offset from)
    {
        ReadOnlySpan<byte> batches = piece is { Header.Status: ReplicaReadStatus.Batches } ? piece.Batches.Span : [];
        return RecordBatches.TryTake(ref batches, out BatchSummary first) && first.First > from;
    }

    /// <summary>
    /// A replica skips the records that it has trimmed, and it may know a later log start offset than this node. Returns null if
    /// <paramref name="from"/> is still in the log, and otherwise the result of the read.
    /// </summary>
    private async ValueTask<PartitionRead?> CheckStartAsync(PartitionId partition, Offset from)
    {
        bool isCurrent = Lease is null || await Lease.RenewAsync();
        Offset start = view.State.FindPartition(partition)?.Start ?? Offset.Zero;
        return from < start ? Ended(PartitionReadStatus.OutOfRange, start)
            : isCurrent ? null
            : Ended(PartitionReadStatus.Unavailable, start, "this node cannot reach the metadata leader to confirm the log start offset");
    }

    /// <summary>Returns the replicas to try, in order.</summary>
    private IEnumerable<NodeId> Sources(SegmentMetadata segment, NodeId own, NodeId nearby = default)
    {
        if (segment.IsRemote)
        {
            yield break;
        }

        // Try this node even if it is not a listed replica, because it may still have the data.
        yield return own;
        if (!nearby.IsNone)
        {
            yield return nearby;
        }

        if (!segment.IsSealed && segment.Leader.Node != own && view.IsLive(segment.Leader.Node))
        {
            yield return segment.Leader.Node;
        }

        uint first = Interlocked.Increment(ref _turn);
        for (int i = 0; i < segment.Replicas.Count; i++)
        {
            NodeId node = segment.Replicas.Nodes[(int)((first + (uint)i) % (uint)segment.Replicas.Count)];
            if (node != own && node != nearby && (segment.IsSealed || node != segment.Leader.Node) && view.IsLive(node))
            {
                yield return node;
            }
        }
    }

    /// <summary>Extracts the committed batches or records from a read. Returns null if there are none or the data is corrupt.</summary>
    private PartitionRead? Unpack(NodeId node, in ReadRequest request, SegmentChunk piece, in Place place)
    {
        if (node != view.Own.Node && !RecordBatches.TryMeasure(piece.Batches.Span, out _, out string fault))
        {
            log.Nonsense(node, request.Segment, fault);
            return null;
        }

        Offset until = request.Until ?? piece.Header.Committed;
        ReadOnlyMemory<byte> batches = place.AreBatches ? RecordBatches.Until(piece.Batches, until) : default;
        if (RecordBatches.NextOf(batches.Span) > request.From)
        {
            return Ended(PartitionReadStatus.Entries, default) with { Batches = batches, Buffer = piece.Lend() };
        }

        IReadOnlyList<Entry> entries = place.AreBatches ? []
            : place.IsBorrowed ? RecordBatches.LendChecked(piece.Batches, request.From, until)
            : RecordBatches.ReadChecked(piece.Batches.Span, request.From, until);
        if (entries.Count == 0)
        {
            log.Nonsense(node, request.Segment, "there is no entry at the requested offset");
            return null;
        }

        return new PartitionRead(PartitionReadStatus.Entries, entries, default) { Buffer = place.IsBorrowed ? piece.Lend() : null };
    }

    /// <summary>The parameters of a read.</summary>
    /// <param name="From">The first offset.</param>
    /// <param name="BytesMax">The approximate size limit.</param>
    /// <param name="Within">Restricts the read to this segment.</param>
    /// <param name="AreBatches">Returns raw batches instead of records.</param>
    /// <param name="AreStored">Keeps batches compressed.</param>
    /// <param name="IsBorrowed">Leaves values in the pooled buffer.</param>
    private readonly record struct Place(
        Offset From, int BytesMax, SegmentNumber? Within = null, bool AreBatches = false, bool AreStored = false, bool IsBorrowed = false);
}
