using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Journal;
using Walrus.Storage.Packs;

namespace Walrus.Storage.Recovery;

/// <summary>
/// Identifies the journal files that are kept as long-term storage and indexed by a pack file. They must never be recycled.
/// </summary>
internal sealed class RetainedFiles(IFileSystem files, StoreFolders folders, IReadOnlyList<ScannedFile> journal)
{
    private readonly Dictionary<Generation, ScannedFile> _byUse =
        journal.Where(file => file.Check == HeaderCheck.Good).ToDictionary(file => file.Header.Generation);

    /// <summary>
    /// Returns the journal file that holds the batches of an index-only data file, <paramref name="pack"/>. Returns null if the data file
    /// holds its own batches, or if the journal file was reused.
    /// </summary>
    public ScannedFile? Find(PackId pack, Generation? source = null)
    {
        if (source is { } known && !_byUse.ContainsKey(known))
        {
            return null; // The common case, which needs no I/O.
        }

        using IFile file = files.Open(Path.Combine(folders.Packs, PackFile.Name(pack)), FileOpening.ExistingReadOnly);
        Span<byte> block = stackalloc byte[PackHeader.Bytes];
        return file.Read(0, block) == block.Length
            && PackHeader.TryRead(block, out PackHeader header) == HeaderCheck.Good
            && header.RetainedFile is { } number
            && _byUse.TryGetValue(header.Source, out ScannedFile retained)
            && Path.GetFileName(retained.File.Path) == JournalFileName.Of(number)
                ? retained
                : null;
    }
}
