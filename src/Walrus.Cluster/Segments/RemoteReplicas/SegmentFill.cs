using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>Fetches a sealed segment's missing records from another node, in chunks and at the repair rate limit.</summary>
internal sealed class SegmentFill(
    IClusterView view, ISegmentReplicas replicas, ISegmentPeers peers, RepairThrottle pace, ReadLog log, TimeProvider time)
{
    public RepairProgress Progress { get; init; } = new();

    public IoBudget? IoBudget { get; set; }

    /// <summary>The rate limit for the output of a running compaction pass. Null selects the repair rate limit.</summary>
    public RepairThrottle? CompactionThrottle { get; set; }

    /// <summary>The maximum size of a chunk of several batches. A chunk is stored with one append.</summary>
    public int ChunkBytesMax { get; set; } = PortableSegment.PieceBytesMax;

    /// <summary>
    /// Extends the local replica from <paramref name="from"/> to <paramref name="sealedEnd"/>, stopping after the duration
    /// <paramref name="turn"/>. Records already copied are kept if the call is cancelled.
    /// </summary>
    /// <exception cref="StorageException">The records could not be stored.</exception>
    public ValueTask<CopyResponse> RunAsync(
        SegmentId segment, NodeId source, Offset from, Offset sealedEnd, TimeSpan turn, CancellationToken cancellationToken) =>
        RunAsync(segment, source, (from, sealedEnd), replicas.FillAsync, turn, cancellationToken);

    /// <summary>Fetches the range <paramref name="missing"/> and passes each chunk to <paramref name="store"/>.</summary>
    public async ValueTask<CopyResponse> RunAsync(
        SegmentId segment,
        NodeId source,
        (Offset From, Offset SealedEnd) missing,
        Func<SegmentId, Offset, CopiedBatches, CancellationToken, ValueTask<Offset>> store,
        TimeSpan turn,
        CancellationToken cancellationToken)
    {
        (Offset from, Offset sealedEnd) = missing;
        long start = time.GetTimestamp();
        Offset end = from;
        IReadOnlyList<StoredAge>? ages = null;
        bool hasAsked = false;
        RepairThrottle throttle = CompactionThrottle is { } own && replicas.IsPendingOutput(segment) ? own : pace;
        Task diskIdle = Task.CompletedTask;
        while (end < sealedEnd)
        {
            if (time.GetElapsedTime(start) >= turn)
            {
                return new CopyResponse(CopyProgress.UnderWay, end);
            }

            using SegmentChunk? piece = await peers.ReadAsync(
                source,
                new ReadRequest(segment, end, sealedEnd, ChunkBytesMax) { AreStored = true },
                cancellationToken);
            if (piece is not { Header.Status: ReplicaReadStatus.Batches } || !IsSound(source, segment, end, piece))
            {
                return new CopyResponse(CopyProgress.SourceFailed, end);
            }

            if (!hasAsked)
            {
                hasAsked = true;
                ages = await OriginalAges.AskAsync(view, peers, segment, cancellationToken);
            }

            await Task.WhenAll(throttle.WaitAsync(piece.Batches.Length, cancellationToken), diskIdle);
            CopiedBatches batches = new(piece.Batches, ages is null ? null : [.. OriginalAges.From(ages, end)]);
            long writeStart = time.GetTimestamp();
            Offset next = await store(segment, end, batches, cancellationToken);

            // The next chunk is fetched during this delay.
            diskIdle = Task.Delay(IoBudget?.Charge(time.GetElapsedTime(writeStart)) ?? TimeSpan.Zero, time, cancellationToken);
            Progress.Copied(piece.Batches.Length);
            if (next <= end)
            {
                return new CopyResponse(CopyProgress.NotNow, end);
            }

            end = next;
        }

        return new CopyResponse(CopyProgress.Whole, end);
    }

    private bool IsSound(NodeId source, SegmentId segment, Offset from, SegmentChunk piece)
    {
        bool isWhole = RecordBatches.TryMeasure(piece.Batches.Span, out (Offset First, Offset Next) range, out string fault);
        if (isWhole && range.First >= from)
        {
            return true;
        }

        log.Nonsense(source, segment, isWhole ? "the batches from the source replica begin before the requested offset" : fault);
        return false;
    }
}
