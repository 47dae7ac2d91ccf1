using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>Fills a copy of a sealed segment here from another node's, in pieces, no faster than the node's rate for repairs.</summary>
internal sealed class SegmentFill(IClusterView view, ISegmentReplicas replicas, ISegmentPeers peers, RepairPace pace, ReadLog log, TimeProvider time)
{
    /// <summary>Where bytes are counted.</summary>
    public RepairProgress Progress { get; init; } = new();

    /// <summary>
    /// Fills from <paramref name="from"/>, which is the copy's end, up to <paramref name="sealedEnd"/>, or for as long as <paramref name="turn"/>.
    /// </summary>
    /// <exception cref="StorageException">What came could not be stored.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled; what was taken stays.</exception>
    public ValueTask<CopyAnswer> RunAsync(
        SegmentId segment, NodeId source, Offset from, Offset sealedEnd, TimeSpan turn, CancellationToken cancellationToken) =>
        RunAsync(segment, source, (from, sealedEnd), replicas.FillAsync, turn, cancellationToken);

    /// <summary>As above, into what takes it; <paramref name="missing"/> ends at the sealed end.</summary>
    /// <exception cref="StorageException">What came could not be stored.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled; what was taken stays.</exception>
    public async ValueTask<CopyAnswer> RunAsync(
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
        while (end < sealedEnd)
        {
            if (time.GetElapsedTime(start) >= turn)
            {
                return new CopyAnswer(CopyProgress.UnderWay, end);
            }

            using SegmentPiece? piece = await peers.ReadAsync(
                source, new ReadRequest(segment, end, sealedEnd, Limits.SegmentPieceBytesMax) { AreStored = view.State.Level > FormatLevel.First }, cancellationToken);
            if (piece is not { Header.Fate: CopyFate.Batches } || !IsSound(source, segment, end, piece))
            {
                return new CopyAnswer(CopyProgress.SourceFailed, end);
            }

            if (!hasAsked)
            {
                hasAsked = true;
                ages = await OriginalAges.AskAsync(view, peers, segment, cancellationToken);
            }

            await pace.WaitAsync(piece.Batches.Length, cancellationToken);
            Offset next = await store(segment, end, new CopiedBatches(piece.Batches, From(ages, end)), cancellationToken);
            Progress.Copied(piece.Batches.Length);
            if (next <= end)
            {
                return new CopyAnswer(CopyProgress.NotNow, end);
            }

            end = next;
        }

        return new CopyAnswer(CopyProgress.Whole, end);
    }

    /// <summary>What of it speaks of entries from <paramref name="end"/> on.</summary>
    private static IReadOnlyList<StoredAge>? From(IReadOnlyList<StoredAge>? ages, Offset end) =>
        ages is null ? null : [.. ages.Where((age, i) => i + 1 >= ages.Count || ages[i + 1].From > end)];

    private bool IsSound(NodeId source, SegmentId segment, Offset from, SegmentPiece piece)
    {
        bool isWhole = RecordBatches.TryMeasure(piece.Batches.Span, out (Offset First, Offset Next) range, out string fault);
        if (isWhole && range.First >= from)
        {
            return true;
        }

        log.Nonsense(source, segment, isWhole ? "they begin before the requested offset" : fault);
        return false;
    }
}
