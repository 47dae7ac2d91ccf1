using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Packs;

namespace Walrus.Storage.Packing.Merging;

/// <summary>
/// Gives the blocks of dead runs back to the volume while their pack is kept for what is alive in it. A dead run is never read again, so its zeros meet no
/// checksum. Remembers what it did; after a restart it does it again, which changes nothing.
/// </summary>
internal sealed class HolePuncher(IFileSystem files, MergeBounds bounds)
{
    private readonly HashSet<(PackId Pack, PartitionId Partition)> _done = [];
    private bool _isUnsupported;

    /// <summary>Punches the runs of <paramref name="pack"/> that are wholly dead; returns the bytes given back.</summary>
    /// <exception cref="StorageException">The file can not be opened for it, or refuses; what is left is tried again with the next call.</exception>
    public long Punch(PackReader pack, Func<PartitionId, Offset?> startOf)
    {
        PackRun[] due = _isUnsupported ? [] : [.. pack.Runs.Where(IsDue)];
        if (due.Length == 0)
        {
            return 0;
        }

        using IFile file = files.Open(pack.BatchesPath, FileOpening.Existing);
        long punched = 0;
        foreach (PackRun run in due)
        {
            // What is scattered over a kept journal file goes when the rest of that is written again.
            foreach ((long position, long bytes) in pack.RangesOf(run).Where(range => range.Bytes >= bounds.HoleBytesMin))
            {
                if (!file.PunchHole(position, bytes))
                {
                    _isUnsupported = true;
                    return punched;
                }

                punched += bytes;
            }

            _ = _done.Add((pack.Id, run.Partition));
        }

        return punched;

        bool IsDue(PackRun run) =>
            (startOf(run.Partition) is not { } start || run.Next <= start) && run.Bytes >= bounds.HoleBytesMin && !_done.Contains((pack.Id, run.Partition));
    }

    /// <summary>The pack is gone: forgets it.</summary>
    public void Forget(PackId pack) => _ = _done.RemoveWhere(done => done.Pack == pack);
}
