using System.Collections.Immutable;
using Walrus.Storage.Format;
using Walrus.Storage.Journal;
using Walrus.Storage.Packs;

namespace Walrus.Storage.Topics;

/// <summary>
/// An immutable snapshot of where a partition is stored: contiguous offset ranges (runs) in packs, followed by runs in journal files.
/// </summary>
internal sealed record PartitionLayout(ImmutableArray<PackedRun> Packed, ImmutableArray<JournalRun> Journaled)
{
    public static PartitionLayout Empty { get; } = new([], []);

    /// <summary>The partition's size on disk. A file's batches may count in full even if some were trimmed or truncated.</summary>
    public long Bytes => Sum(static packed => packed.Run.Bytes, static run => run.Bytes);

    /// <summary>
    /// The number of offsets without an entry. A file's offset gaps count in full even if some were trimmed or truncated.
    /// </summary>
    public long Holes => Sum(static packed => packed.Run.Holes, static run => run.Holes);

    /// <summary>The partition's log truncations up to this snapshot. Readers compare it to detect a concurrent truncation.</summary>
    public TruncationHistory Cuts { get; init; } = TruncationHistory.None;

    public PartitionLayout WithRun(JournalRun run) => this with { Journaled = Journaled.Add(run) };

    /// <summary>
    /// Replaces the partition's offset range in a journal file with the same range in the pack file that archives it. Preserves any
    /// truncation that happened during archiving.
    /// </summary>
    public PartitionLayout WithPacked(Generation generation, PackedRun run)
    {
        int at = Journaled.TakeWhile(journaled => journaled.File.Generation != generation).Count();
        return at == Journaled.Length
            ? this
            : this with { Packed = Packed.Add(run.CutTo(Journaled[at].Next)), Journaled = Journaled.RemoveAt(at) };
    }

    /// <summary>
    /// Replaces the partition's offset ranges in adjacent pack files with its range in the file that they were merged into.
    /// </summary>
    public PartitionLayout WithMerged(IReadOnlySet<PackReader> replaced, PackedRun? merged)
    {
        int at = Packed.TakeWhile(run => !replaced.Contains(run.Pack)).Count();

        // All of the partition's data in the input files was trimmed or truncated during the merge.
        if (at == Packed.Length)
        {
            return this;
        }

        Offset end = Packed.Last(run => replaced.Contains(run.Pack)).Next;
        ImmutableArray<PackedRun> rest = Packed.RemoveAll(run => replaced.Contains(run.Pack));
        return this with { Packed = merged is null ? rest : rest.Insert(at, merged.CutTo(end)) };
    }

    /// <summary>Returns the layout without the files whose offsets all lie below <paramref name="start"/>.</summary>
    public PartitionLayout From(Offset start)
    {
        bool isAnyBelow = (Packed.Length > 0 && Packed[0].Next <= start) || (Journaled.Length > 0 && Journaled[0].Next <= start);
        return !isAnyBelow
            ? this
            : this with { Packed = Packed.RemoveAll(run => run.Next <= start), Journaled = Journaled.RemoveAll(run => run.Next <= start) };
    }

    /// <summary>Truncates the layout to <paramref name="end"/>.</summary>
    public PartitionLayout CutTo(Offset end) => new(
        [.. Packed.Where(run => run.First < end).Select(run => run.CutTo(end))],
        [.. Journaled.Select(run => run.CutTo(end)).OfType<JournalRun>()])
    {
        Cuts = Cuts.With(end),
    };

    /// <summary>
    /// Returns the offsets of this partition in a pack file that are neither trimmed nor truncated, or null if there are none.
    /// </summary>
    public OffsetRange? AliveIn(PackReader pack, in PackRun run, Offset start)
    {
        // Trimming removes only the oldest entries and truncation only the newest, so any remaining entries in the file start at this
        // offset.
        Offset first = Offset.Max(run.First, start);
        return FindPacked(first) is { } found && ReferenceEquals(found.Pack, pack) ? new OffsetRange(first, found.Next) : null;
    }

    /// <summary>
    /// Returns the partition's section of the pack (immutable data file) that covers offset <paramref name="from"/>, or null.
    /// </summary>
    public PackedRun? FindPacked(Offset from)
    {
        int found = Sorted.Find(Packed.AsSpan(), from, static (in run, at) => run.Next <= at);
        return found < Packed.Length && Packed[found].First <= from ? Packed[found] : null;
    }

    /// <summary>Returns the index of the partition's batches in the given journal file, or null if the file has none.</summary>
    public JournalRun? FindRun(JournalFile file) => Journaled.FirstOrDefault(run => ReferenceEquals(run.File, file));

    /// <summary>LINQ would box both arrays, in scans of every partition.</summary>
    private long Sum(Func<PackedRun, long> ofPacked, Func<JournalRun, long> ofJournaled)
    {
        long sum = 0;
        foreach (PackedRun packed in Packed)
        {
            sum += ofPacked(packed);
        }

        foreach (JournalRun run in Journaled)
        {
            sum += ofJournaled(run);
        }

        return sum;
    }
}

/// <summary>A partition's offset range in a pack, limited by any later truncation.</summary>
internal sealed class PackedRun(PackReader pack, int row, Offset? cutTo = null)
{
    private PackReadPosition? _lastPlace;

    public PackReader Pack { get; } = pack;

    public Offset First => Run.First;

    /// <summary>The end offset (exclusive). May be inside a batch after truncation.</summary>
    public Offset Next { get; } = cutTo is { } end ? Offset.Min(end, pack.RunAt(row).Next) : pack.RunAt(row).Next;

    /// <summary>
    /// Where the last read of this range ended. Stored here instead of in each reader, so that readers do not keep a replaced pack file's
    /// objects in memory.
    /// </summary>
    public PackReadPosition? LastPlace
    {
        get => Volatile.Read(ref _lastPlace);
        set => Volatile.Write(ref _lastPlace, value);
    }

    public PackedRun CutTo(Offset end) => Next <= end ? this : new PackedRun(Pack, row, end);

    /// <summary>
    /// The location and offset range of the partition's batches, as stored in the data file's footer. May include entries that a later log
    /// truncation removed.
    /// </summary>
    public ref readonly PackRun Run => ref Pack.RunAt(row);
}

/// <summary>The next offset and file position of a sequential reader. Avoids an index lookup.</summary>
internal sealed record PackReadPosition(Offset Next, long Position);
