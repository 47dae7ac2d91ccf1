using Walrus.Storage.Format;
using Walrus.Storage.Packs;

namespace Walrus.Storage.Packing.Merging;

/// <summary>
/// Statistics of a pack (an immutable data file), for planning merges. <paramref name="DeadBytes"/> is the size of its data that was
/// removed by retention, truncation or topic deletion.
/// </summary>
internal readonly record struct PackStats(PackId Id, long Bytes, long DeadBytes)
{
    /// <summary>True if the pack had a read error. It is excluded from merges.</summary>
    public bool IsSetAside { get; init; }

    /// <summary>True if the pack's index had to be rebuilt. Rewriting the pack stores it again.</summary>
    public bool HasCorruptIndex { get; init; }

    /// <summary>The part of the deleted data whose disk space holes have freed.</summary>
    public long FreedBytes { get; init; }

    /// <summary>The disk space that the pack takes.</summary>
    public long AllocatedBytes => Bytes - FreedBytes;

    /// <summary>The deleted data that still takes disk space.</summary>
    public long WastedBytes => Math.Max(DeadBytes - FreedBytes, 0);

    /// <summary>
    /// The total size of the partitions in this file whose data is already so large and contiguous that merging files would not help.
    /// </summary>
    public long LongRunBytes { get; init; }

    /// <summary>The bytes of this data file that are not deleted, and that merging it with other files would have to copy.</summary>
    public long LiveBytes => Bytes - DeadBytes;

    /// <summary>
    /// Estimates a pack file's deleted bytes without I/O. If a partition's data is partly deleted, its size is prorated by offset.
    /// </summary>
    public static PackStats Of(PackReader pack, Func<PackReader, PackRun, OffsetRange?> aliveIn) =>
        Count(pack, aliveIn, static (_, run, alive) =>
            Math.Min((long)(run.Bytes * (1 - ((double)alive.Count / (run.Next - run.First)))), run.Bytes - 1));

    /// <summary>
    /// Computes a pack file's statistics from its indexes, which requires I/O. The count of deleted bytes is a lower bound, because an
    /// overestimate would cause the file to be rewritten endlessly.
    /// </summary>
    /// <exception cref="StorageException">An index cannot be read or is corrupt.</exception>
    public static PackStats ExactlyOf(PackReader pack, Func<PackReader, PackRun, OffsetRange?> aliveIn) =>
        Count(pack, aliveIn, static (from, run, alive) =>
            (alive.From > run.First ? from.BytesBefore(run, alive.From) : 0) + (alive.To < run.Next ? from.BytesBehind(run, alive.To) : 0));

    private static PackStats Count(
        PackReader pack, Func<PackReader, PackRun, OffsetRange?> aliveIn, Func<PackReader, PackRun, OffsetRange, long> deadBeside)
    {
        long dead = UnlistedBytes(pack);
        long inLongRuns = 0;
        bool isAnyAlive = false;
        for (int row = 0; row < pack.Runs.Count; row++)
        {
            ref readonly PackRun run = ref pack.RunAt(row);
            OffsetRange? alive = aliveIn(pack, run);
            dead += alive is { } range
                ? range.From > run.First || range.To < run.Next ? deadBeside(pack, run, range) : 0
                : run.Bytes;
            isAnyAlive |= alive is not null;
            bool isLong = run.Bytes >= MergeThresholds.LongRunBytesMin && !IsScattered(pack, run);
            inLongRuns += alive is not null && isLong ? run.Bytes : 0;
        }

        return new PackStats(pack.Id, pack.FileBytes, isAnyAlive ? dead : pack.FileBytes)
        {
            LongRunBytes = inLongRuns,
            HasCorruptIndex = pack.Indexes.Corruption is not null,
        };
    }

    /// <summary>
    /// A retained journal file still has the batches that were deleted before its index was written. A small remainder is only the
    /// journal's own records.
    /// </summary>
    private static long UnlistedBytes(PackReader pack)
    {
        const int MetadataShare = 32;
        if (pack is not { IsIndexOnly: true, Runs: { Count: > 0 } runs })
        {
            return 0;
        }

        long bytes = runs.Max(static run => run.End) - runs.Min(static run => run.Position) - runs.Sum(static run => run.Bytes);
        return bytes > pack.FileBytes / MetadataShare ? bytes : 0;
    }

    /// <summary>
    /// True if a partition's batches are scattered in small pieces across a journal file that is kept as long-term storage.
    /// </summary>
    private static bool IsScattered(PackReader pack, in PackRun run) =>
        pack.IsIndexOnly && run.Bytes / run.IndexItems < ArchivePolicy.KeptLateStretchBytesMin;
}
