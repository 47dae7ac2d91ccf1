using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Packs;

namespace Walrus.Storage.Recovery;

/// <summary>
/// Turns what lies in a directory into the state to go on from: scan, link, replay, check, and make durable what was read before it is vouched for
/// (<see cref="UnflushedTail"/>: it may so far have been in the page cache only). Changes nothing but
/// the end of the journal where the stage of a killed process has more of it.
/// </summary>
internal sealed class StoreRecovery(IFileSystem files, StoreFolders folders, Func<StoreIdentity> newIdentity)
{
    /// <summary>The state to go on from.</summary>
    /// <exception cref="StoreCorruptException">Acknowledged data is damaged or missing.</exception>
    /// <exception cref="NotAStoreException">The files are of another store or format.</exception>
    public RecoveryOutcome Run()
    {
        var scan = new StoreScan(files, folders);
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

    private RecoveryOutcome Recover(StoreScan scan)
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
        CheckPublished(scan, replay.Store);
        var published = replay.Store.Packs.Select(pack => pack.Pack).ToHashSet();
        PackId[] unpublished = [.. scan.PackFiles.Where(id => !published.Contains(id))];
        IReadOnlyList<string> givenUp = SetKeptApart(scan, ref replay, unpublished);
        return new RecoveryOutcome(identity, replay, next, scan) { Unpublished = unpublished, GivenUp = givenUp, Level = chain[^1].Scanned.Header.Level, Begun = chain[^1].Scanned.Header.Created };
    }

    /// <summary>
    /// No journal yet, if no file was in use and there are no packs. That all headers are blank does not say so: damage may read as zeroes, too.
    /// </summary>
    private RecoveryOutcome BeginEmpty(StoreScan scan)
    {
        foreach (ScannedFile file in scan.JournalFiles)
        {
            if ((file.Check != HeaderCheck.Blank && scan.JournalFiles.Count > 1) || SuspectFile.WasInUse(file))
            {
                throw new StoreCorruptException(file.File.Path, 0, $"the journal file's header is damaged ({file.Check})");
            }
        }

        if (scan.PackFiles.Count > 0)
        {
            throw new StoreCorruptException(
                Path.Combine(folders.Packs, PackFile.Name(scan.PackFiles.First())), 0, "there are packs here but no journal that names them");
        }

        return new RecoveryOutcome(newIdentity(), null, Generation.First, scan);
    }

    /// <summary>
    /// The generation to begin, <paramref name="next"/> or a later one: a generation whose header a power cut took may have left records, and
    /// were its number used again, those could stand behind new records as if they continued them.
    /// </summary>
    internal static Generation CheckSuspects(IReadOnlyList<ScannedFile> files, Generation next, FrameSalt salt)
    {
        // The newest counts: interrupted openings may have written over the traces of those before it.
        ScannedFile[] suspects = [.. files.Where(file => file.Check != HeaderCheck.Good)];
        ulong newest = suspects.Select(file => SuspectFile.FindNewest(file, next, salt).Value).DefaultIfEmpty().Max();
        for (; next.Value <= newest; next = next.Next)
        {
            foreach (ScannedFile file in suspects)
            {
                if (SuspectFile.WasDurable(file, next, salt))
                {
                    throw new StoreCorruptException(
                        file.File.Path, 0, $"the header is damaged ({file.Check}), and the records behind it were durable");
                }
            }
        }

        return next;
    }

    /// <summary>
    /// Takes kept files out of what the ring gets, and those that were kept once and whose pack was given up: there may be holes in them. Gives the paths of
    /// these.
    /// </summary>
    private string[] SetKeptApart(StoreScan scan, ref ReplayResult replay, PackId[] unpublished)
    {
        var kept = new KeptFiles(files, folders, scan.JournalFiles);
        ScannedFile[] history = [.. replay.Store.Packs.Select(pack => kept.Find(pack.Pack, pack.Generation)).OfType<ScannedFile>()];

        // A file that still was journal when its index was written is so again: what it holds is in no pack.
        var walked = replay.Files.Select(file => file.File).ToHashSet();
        ScannedFile[] givenUp = [.. unpublished.Select(id => kept.Find(id)).OfType<ScannedFile>().Where(file => !walked.Contains(file.File))];
        var apart = history.Select(file => file.File).ToHashSet();
        replay = replay with { Files = [.. replay.Files.Where(file => !apart.Contains(file.File))] };
        scan.TakeOut([.. history, .. givenUp]);
        scan.OpenIdle();
        return [.. givenUp.Select(file => file.File.Path)];
    }

    private void CheckPublished(StoreScan scan, RecoveredStore store)
    {
        foreach (PackPublishedBody pack in store.Packs)
        {
            if (!scan.PackFiles.Contains(pack.Pack))
            {
                throw new StoreCorruptException(Path.Combine(folders.Packs, PackFile.Name(pack.Pack)), 0, "the pack was published and is missing");
            }
        }
    }
}

/// <summary>The state to go on from.</summary>
/// <param name="Identity">The store's, or a new one's.</param>
/// <param name="Replay">What the journal told; null for a new store.</param>
/// <param name="Next">The generation that begins now.</param>
/// <param name="Scan">What lies in the directory.</param>
internal sealed record RecoveryOutcome(StoreIdentity Identity, ReplayResult? Replay, Generation Next, StoreScan Scan)
{
    /// <summary>Packs that no record names: leftovers, to be deleted once the store has proved whole without them.</summary>
    public IReadOnlyList<PackId> Unpublished { get; init; } = [];

    /// <summary>Journal files that were kept until their packs were given up: to be deleted with those, and before them.</summary>
    public IReadOnlyList<string> GivenUp { get; init; } = [];

    /// <summary>The level of formats that the store is at; null for a new one.</summary>
    public FormatLevel? Level { get; init; }

    /// <summary>When the newest journal file was begun, by the machine's clock; null for a new store.</summary>
    public EntryTimestamp? Begun { get; init; }

    /// <summary>What the clocks said when the store was last open, as far as it says.</summary>
    public StoreInstant? Clock => Store.Clock ?? (Begun is { } begun ? new StoreInstant(begun.UnixMilliseconds, begun.UnixMilliseconds) : null);

    public RecoveredStore Store { get; } = Replay?.Store ?? new RecoveredStore();

    public JournalPosition End => Replay?.End ?? default;
}
