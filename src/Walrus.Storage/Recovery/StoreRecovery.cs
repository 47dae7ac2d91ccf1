using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Journal;
using Walrus.Storage.Packs;

namespace Walrus.Storage.Recovery;

/// <summary>
/// Runs crash recovery: scans the directory, orders and replays the journal, and flushes what it read. The only content change is appending
/// records recovered from the write buffer.
/// </summary>
internal sealed class StoreRecovery(IFileSystem files, StoreFolders folders, Func<StoreIdentity> newIdentity)
{
    /// <summary>Returns the recovered state.</summary>
    /// <exception cref="StoreCorruptException">Acknowledged data is corrupt or missing.</exception>
    /// <exception cref="NotAStoreException">The files are of another store or format.</exception>
    public RecoveryOutcome Run()
    {
        var scan = new DirectoryScan(files, folders);
        try
        {
            scan.Look();
            return Recover(scan);
        }
        catch
        {
            scan.Dispose();
            throw;
        }
    }

    private RecoveryOutcome Recover(DirectoryScan scan)
    {
        IReadOnlyList<ChainLink> chain = JournalChain.Link(folders.Root, scan.JournalFiles);
        if (chain.Count == 0)
        {
            return BeginEmpty(scan);
        }

        StoreIdentity identity = chain[^1].Scanned.Header.Store;
        Generation next = CheckSuspects(scan.JournalFiles, chain[^1].Scanned.Header.Generation.Next, identity.Salt);
        ReplayResult replay = new JournalReplay(chain, identity, scan.Tail).Run();
        UnflushedTail.Save(replay);
        RetainedFiles finder = new(scan.JournalFiles.Select(static file => (file.File.Path, file.Generation)));
        Dictionary<PackId, int> retained = FindRetained(scan, finder, replay.Store, identity.Salt);
        var published = replay.Store.Packs.Select(pack => pack.Pack).ToHashSet();
        PackId[] unpublished = [.. scan.PackFiles.Where(id => !published.Contains(id))];
        int[] unreferenced = [.. unpublished.Select(id => FindRetained(finder, id)).OfType<int>()];
        IReadOnlyList<string> givenUp = SetRetainedApart(scan, ref replay, retained.Values, unreferenced);
        return new RecoveryOutcome(identity, replay, next, scan)
        {
            Retained = retained,
            Unpublished = unpublished,
            GivenUp = givenUp,
            Level = chain[^1].Scanned.Header.Level,
            Begun = chain[^1].Scanned.Header.Created,
        };
    }

    /// <summary>
    /// Initializes a new store when no journal file has a valid header. First checks that no data exists, because corruption could also
    /// have zeroed the headers.
    /// </summary>
    private RecoveryOutcome BeginEmpty(DirectoryScan scan)
    {
        foreach (ScannedFile file in scan.JournalFiles)
        {
            if ((file.Check != HeaderCheck.Blank && scan.JournalFiles.Count > 1) || SuspectFile.WasInUse(file))
            {
                throw new StoreCorruptException(file.File.Path, 0, $"the journal file's header is corrupt ({file.Check})");
            }
        }

        if (scan.PackFiles.Count > 0)
        {
            throw new StoreCorruptException(PathOf(scan.PackFiles.First()), 0, "pack files exist but the journal is missing");
        }

        return new RecoveryOutcome(newIdentity(), null, Generation.First, scan);
    }

    /// <summary>
    /// Returns an unused generation (journal file sequence number) of at least <paramref name="next"/>. A file whose header was lost may
    /// contain records that would look valid if its number were reused.
    /// </summary>
    internal static Generation CheckSuspects(IReadOnlyList<ScannedFile> files, Generation next, ChecksumSeed salt)
    {
        // Go past the highest sequence number in any record, not just to the first unused one. An interrupted attempt to open the store may
        // have overwritten the records with lower numbers.
        ScannedFile[] suspects = [.. files.Where(file => file.Check != HeaderCheck.Good)];
        ulong newest = suspects.Select(file => SuspectFile.FindNewest(file, next, salt).Value).DefaultIfEmpty().Max();
        for (; next.Value <= newest; next = next.Next)
        {
            foreach (ScannedFile file in suspects)
            {
                if (SuspectFile.WasDurable(file, next, salt))
                {
                    throw new StoreCorruptException(
                        file.File.Path, 0, $"the header is corrupt ({file.Check}), and the file contains flushed records");
                }
            }
        }

        return next;
    }

    /// <summary>
    /// Prevents the reuse of journal files that were kept as long-term storage, because they hold data or have deallocated blocks. Returns
    /// the paths of those that the store no longer references, for deletion.
    /// </summary>
    private static string[] SetRetainedApart(DirectoryScan scan, ref ReplayResult replay, IEnumerable<int> retained, int[] unreferenced)
    {
        var byName = scan.JournalFiles.ToDictionary(static file => Path.GetFileName(file.File.Path), StringComparer.Ordinal);
        ScannedFile[] history = [.. retained.Select(number => byName[JournalFileName.Of(number)])];

        // If the journal never recorded a file as archived, that file is still needed and must not be deleted.
        var needed = replay.Files.Select(file => file.File).Concat(history.Select(file => file.File)).ToHashSet();
        ScannedFile[] givenUp =
            [.. unreferenced.Select(number => byName[JournalFileName.Of(number)]).Where(file => !needed.Contains(file.File))];
        var apart = history.Select(file => file.File).ToHashSet();
        replay = replay with { Files = [.. replay.Files.Where(file => !apart.Contains(file.File))] };
        scan.TakeOut([.. history, .. givenUp]);
        scan.OpenIdle();
        return [.. givenUp.Select(file => file.File.Path)];
    }

    /// <summary>Returns the number of the journal file of each published pack that is only an index. Such a pack may be missing.</summary>
    private Dictionary<PackId, int> FindRetained(DirectoryScan scan, RetainedFiles finder, RecoveredStore store, ChecksumSeed salt)
    {
        Dictionary<PackId, int> retained = [];
        foreach (PackPublishedBody pack in store.Packs)
        {
            bool exists = scan.PackFiles.Contains(pack.Pack);
            string path = PathOf(pack.Pack);
            using IReadOnlyFile file = exists ? files.Open(path, FileOpening.ExistingReadOnly) : new MissingFile(path);
            if (finder.Find(file, PackHeader.Read(file), pack, salt) is { } number)
            {
                retained.Add(pack.Pack, number);
            }
            else if (!exists)
            {
                throw new StoreCorruptException(path, 0, "a pack file referenced by the journal is missing");
            }
        }

        return retained;
    }

    private int? FindRetained(RetainedFiles finder, PackId unpublished)
    {
        using IFile file = files.Open(PathOf(unpublished), FileOpening.ExistingReadOnly);
        return finder.Find(PackHeader.Read(file));
    }

    private string PathOf(PackId pack) => Path.Combine(folders.Packs, PackFile.Name(pack));
}

/// <summary>
/// The result of crash recovery. <paramref name="Replay"/> is null for a new store. <paramref name="Next"/> is the sequence number for the
/// next journal file.
/// </summary>
internal sealed record RecoveryOutcome(StoreIdentity Identity, ReplayResult? Replay, Generation Next, DirectoryScan Scan)
{
    /// <summary>The number of the journal file that holds the batches of each index-only pack.</summary>
    public Dictionary<PackId, int> Retained { get; init; } = [];

    /// <summary>
    /// The packs (immutable data files) on disk that the journal does not reference. They are deleted after recovery succeeds.
    /// </summary>
    public IReadOnlyList<PackId> Unpublished { get; init; } = [];

    /// <summary>
    /// The paths of journal files that were kept as long-term storage for pack files that the store no longer references. They must be
    /// deleted before those pack files.
    /// </summary>
    public IReadOnlyList<string> GivenUp { get; init; } = [];

    /// <summary>The stored format level, or null for a new store.</summary>
    public FormatLevel? Level { get; init; }

    /// <summary>The system time at which the newest journal file was started, or null for a new store.</summary>
    public EntryTimestamp? Begun { get; init; }

    /// <summary>
    /// The last persisted values of the store's retention clock and the system clock. Defaults to the time at which the newest journal file
    /// was started. Null for a new store.
    /// </summary>
    public StoreInstant? Clock =>
        Store.Clock ?? (Begun is { } begun ? new StoreInstant(begun.UnixMilliseconds, begun.UnixMilliseconds) : null);

    public RecoveredStore Store { get; } = Replay?.Store ?? new RecoveredStore();

    public JournalPosition End => Replay?.End ?? default;
}
