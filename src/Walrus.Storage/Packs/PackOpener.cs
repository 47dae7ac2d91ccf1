using Walrus.Storage.Files;
using Walrus.Storage.Files.Caching;
using Walrus.Storage.Format;

namespace Walrus.Storage.Packs;

/// <summary>
/// Opens a store's published packs, which the caller passes from the oldest data to the newest. Rebuilds a corrupt or missing header,
/// footer or index file in memory. Recovery and inspection share this class, so they agree on what is lost.
/// </summary>
/// <param name="identity">The store's identity.</param>
/// <param name="startOf">Returns a partition's log start offset, or null if the partition is deleted.</param>
/// <param name="cache">Serves the reads of batches, if set.</param>
internal sealed class PackOpener(StoreIdentity identity, Func<PartitionId, Offset?> startOf, BlockCache? cache = null)
{
    private Dictionary<PartitionId, Offset>? _ends = [];

    /// <summary>Returns where a partition ends in the packs so far: 0 if they have none of it, and null if that is unknown.</summary>
    public Offset? EndOf(PartitionId partition) => _ends?.GetValueOrDefault(partition);

    /// <summary>Records that a pack may be missing from the sequence, so that an offset gap may be lost entries.</summary>
    public void ForgetEnds() => _ends = null;

    /// <summary>Takes ownership of the files on success. <paramref name="retained"/> is null for a pack with its own batches.</summary>
    /// <exception cref="StoreCorruptException">A batch is corrupt too, or a file is of another store or generation.</exception>
    public PackReader Open(in PackPublishedBody pack, IReadOnlyFile file, RetainedFile? retained)
    {
        PackReader reader;
        try
        {
            reader = PackReader.Open(file, identity, pack.Pack, pack.FileBytes, pack.FooterCrc, retained?.File, cache);
        }
        catch (StoreCorruptException corruption)
        {
            PackHeader header = new(identity, pack.Pack, pack.Generation) { RetainedFile = retained?.Number };
            if (IsAnother(file, retained?.File, header)
                || new FooterRebuild(header, startOf, EndOf).Run(retained?.File ?? file) is not { } runs)
            {
                throw;
            }

            reader = PackReader.Rebuilt(file, retained?.File, header, runs, corruption, cache);
        }

        foreach (PackRun run in reader.Runs)
        {
            _ends?[run.Partition] = run.Next;
        }

        return reader;
    }

    /// <summary>True if an intact header shows that a file is not the expected one.</summary>
    private static bool IsAnother(IReadOnlyFile file, IReadOnlyFile? retained, in PackHeader expected)
    {
        if (PackHeader.Read(file) is { } pack && pack != expected)
        {
            return true;
        }

        Span<byte> block = stackalloc byte[JournalFileHeader.Bytes];
        return retained is not null
            && JournalFileHeader.TryRead(block[..retained.Read(0, block)], out JournalFileHeader journal) == HeaderCheck.Good
            && !RetainedFileReader.Matches(journal, retained.Length, expected);
    }
}

/// <summary>A retained journal file, and the number in its name.</summary>
internal sealed record RetainedFile(IReadOnlyFile File, int Number);
