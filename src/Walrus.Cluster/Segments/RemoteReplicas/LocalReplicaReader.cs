using System.Collections.Immutable;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>Serves reads and queries from this node's replicas, for local and remote callers. Thread-safe.</summary>
internal sealed class LocalReplicaReader(ISegmentReplicas replicas, RepairProgress progress, ReadLog log, TimeProvider time)
{
    /// <summary>A search can decompress a batch of the largest size, which no request has reserved memory for.</summary>
    private readonly ConcurrencyLimit _timeSearches = new(1);

    /// <summary>
    /// Reads batches up to the request's end offset, or up to the high watermark if the request has none. The last batch may extend beyond
    /// that offset. The caller disposes the result.
    /// </summary>
    public SegmentChunk Read(in ReadRequest request)
    {
        if (replicas.Find(request.Segment) is not { } extent)
        {
            return SegmentChunk.Without(ReplicaReadStatus.NoCopy);
        }

        Offset from = Offset.Max(request.From, extent.Base); // A trimmed replica can start after its segment's base offset.
        Offset end = request.Until is { } until ? Offset.Min(until, extent.End) : extent.Committed;
        if (from >= end)
        {
            return SegmentChunk.Without(ReplicaReadStatus.AtEnd, extent);
        }

        BatchReadResult? read;
        try
        {
            read = replicas.Read(
                request.Segment, from, end, Math.Clamp(request.BytesMax, 1, PortableSegment.PieceBytesMax), request.AreStored);
        }
        catch (TopicDeletedException)
        {
            return SegmentChunk.Without(ReplicaReadStatus.NoCopy);
        }
        catch (StorageException failure)
        {
            log.Unreadable(request.Segment, from, failure);
            replicas.MarkDamaged(request.Segment, failure);
            return SegmentChunk.Without(ReplicaReadStatus.Unreadable, extent, failure.Message);
        }

        if (read is { Batches.IsEmpty: false })
        {
            return new SegmentChunk(new ReplicaReadHeader(ReplicaReadStatus.Batches, extent.Committed, extent.End), read.Batches, read);
        }

        // The replica was truncated or deleted concurrently.
        read?.Dispose();
        return SegmentChunk.Without(ReplicaReadStatus.NoCopy);
    }

    /// <summary>Long-polls until the high watermark passes the requested offset or the timeout expires.</summary>
    public async ValueTask<ReplicaReadHeader> WaitAsync(WaitRequest request, CancellationToken cancellationToken)
    {
        ReplicaReadHeader now = Extent(request);
        if (now.Status != ReplicaReadStatus.AtEnd || now.Committed > request.Seen)
        {
            return now;
        }

        bool hasMoved = await time.WithinAsync(
            request.MaxWait, token => replicas.CommittedBeyondAsync(request.Segment, request.Seen, token).AsTask(), cancellationToken);
        return hasMoved ? Extent(request) : now;
    }

    /// <summary>
    /// Returns the replica's size and how long its records have been stored, for retention. Returns null if the replica is unavailable.
    /// </summary>
    public ReplicaAges? AgesOf(in AgesRequest request)
    {
        try
        {
            return replicas.AgesOf(request.Segment, request.Bytes);
        }
        catch (StorageException)
        {
            return null; // The replica was deleted concurrently or is corrupt. A read of the records will report any corruption.
        }
    }

    /// <summary>Finds the first record at or after a timestamp. Returns null if the replica is incomplete or unreadable.</summary>
    public ValueTask<TimeResponse?> FindTimeAsync(TimeRequest request, CancellationToken cancellationToken) =>
        _timeSearches.RunAsync(() => new ValueTask<TimeResponse?>(FindTime(request)), cancellationToken);

    private TimeResponse? FindTime(in TimeRequest request)
    {
        if (replicas.Find(request.Segment) is not { } extent || extent.End < request.SealedEnd)
        {
            return null;
        }

        try
        {
            return new TimeResponse(replicas.FindTime(request.Segment, request.Time, request.SealedEnd ?? extent.Committed));
        }
        catch (TopicDeletedException)
        {
            return null;
        }
        catch (StorageException failure)
        {
            log.Unreadable(request.Segment, extent.Base, failure);
            replicas.MarkDamaged(request.Segment, failure);
            return null;
        }
    }

    /// <summary>Returns the unsealed segments in which this node has not caught up since its start, or null if that is unknown.</summary>
    public Func<IReadOnlyList<SegmentId>?> FindBehind { get; set; } = static () => [];

    /// <inheritdoc cref="ReplicaRepairReport.Lagging"/>
    public Func<IEnumerable<LaggingReplica>> FindLagging { get; set; } = static () => [];

    public ReplicaRepairReport ReportWithLagging() => Report() with { Lagging = [.. FindLagging().Take(ReplicaRepairReport.SegmentsMax)] };

    /// <summary>Reports this node's missing replicas and repair progress.</summary>
    public ReplicaRepairReport Report()
    {
        // Read these first: a segment that is sealed meanwhile moves from this list to the gaps.
        IReadOnlyList<SegmentId>? behind = FindBehind();
        bool isSettled = behind is not null && replicas.IsSettled;
        IReadOnlyList<ReplicaGap> gaps = replicas.Gaps;
        IReadOnlyList<SegmentId> damaged = replicas.Damaged;
        (int moves, int underWay, long done, long bytes) = progress.Read();
        ImmutableArray<SegmentId> segments =
            [.. gaps.Where(gap => gap.From < gap.SealedEnd).Select(gap => gap.Segment).Concat(damaged).Concat(behind ?? []).Distinct()];
        int waiting = Math.Max(0, segments.Length + moves - underWay);
        ImmutableArray<SegmentId> named = [.. segments.Take(ReplicaRepairReport.SegmentsMax)];
        return new ReplicaRepairReport(isSettled, Lacking: segments.Length, waiting, underWay, done, bytes, damaged.Count, named);
    }

    private ReplicaReadHeader Extent(in WaitRequest request) => replicas.Find(request.Segment) is { } extent
        ? new ReplicaReadHeader(ReplicaReadStatus.AtEnd, extent.Committed, extent.End)
        : new ReplicaReadHeader(ReplicaReadStatus.NoCopy, Offset.Zero, Offset.Zero);
}
