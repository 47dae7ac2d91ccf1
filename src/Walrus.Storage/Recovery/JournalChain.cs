using Walrus.Storage.Files.Backends;
using Walrus.Storage.Format;

namespace Walrus.Storage.Recovery;

/// <summary>A journal file and its parsed header.</summary>
internal readonly record struct ScannedFile(IJournalFile File, HeaderCheck Check, JournalFileHeader Header)
{
    /// <summary>Null if the header is not valid.</summary>
    public Generation? Generation => Check == HeaderCheck.Good ? Header.Generation : null;
}

/// <summary>A journal file to replay. <paramref name="EndMax"/> is the byte position at which its valid data ends at the latest.</summary>
internal readonly record struct ChainLink(ScannedFile Scanned, int EndMax);

/// <summary>
/// Orders the journal files by following each file header's link to the preceding file. Files that the links do not reach are free or
/// abandoned.
/// </summary>
internal static class JournalChain
{
    /// <summary>
    /// Returns the journal files, oldest first. Empty for a new store. Throws if a file is truncated or belongs to another store.
    /// </summary>
    public static IReadOnlyList<ChainLink> Link(string directory, IReadOnlyList<ScannedFile> files)
    {
        var good = new Dictionary<Generation, ScannedFile>();
        foreach (ScannedFile file in files)
        {
            if (file.Check == HeaderCheck.BadVersion)
            {
                throw new NotAStoreException(directory, $"'{file.File.Path}' has an unsupported format version");
            }

            if (file.Check == HeaderCheck.Good)
            {
                Accept(directory, good, file);
            }
        }

        return good.Count == 0 ? [] : Follow(good);
    }

    private static void Accept(string directory, Dictionary<Generation, ScannedFile> good, in ScannedFile file)
    {
        if (good.Count > 0 && good.First().Value.Header.Store != file.Header.Store)
        {
            throw new NotAStoreException(directory, $"'{file.File.Path}' belongs to another store");
        }

        if (file.File.Length < file.Header.FileBytes)
        {
            throw new StoreCorruptException(
                file.File.Path, file.File.Length, $"the file is truncated: it was created with {file.Header.FileBytes} bytes");
        }

        if (!good.TryAdd(file.Header.Generation, file))
        {
            throw new StoreCorruptException(
                file.File.Path, 0, $"two journal files have the same generation (sequence number) {file.Header.Generation}");
        }
    }

    private static List<ChainLink> Follow(Dictionary<Generation, ScannedFile> good)
    {
        ScannedFile last = good.MaxBy(pair => pair.Key.Value).Value;
        List<ChainLink> chain = [new ChainLink(last, (int)last.Header.FileBytes)];
        JournalFileHeader head = last.Header;
        while (head.Generation > last.Header.OldestLive
            && head.Previous != default
            && good.TryGetValue(head.Previous.Generation, out ScannedFile before)
            && before.Header.Generation < head.Generation)
        {
            chain.Add(new ChainLink(before, head.Previous.Offset));
            head = before.Header;
        }

        chain.Reverse();
        return chain;
    }
}
