using System.Collections.Immutable;
using Walrus.Storage.Files;
using Walrus.Storage.Format;

namespace Walrus.Storage.Packs;

/// <summary>The packs that a store reads from. Thread-safe.</summary>
/// <param name="files">Opens and deletes them.</param>
/// <param name="directory">Where they are.</param>
/// <param name="identity">The store's.</param>
/// <param name="keptPath">Where the kept journal file of a number is.</param>
internal sealed class PackSet(IFileSystem files, string directory, StoreIdentity identity, Func<int, string> keptPath) : IDisposable
{
    private readonly PackHandleCache _handles = new(files);
    private ImmutableList<PackReader> _packs = [];

    /// <summary>All packs, those of older generations first. A snapshot.</summary>
    public IReadOnlyList<PackReader> Packs => [.. Volatile.Read(ref _packs).OrderBy(pack => pack.Source.Value)];

    /// <summary>The store's.</summary>
    public StoreIdentity Identity => identity;

    /// <summary>
    /// Makes the file of a pack with <paramref name="write"/>, durable with its directory entry but not yet published, and opens it. After a failure the file
    /// is deleted; if that fails too, the next open deletes it, because no record names it.
    /// </summary>
    public (PackPublishedBody Body, PackReader Reader) Write(PackId id, Generation source, Func<IFile, PackSummary> write)
    {
        string path = Path.Combine(directory, PackFile.Name(id));
        IFile target = files.Open(path, FileOpening.NewOutput);
        try
        {
            PackSummary summary;
            using (target)
            {
                summary = write(target);
            }

            files.FlushDirectory(directory);
            var body = new PackPublishedBody(id, source, summary.FileBytes, summary.FooterCrc);
            return (body, Open(body));
        }
        catch
        {
            files.DeleteLeftover(path);
            throw;
        }
    }

    /// <summary>Opens a pack that was published, or is about to be; <see cref="Add"/> follows.</summary>
    /// <exception cref="StoreCorruptException">It is not what was published.</exception>
    public PackReader Open(in PackPublishedBody pack)
    {
        IReadOnlyFile file = _handles.Of(Path.Combine(directory, PackFile.Name(pack.Pack)));
        try
        {
            return PackReader.Open(file, identity, pack.Pack, pack.FileBytes, pack.FooterCrc, number => _handles.Of(keptPath(number)));
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Puts a pack on the shelf, where merging finds it. Only once it is published and the partitions' layouts name it: a pack that was merged
    /// away before would come back into the layouts with its file gone.
    /// </summary>
    public void Add(PackReader pack) => ImmutableInterlocked.Update(ref _packs, all => all.Add(pack));

    /// <summary>
    /// Takes packs away that nothing is read from any more and deletes their files. A reader that still holds one looks again in its partition's layout. A file
    /// that can not be deleted is left to the next open. First of all the packs are off the shelf: one that the journal calls dead must never be merged again.
    /// </summary>
    public void Discard(IReadOnlyCollection<PackReader> packs)
    {
        _ = ImmutableInterlocked.Update(ref _packs, all => all.RemoveAll(packs.Contains));
        foreach (PackReader pack in packs)
        {
            pack.Dispose();
            DeleteOrLeave(pack);
        }
    }

    /// <summary>
    /// A kept journal file goes first, durably: as long as there is any of the two, the next open finds the pack and knows that the file, in which there may be
    /// holes, is not to be used again.
    /// </summary>
    private void DeleteOrLeave(PackReader pack)
    {
        try
        {
            if (pack.IsKept)
            {
                files.Delete(pack.BatchesPath);
                files.FlushDirectory(Path.GetDirectoryName(pack.BatchesPath)!);
            }

            files.Delete(pack.Path);
        }
        catch (StorageException)
        {
            // The journal does not name it any more: the next open deletes it.
        }
    }

    /// <summary>Closes all files.</summary>
    public void Dispose() => _handles.Dispose();
}
