using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Journal;
using Walrus.Storage.Packs;
using Walrus.Storage.Scanning;

namespace Walrus.Storage.Recovery;

/// <summary>Identifies the journal files that are kept as long-term storage and indexed by a pack. They must never be recycled.</summary>
internal sealed class RetainedFiles
{
    private readonly Dictionary<int, Generation?> _generations = [];
    private readonly Dictionary<Generation, int> _numbers = [];

    /// <summary>Takes each journal file's path and generation. The generation is null if the file's header is not valid.</summary>
    public RetainedFiles(IEnumerable<(string Path, Generation? Generation)> journal)
    {
        foreach ((string path, Generation? generation) in journal)
        {
            _ = JournalFileName.TryParse(Path.GetFileName(path), out int number);
            _generations[number] = generation;
            if (generation is { } known)
            {
                _ = _numbers.TryAdd(known, number);
            }
        }
    }

    /// <summary>
    /// Returns the number of the journal file with a published pack's batches. Returns null if the pack holds its own, or if that file is
    /// missing. One of the two headers may be corrupt.
    /// </summary>
    public int? Find(IReadOnlyFile pack, PackHeader? header, in PackPublishedBody published, ChecksumSeed salt)
    {
        if (header is { } valid)
        {
            return valid.RetainedFile is { } named && _generations.ContainsKey(named) ? named : null;
        }

        // A journal file that was copied into a pack keeps its generation until it is recycled.
        return _numbers.TryGetValue(published.Generation, out int number) && !HasBatches(pack, published.Generation, salt) ? number : null;
    }

    /// <summary>Returns the number of the journal file with an unpublished pack's batches, unless that file was reused.</summary>
    public int? Find(PackHeader? header) =>
        header is { RetainedFile: { } number, Source: var source } && _generations.GetValueOrDefault(number) == source ? number : null;

    private static bool HasBatches(IReadOnlyFile pack, Generation generation, ChecksumSeed salt)
    {
        using TolerantWindow window = new(pack, long.MaxValue, CancellationToken.None);
        return new RecordReader(window, generation, FileChecksumSeed.OfPack(salt)).FindFrame(PackHeader.Bytes, out _) < window.End;
    }
}
