using Walrus.Storage.Format;

namespace Walrus.Storage.Inspection;

/// <summary>
/// Collects one partition's fragments (consecutive batches in one file) from all files, and resolves overlapping offsets. Not thread-safe.
/// </summary>
internal sealed class PartitionPieces(PartitionId id)
{
    private readonly List<Piece> _pieces = [];

    public PartitionId Id { get; } = id;

    /// <summary>
    /// Adds a batch, ignoring its entries at or after offset <paramref name="limit"/>. Returns false if the batch is out of order within
    /// its file. If <paramref name="from"/> is set, the offsets from there up to the batch are an intentional gap, not lost entries.
    /// </summary>
    public bool Add(
        string path,
        PieceRank rank,
        in BatchHeader batch,
        long position,
        in FrameHeader frame,
        Offset limit,
        Offset? from = null,
        bool isRetained = false)
    {
        Offset first = from is { } known ? Offset.Min(known, batch.BaseOffset) : batch.BaseOffset;
        Piece? last = _pieces.Count > 0 && _pieces[^1].Path == path && _pieces[^1].Rank == rank ? _pieces[^1] : null;
        if (batch.BaseOffset >= limit)
        {
            return true;
        }

        if (last is not null && batch.BaseOffset < last.Next)
        {
            return false;
        }

        if (last is null || first > last.Next)
        {
            _pieces.Add(
                last = new Piece(
                    path, rank, frame.Generation, first, position, rank == PieceRank.Journal ? [] : null)
                {
                    Ranges = isRetained ? [] : null,
                });
        }

        last.Add(batch, position, frame);
        last.Next = Offset.Min(last.Next, limit);
        return true;
    }

    public void Add(Piece piece) => _pieces.Add(piece);

    /// <summary>
    /// Applies a log truncation to the partition's data found in journal files. Data from pack files has not been collected yet.
    /// </summary>
    public void CutTo(Offset end)
    {
        for (int i = _pieces.Count - 1; i >= 0; i--)
        {
            Piece piece = _pieces[i];
            if (piece.Slots is not { } slots || piece.Next <= end)
            {
                continue;
            }

            _ = slots.RemoveAll(slot => slot.Base >= end);
            if (slots.Count == 0)
            {
                _pieces.RemoveAt(i);
                continue;
            }

            if (slots[^1].Next > end)
            {
                slots[^1] = slots[^1] with { Span = (int)(end - slots[^1].Base), IsCut = true };
            }

            piece.Next = slots[^1].Next;
            piece.Bytes = slots.Sum(slot => (long)slot.RecordBytes);
        }
    }

    /// <summary>
    /// Ends the data of pack files older than <paramref name="source"/> at that file's first offset. An overlap means that the log was
    /// truncated, so the older entries must not replace corrupt ones. Pack files must be added from oldest to newest.
    /// </summary>
    public void CutOlderPacks(Generation source, Offset first)
    {
        while (_pieces is [.., { Rank: PieceRank.Published } last] && last.Generation < source && last.Next > first)
        {
            last.Next = first;
            if (last.First >= first)
            {
                _pieces.RemoveAt(_pieces.Count - 1);
            }
        }
    }

    /// <summary>
    /// Chooses the file from which to read each of the partition's offsets, starting at <paramref name="start"/>, because several files may
    /// hold the same offset. Gaps between the returned ranges are lost entries.
    /// </summary>
    public IReadOnlyList<Take> Choose(Offset start)
    {
        List<Take> takes = [];
        Piece[] byFirst = [.. _pieces.Where(piece => piece.Next > start).OrderBy(piece => piece.First.Value)];
        List<Piece> open = [];
        Offset at = start;
        int upcoming = 0;
        while (true)
        {
            while (upcoming < byFirst.Length && byFirst[upcoming].First <= at)
            {
                open.Add(byFirst[upcoming++]);
            }

            Offset reached = at;
            _ = open.RemoveAll(piece => piece.Next <= reached);
            if (open.Count == 0)
            {
                if (upcoming == byFirst.Length)
                {
                    return takes;
                }

                at = byFirst[upcoming].First;
                continue;
            }

            Piece best = open.Aggregate(static (better, piece) => IsBetter(piece, better) ? piece : better);

            // End this range where a preferred file's data for the same partition starts.
            Offset to = byFirst.Skip(upcoming).TakeWhile(
                later => later.First < best.Next).FirstOrDefault(later => IsBetter(later, best))?.First ?? best.Next;
            takes.Add(new Take(best, at, to));
            at = to;
        }
    }

    /// <summary>
    /// True if overlapping offsets should be read from <paramref name="left"/> rather than <paramref name="right"/>. Data that came from a
    /// newer journal file wins. On a tie, a pack file wins over a journal file. Pack files that the journal does not reference always rank
    /// last.
    /// </summary>
    private static bool IsBetter(Piece left, Piece right) =>
        (left.Rank == PieceRank.Unpublished) != (right.Rank == PieceRank.Unpublished) ? right.Rank == PieceRank.Unpublished
        : left.Generation != right.Generation ? left.Generation > right.Generation
        : left.Rank < right.Rank;
}
