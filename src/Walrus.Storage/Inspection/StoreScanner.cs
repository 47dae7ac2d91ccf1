using Walrus.Storage.Batches;
using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Journal;
using Walrus.Storage.Packs;
using Walrus.Storage.Recovery;
using Walrus.Storage.Scanning;

namespace Walrus.Storage.Inspection;

/// <summary>
/// Scans a store read-only, recording and skipping corruption. Memory use depends on the number of files, partitions and journal batches.
/// </summary>
internal sealed class StoreScanner(IFileSystem files, StoreFolders folders, CancellationToken cancellation)
{
    private readonly List<InspectedJournalFile> _journals = [];
    private readonly List<InspectedPack> _packs = [];
    private readonly List<FoundCorruption> _damages = [];
    private readonly List<string> _foreign = [];

    /// <summary>The store identity, or null if unknown. The id is empty if only the checksum seed was recovered.</summary>
    public StoreIdentity? Identity { get; private set; }

    /// <summary>
    /// A read-only view of the store's files. The newest journal file appears to include any records that are only in the write buffer
    /// file.
    /// </summary>
    public ReadOnlyFiles Files { get; } = new(files);

    public IReadOnlyList<InspectedJournalFile> Journals => _journals;

    public IReadOnlyList<InspectedPack> Packs => _packs;

    public TolerantReplay State { get; } = new();

    /// <summary>The corruption found, with topic names where known.</summary>
    public IEnumerable<StoreDamage> Damages =>
        from damage in _damages
        let owner = State.Store.Find(damage.Owner ?? PartitionId.None)
        select new StoreDamage(damage.Path, damage.Position, damage.Reason)
        {
            Topic = owner?.Topic,
            Partition = owner?.Number,
            Offset = damage.Offset,
        };

    /// <summary>True if records of the journal are lost that no later checkpoint or record accounts for.</summary>
    public bool HasUnknownLosses { get; private set; }

    /// <summary>Files in the store directory that do not belong to the engine.</summary>
    public IReadOnlyList<string> Foreign => _foreign;

    /// <summary>
    /// Scans the store. If <paramref name="deep"/> is true, also verifies every batch in the archived data files. If
    /// <paramref name="keepsTorn"/> is true, includes valid records that follow a torn write.
    /// </summary>
    /// <exception cref="NotAStoreException">There is no store, or one of a later version.</exception>
    public static StoreScanner Run(IFileSystem files, StoreFolders folders, bool deep, bool keepsTorn, CancellationToken cancellation)
    {
        if (!files.DirectoryExists(folders.Root))
        {
            throw new NotAStoreException(folders.Root, "there is no such directory");
        }

        if (!files.DirectoryExists(folders.Journal) && !files.DirectoryExists(folders.Packs))
        {
            throw new NotAStoreException(folders.Root, "the directory has neither journal files nor pack files");
        }

        var survey = new StoreScanner(files, folders, cancellation);
        survey.Look(deep, keepsTorn);
        return survey;
    }

    private void Look(bool deep, bool keepsTorn)
    {
        _foreign.AddRange(folders.Foreign(Files.List(folders.Root)));
        ReadJournalHeaders();
        ReadPackHeaders();
        CheckVersions();
        Identity = ChooseIdentity();
        IReadOnlyList<InspectedJournalFile> walked = AssignRoles();
        if (Identity is not { } identity)
        {
            return;
        }

        if (walked.Count > 0)
        {
            StagedEnd.Lay(Files, folders.Stage, walked[^1], identity.Salt, cancellation);
        }

        using Codecs codecs = new();
        var entries = new EntryCheck(codecs);
        new JournalScanner(Files, State, _damages, identity.Salt, deep ? entries : null, cancellation).Run(walked, keepsTorn);
        PackOpener opener = new(identity, State.StartOf);
        HasUnknownLosses = _damages.Exists(IsUnaccountedFor);
        if (_damages.Count > 0)
        {
            opener.ForgetEnds();
        }

        MatchPacks(identity);
        foreach (InspectedPack pack in _packs.OrderBy(pack => pack.Published?.Generation.Value ?? ulong.MaxValue))
        {
            new PackScanner(pack, opener, this, _damages, entries, cancellation).Look(deep);
        }
    }

    private bool IsUnaccountedFor(FoundCorruption damage)
    {
        if (!damage.Path.StartsWith(folders.Journal, StringComparison.Ordinal))
        {
            return false;
        }

        InspectedJournalFile? file = _journals.Find(file => file.Path == damage.Path);
        if (file?.Generation is { } generation && generation < State.CheckpointGeneration)
        {
            return false;
        }

        // A batch with a valid frame names its partition and its first offset. The partition's next batch shows where it ended.
        return damage is not { Owner: { } owner, Offset: { } first } || !(State.Store.Find(owner)?.End > first.Next);
    }

    private void ReadJournalHeaders()
    {
        foreach (string name in Files.List(folders.Journal).Order(StringComparer.Ordinal))
        {
            string path = Path.Combine(folders.Journal, name);
            if (JournalFileName.TryParse(name, out _))
            {
                if (TryReadBlock(path, out long length) is { } block)
                {
                    HeaderCheck check = JournalFileHeader.TryRead(block, out JournalFileHeader header);
                    _journals.Add(new InspectedJournalFile(path, length, check, header));
                }
            }
            else if (path != folders.Stage && !name.EndsWith(JournalFileName.UnfinishedSuffix, StringComparison.Ordinal))
            {
                _foreign.Add(path);
            }
        }
    }

    private void ReadPackHeaders()
    {
        foreach (string name in Files.List(folders.Packs).Order(StringComparer.Ordinal))
        {
            string path = Path.Combine(folders.Packs, name);
            if (!PackFile.TryParseName(name, out PackId id))
            {
                _foreign.Add(path);
            }
            else if (TryReadBlock(path, out long length) is { } block)
            {
                HeaderCheck check = PackHeader.TryRead(block, out PackHeader header);
                _packs.Add(new InspectedPack(path, id) { Length = length, Check = check, Header = header });
            }
        }
    }

    /// <summary>Reads a file's header block, or the whole file if that is shorter. Returns null if the file cannot be opened.</summary>
    private byte[]? TryReadBlock(string path, out long length)
    {
        length = 0;
        try
        {
            using IFile file = Files.Open(path, FileOpening.ExistingReadOnly);
            length = file.Length;
            using var window = new TolerantWindow(file, HeaderBlock.Bytes, cancellation);
            return window.From(0, HeaderBlock.Bytes).ToArray();
        }
        catch (FileAccessException fault)
        {
            _damages.Add(new FoundCorruption(path, 0, fault.Message));
            return null;
        }
    }

    private void CheckVersions()
    {
        bool isAnyGood = _journals.Any(file => file.Check == HeaderCheck.Good) || _packs.Any(pack => pack.Check == HeaderCheck.Good);
        if (!isAnyGood && _journals.Find(file => file.Check == HeaderCheck.BadVersion) is { } later)
        {
            throw new NotAStoreException(folders.Root, $"'{later.Path}' has an unsupported format version");
        }
    }

    /// <summary>
    /// Returns the store ID and checksum seed that most valid file headers agree on. If no header is valid, derives only the seed, from
    /// record checksums. Returns null if that fails too.
    /// </summary>
    private StoreIdentity? ChooseIdentity()
    {
        IEnumerable<StoreIdentity> ofJournals = _journals.Where(file => file.Check == HeaderCheck.Good).Select(file => file.Header.Store);
        IEnumerable<StoreIdentity> ofPacks = _packs.Where(pack => pack.Check == HeaderCheck.Good).Select(pack => pack.Header.Store);
        StoreIdentity[] all = [.. ofJournals, .. ofPacks];
        if (all.Length > 0)
        {
            return all.GroupBy(identity => identity).MaxBy(group => group.Count())!.Key;
        }

        foreach ((string path, bool isJournal) in _journals.Select(file => (file.Path, true))
            .Concat(_packs.Select(pack => (pack.Path, false))))
        {
            using IFile file = Files.Open(path, FileOpening.ExistingReadOnly);
            using var window = new TolerantWindow(file, long.MaxValue, cancellation);
            if (HeaderRecovery.FindSalt(window, isJournal) is { } salt)
            {
                return new StoreIdentity(Guid.Empty, salt);
            }
        }

        return null;
    }

    private IReadOnlyList<InspectedJournalFile> AssignRoles()
    {
        foreach (InspectedJournalFile file in _journals.Where(file => file.Check != HeaderCheck.Good && file.Length > HeaderBlock.Bytes))
        {
            using IFile opened = Files.Open(file.Path, FileOpening.ExistingReadOnly);
            using var window = new TolerantWindow(opened, long.MaxValue, cancellation);
            file.Generation = Identity is { } identity
                ? HeaderRecovery.FindGeneration(window, FileChecksumSeed.OfJournal(identity.Salt))
                : null;
        }

        IReadOnlyList<InspectedJournalFile> walked = JournalFileClassifier.Assign(_journals, Identity?.Id);
        foreach (InspectedJournalFile file in _journals)
        {
            string? reason = file.State switch
            {
                JournalFileState.Foreign => $"the file belongs to store {file.Header.Store.Id}, not to {Identity?.Id}",
                JournalFileState.Duplicate => $"two journal files have the same generation (sequence number) {file.Generation}",
                JournalFileState.Unreadable when Identity is null =>
                    $"the journal file's header is corrupt ({file.Check}) and no valid records follow",
                JournalFileState.Unreadable when file.Check == HeaderCheck.BadVersion => "the file has an unsupported format version",
                _ when file.Length is < LogOptions.JournalFileBytesMin or > LogOptions.JournalFileBytesMax =>
                    $"invalid journal file size {file.Length}: the file is truncated or is not a journal file",
                _ => null,
            };
            if (reason is not null)
            {
                _damages.Add(new FoundCorruption(file.Path, 0, reason));
            }
        }

        return walked;
    }

    /// <summary>Matches the packs listed in the journal to the files on disk.</summary>
    private void MatchPacks(StoreIdentity identity)
    {
        var byId = _packs.ToDictionary(pack => pack.Id);
        foreach (PackPublishedBody published in State.Store.Packs)
        {
            if (!byId.TryGetValue(published.Pack, out InspectedPack? pack))
            {
                byId[published.Pack] = pack = new InspectedPack(Path.Combine(folders.Packs, PackFile.Name(published.Pack)), published.Pack);
                _packs.Add(pack);
                _damages.Add(new FoundCorruption(pack.Path, 0, "a pack file referenced by the journal is missing"));
            }

            pack.Published = published;
        }

        RetainedFiles finder = new(_journals.Select(file => (file.Path, file.Check == HeaderCheck.Good ? file.Generation : null)));
        var byPath = _journals.ToDictionary(file => file.Path, StringComparer.Ordinal);
        foreach (InspectedPack pack in _packs)
        {
            if (pack.Check == HeaderCheck.Good && pack.Header.Store.Salt != identity.Salt)
            {
                pack.IsForeign = true;
                _damages.Add(
                    new FoundCorruption(pack.Path, 0, $"the pack file belongs to store {pack.Header.Store.Id}, not to {identity.Id}"));
                continue;
            }

            if (FindRetained(finder, pack, identity.Salt) is { } number)
            {
                pack.RetainedNumber = number;
                pack.RetainedPath = Path.Combine(folders.Journal, JournalFileName.Of(number));
                InspectedJournalFile journal = byPath[pack.RetainedPath];
                journal.State = pack.Published is null ? journal.State : JournalFileState.Kept;
            }
        }
    }

    private int? FindRetained(RetainedFiles finder, InspectedPack pack, ChecksumSeed salt)
    {
        // Opening the pack for its scan reports any error.
        using IReadOnlyFile file = (IReadOnlyFile?)Files.TryOpen(pack.Path, damages: []) ?? new MissingFile(pack.Path);
        PackHeader? header = pack.Check == HeaderCheck.Good ? pack.Header : null;
        return pack.Published is { } published ? finder.Find(file, header, published, salt) : finder.Find(header);
    }
}
