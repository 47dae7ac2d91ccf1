using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Journal;
using Walrus.Storage.Packs;

namespace Walrus.Storage.Recovery;

/// <summary>
/// Tells which journal files are kept: history that must never be written to again. A pack says so of a file, when the file is still in the use that the pack
/// stands for.
/// </summary>
internal sealed class KeptFiles(IFileSystem files, StoreFolders folders, IReadOnlyList<ScannedFile> journal)
{
    private readonly Dictionary<Generation, ScannedFile> _byUse = journal.Where(file => file.Check == HeaderCheck.Good).ToDictionary(file => file.Header.Generation);

    /// <summary>
    /// The file that <paramref name="pack"/> of this generation keeps; null when the pack has its batches itself, or the file was used again.
    /// </summary>
    public ScannedFile? Find(PackId pack, Generation? source = null)
    {
        if (source is { } known && !_byUse.ContainsKey(known))
        {
            return null; // Most packs: nothing is read for them.
        }

        using IFile file = files.Open(Path.Combine(folders.Packs, PackFile.Name(pack)), FileOpening.ExistingReadOnly);
        Span<byte> block = stackalloc byte[PackHeader.Bytes];
        return file.Read(0, block) == block.Length
            && PackHeader.TryRead(block, out PackHeader header) == HeaderCheck.Good
            && header.KeptFile is { } number
            && _byUse.TryGetValue(header.Source, out ScannedFile kept)
            && Path.GetFileName(kept.File.Path) == JournalFileName.Of(number)
                ? kept
                : null;
    }
}
