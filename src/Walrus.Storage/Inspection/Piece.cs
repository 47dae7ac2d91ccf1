using Walrus.Storage.Format;
using Walrus.Storage.Topics;

namespace Walrus.Storage.Inspection;

/// <summary>
/// The kind of file in which some of a partition's batches were found. If files of the same age overlap, the kind listed first is
/// preferred.
/// </summary>
internal enum PieceRank
{
    /// <summary>A pack (an immutable data file) that the journal references.</summary>
    Published,

    /// <summary>A journal file.</summary>
    Journal,

    /// <summary>A data file that no readable journal record references, so it may be incomplete or obsolete.</summary>
    Unpublished,
}

/// <summary>
/// A fragment of a partition: consecutive batches in one file. <paramref name="Slots"/> locates batches in a journal file and is null for
/// packs.
/// </summary>
internal sealed record Piece(string Path, PieceRank Rank, Generation Generation, Offset First, long Position, List<BatchSlot>? Slots)
{
    /// <summary>The offset after the last entry.</summary>
    public Offset Next { get; set; } = First;

    /// <summary>The byte position at which the last batch ends.</summary>
    public long End { get; set; } = Position;

    /// <summary>
    /// The byte ranges of these batches, if they are in a journal file that is kept as long-term storage. Otherwise null.
    /// </summary>
    public List<(long From, long To)>? Ranges { get; init; }

    /// <summary>The total size of the batches, including their record headers.</summary>
    public long Bytes { get; set; }

    /// <summary>The number of offsets from <see cref="First"/> to <see cref="Next"/> that are gaps without an entry.</summary>
    public long Holes { get; set; }

    /// <summary>Adds a batch that starts at or after <see cref="Next"/>.</summary>
    public void Add(in BatchHeader batch, long position, in FrameHeader frame)
    {
        Slots?.Add(new BatchSlot(batch.BaseOffset, batch.Span, (int)position, frame.Length, batch.MaxTimestamp));
        Holes += batch.BaseOffset - Next + batch.Span - batch.Count;
        Next = batch.NextOffset;
        if (Ranges is { Count: > 0 } ranges && ranges[^1].To == position)
        {
            ranges[^1] = (ranges[^1].From, position + frame.PaddedBytes);
        }
        else
        {
            Ranges?.Add((position, position + frame.PaddedBytes));
        }

        End = position + frame.PaddedBytes;
        Bytes += frame.Length;
    }
}

/// <summary>The offset range to read from one fragment of a partition (consecutive batches in one file).</summary>
internal readonly record struct Take(Piece Piece, Offset From, Offset To)
{
    /// <summary>The entry count. Approximate if the fragment has offset gaps.</summary>
    public long Entries => Math.Max(To - From - Piece.Holes, 0);
}
