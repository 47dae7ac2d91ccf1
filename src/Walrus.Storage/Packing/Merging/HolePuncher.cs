using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Packs;

namespace Walrus.Storage.Packing.Merging;

/// <summary>
/// Frees the disk blocks of a partition's deleted batches in packs (immutable data files) that still hold other live data. Idempotent, so
/// progress is not persisted.
/// </summary>
internal sealed class HolePuncher(IFileSystem files, SpaceReclaimer reclaimer, MergeThresholds bounds)
{
    /// <summary>A hole frees only the file system blocks that it covers completely.</summary>
    private const int BlockBytes = 4096;

    private readonly Dictionary<PackId, PackHoles> _packs = [];
    private bool _isUnsupported;

    /// <summary>The disk space that holes have freed in a pack.</summary>
    public long FreedIn(PackId pack) => _packs.GetValueOrDefault(pack)?.FreedBytes ?? 0;

    /// <summary>
    /// Punches holes for the batches below each partition's log start offset, and returns the bytes freed. After an error, the next call
    /// retries the rest.
    /// </summary>
    public long Punch(PackReader pack, Func<PartitionId, Offset?> startOf)
    {
        PackHoles holes = _packs.GetValueOrDefault(pack.Id) ?? new PackHoles();
        (PackRun Run, Offset Start)[] due =
        [
            .. from run in pack.Runs
               where run.Bytes >= bounds.PunchedBytesMin
               let start = Offset.Min(startOf(run.Partition) ?? run.Next, run.Next)
               where start > run.First && start > holes.Runs.GetValueOrDefault(run.Partition).Start
               select (run, start),
        ];
        if (_isUnsupported || due.Length == 0)
        {
            return 0;
        }

        _packs[pack.Id] = holes;
        long before = holes.FreedBytes;
        using IFile file = files.Open(pack.BatchesPath, FileOpening.Existing);
        for (int index = 0; index < due.Length && !_isUnsupported; index++)
        {
            Punch(pack, file, due[index].Run, due[index].Start, holes);
        }

        return holes.FreedBytes - before;
    }

    public void Forget(PackId pack) => _ = _packs.Remove(pack);

    private void Punch(PackReader pack, IFile file, PackRun run, Offset start, PackHoles holes)
    {
        // Readers of the remaining batches begin at this position or later.
        long limit = pack.Seek(run, start);
        (Offset punchedStart, long punchedEnd) = holes.Runs.GetValueOrDefault(run.Partition);
        foreach ((long position, long bytes) in pack.RangesOf(run))
        {
            // Skip small byte ranges. Their space is reclaimed when the file is rewritten.
            long end = Math.Min(position + bytes, limit);
            if (end <= punchedEnd || end - position < bounds.PunchedBytesMin)
            {
                continue;
            }

            long from = Math.Max(position, punchedEnd / BlockBytes * BlockBytes);
            if (!reclaimer.PunchHole(file, from, end - from))
            {
                _isUnsupported = true;
                return;
            }

            long blocks = (end / BlockBytes) - ((from + BlockBytes - 1) / BlockBytes);
            holes.FreedBytes += Math.Max(blocks, 0) * BlockBytes;
            punchedEnd = end;
            holes.Runs[run.Partition] = (punchedStart, punchedEnd);
        }

        holes.Runs[run.Partition] = (start, punchedEnd);
    }

    private sealed class PackHoles
    {
        /// <summary>For each partition, the log start offset that was handled, and the file position at which its last hole ends.</summary>
        public Dictionary<PartitionId, (Offset Start, long End)> Runs { get; } = [];

        public long FreedBytes { get; set; }
    }
}
