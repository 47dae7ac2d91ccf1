using System.Collections.Immutable;
using Walrus.Storage.Files;
using Walrus.Storage.Files.Caching;
using Walrus.Storage.Format;

namespace Walrus.Storage.Packs;

/// <summary>Creates, tracks and deletes a store's packs. Thread-safe.</summary>
internal sealed class PackSet(IFileSystem files, string directory, StoreIdentity identity, Func<int, string> retainedPath) : IDisposable
{
    private readonly PackHandleCache _handles = new(files);
    private ImmutableList<PackReader> _packs = [];
    private long _wastedBytes;

    /// <summary>Serves the reads of batches, if set. Disposed with this set.</summary>
    public BlockCache? Cache { get; init; }

    /// <summary>A snapshot of all packs (immutable data files), ordered from the oldest data to the newest.</summary>
    public IReadOnlyList<PackReader> Packs => [.. Volatile.Read(ref _packs).OrderBy(pack => pack.Source.Value)];

    public StoreIdentity Identity => identity;

    /// <summary>The deleted data that still takes disk space, as of the last maintenance step.</summary>
    public long WastedBytes
    {
        get => Volatile.Read(ref _wastedBytes);
        set => Volatile.Write(ref _wastedBytes, value);
    }

    /// <inheritdoc cref="PackIndexes.OnRebuilt"/>
    public Action<StoreCorruptException>? OnIndexRebuilt { get; set; }

    /// <summary>
    /// Durably writes and opens a pack (an immutable data file) that the journal does not reference yet. On failure, the file is deleted
    /// here or by the next recovery. <paramref name="retained"/> is the number of the journal file that an index-only pack indexes.
    /// </summary>
    public (PackPublishedBody Body, PackReader Reader) Write(
        PackId id, Generation source, Func<IFile, PackSummary> write, int? retained = null)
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
            PackReader reader = Open(
                _handles.Of(path),
                retained,
                (file, journal) => PackReader.Open(file, identity, id, body.FileBytes, body.FooterCrc, journal?.File, Cache));
            return (body, reader);
        }
        catch
        {
            files.DeleteLeftover(path);
            throw;
        }
    }

    /// <summary>Opens a pack that recovery has found. The caller then registers it with <see cref="Add"/>.</summary>
    /// <exception cref="StoreCorruptException">The pack is corrupt, and cannot be rebuilt.</exception>
    public PackReader Open(PackOpener opener, PackPublishedBody pack, bool exists, int? retained)
    {
        string path = Path.Combine(directory, PackFile.Name(pack.Pack));
        return Open(exists ? _handles.Of(path) : new MissingFile(path), retained, (file, journal) => opener.Open(pack, file, journal));
    }

    /// <summary>
    /// Makes a pack (an immutable data file) available for merging. Call only after the partitions' indexes refer to it. Otherwise a merge
    /// could delete the file first, and the indexes would then point to a deleted file.
    /// </summary>
    public void Add(PackReader pack) => ImmutableInterlocked.Update(ref _packs, all => all.Add(pack));

    /// <summary>
    /// Unregisters packs (immutable data files), so that they cannot be merged again, and then deletes them. A concurrent read of a deleted
    /// file is retried with the partition's current list of files.
    /// </summary>
    public void Discard(IReadOnlyCollection<PackReader> packs, SpaceReclaimer reclaimer)
    {
        _ = ImmutableInterlocked.Update(ref _packs, all => all.RemoveAll(packs.Contains));
        foreach (PackReader pack in packs)
        {
            pack.Dispose();
            DeleteOrLeave(pack, reclaimer);
        }
    }

    private PackReader Open(IReadOnlyFile file, int? retained, Func<IReadOnlyFile, RetainedFile?, PackReader> open)
    {
        RetainedFile? journal = null;
        try
        {
            journal = retained is { } number ? new RetainedFile(_handles.Of(retainedPath(number)), number) : null;
            PackReader reader = open(file, journal);
            reader.Indexes.OnRebuilt = corruption => OnIndexRebuilt?.Invoke(corruption);
            return reader;
        }
        catch
        {
            file.Dispose();
            journal?.File.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Deletes a pack (an immutable data file), ignoring storage errors. If the pack only indexes a journal file, the journal file is
    /// durably deleted first. Otherwise recovery could find the journal file without its index and reuse it, although hole punching has
    /// freed its blocks.
    /// </summary>
    private void DeleteOrLeave(PackReader pack, SpaceReclaimer reclaimer)
    {
        try
        {
            // Only readers of batches expect holes, so the indexes behind them stay intact.
            reclaimer.Delete(pack.BatchesPath, pack.Runs.Select(run => run.End).DefaultIfEmpty().Max());
            if (pack.IsIndexOnly)
            {
                files.FlushDirectory(Path.GetDirectoryName(pack.BatchesPath)!);
                files.Delete(pack.Path);
            }
        }
        catch (StorageException)
        {
            // The pack is unreferenced, so the next open deletes it.
        }
    }

    public void Dispose()
    {
        Cache?.Dispose();
        _handles.Dispose();
    }
}
