using System.Buffers;
using System.Diagnostics;
using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Walrus.Storage.Batches;
using Walrus.Storage.Files;
using Walrus.Storage.Files.Backends;
using Walrus.Storage.Files.Caching;
using Walrus.Storage.Format;
using Walrus.Storage.Journal;
using Walrus.Storage.Packs;
using Walrus.Storage.Recovery;
using Walrus.Storage.Telemetry;
using Walrus.Storage.Topics;
using Walrus.Storage.Topics.ReadAhead;
using Walrus.Storage.Topics.Times;
using Walrus.Storage.Workers;

namespace Walrus.Storage;

/// <summary>
/// Locks and recovers a store, then starts the engine. Every open starts a new journal file, so nothing is ever appended after a torn
/// write. The new file's header records where the valid data of the previous file ends.
/// </summary>
internal sealed class EngineOpener(LogOptions options, IFileSystem files, Func<StoreIdentity> newIdentity, EngineWorkers? workers = null)
{
    /// <summary>Minimum configurable I/O rate for merging and rewriting data files in the background.</summary>
    public const long BackgroundBytesPerSecondMin = 64 * 1024;

    /// <summary>Minimum retention check interval.</summary>
    public static readonly TimeSpan RetentionIntervalMin = TimeSpan.FromMilliseconds(100);

    /// <summary>Maximum retention check interval.</summary>
    public static readonly TimeSpan RetentionIntervalMax = TimeSpan.FromDays(1);

    private readonly EngineWorkers _workers = workers ?? new ThreadWorkers();
    private readonly StoreFolders _folders = new(Path.TrimEndingDirectorySeparator(Path.GetFullPath(options.StoreDirectory)));

    /// <summary>
    /// Generates a new store's ID and checksum seed with the system's random number generator. They must differ between stores, and clients
    /// must not be able to guess the seed.
    /// </summary>
    public static StoreIdentity CreateStoreIdentity()
    {
        Span<byte> drawn = stackalloc byte[20];
        RandomNumberGenerator.Fill(drawn);
        return new StoreIdentity(new Guid(drawn[..16]), new ChecksumSeed(BitConverter.ToUInt32(drawn[16..])));
    }

    public LogEngine Open()
    {
        CheckOptions();
        using Activity? activity = new StorageActivities(_folders.Root).Open();
        long started = options.Time.GetTimestamp();
        files.CreateDirectory(_folders.Root);
        IDisposable directoryLock = files.Lock(_folders.Lock);
        try
        {
            RecoveryOutcome outcome = new StoreRecovery(files, _folders, newIdentity).Run();
            EngineComponents components = Assemble(outcome, directoryLock);
            EngineContext context = components.Context;
            try
            {
                new StoreRestore(outcome, _folders, context).Run();
                Begin(outcome, context);
            }
            catch
            {
                components.Dispose();
                throw;
            }

            RecoveryReport report = Report(outcome, options.Time.GetElapsedTime(started));
            StorageActivities.Tag(activity, report);
            context.Events.OpenedWith(report);
            EngineGauges.Register(context.Meter.Instruments, context);
            context.Meter.Recovered(report);
            context.Log.Opened(_folders.Root, outcome.Store.Topics.Count, report);
            LogCorruption(outcome, context);
            context.Log.BackendReplaced(context.Ring.Backend);
            if (context.Times.Clock is { IsDoubted: true } clock)
            {
                context.Log.ClockDoubted(clock.Gap.TotalDays);
            }

            components.Start(options.Faults);
            return new LogEngine(components, report);
        }
        catch (Exception fault)
        {
            _ = activity?.SetStatus(ActivityStatusCode.Error, fault.Message);
            directoryLock.Dispose();
            throw;
        }
    }

    /// <summary>Runs recovery as a dry run and throws if the store would not open. Requires a read-only file system.</summary>
    public RecoveryReport Examine()
    {
        long started = options.Time.GetTimestamp();
        RecoveryOutcome outcome = new StoreRecovery(files, _folders, newIdentity).Run();
        using EngineComponents components = Assemble(outcome, outcome.Scan);
        new StoreRestore(outcome, _folders, components.Context).Run();
        return Report(outcome, options.Time.GetElapsedTime(started));
    }

    private static void LogCorruption(RecoveryOutcome outcome, EngineContext context)
    {
        foreach (StoreCorruptException batch in outcome.Replay?.CorruptBatches ?? [])
        {
            context.Log.BatchCorrupt(batch);
        }

        foreach (StoreCorruptException index in context.Packs.Packs.Select(pack => pack.Indexes.Corruption).OfType<StoreCorruptException>())
        {
            context.Log.IndexRebuilt(index);
        }
    }

    private void CheckOptions()
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(options.Directory);
        if (options.Backend is { } backend && !Enum.IsDefined(backend))
        {
            throw new ArgumentOutOfRangeException(nameof(options), backend, "Unknown journal backend.");
        }

        if (options.Level is { } level)
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(level, FormatLevel.First, nameof(options.Level));
            ArgumentOutOfRangeException.ThrowIfGreaterThan(level, FormatLevel.Newest, nameof(options.Level));
        }

        ArgumentOutOfRangeException.ThrowIfLessThan(options.JournalFileBytes, LogOptions.JournalFileBytesMin);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(options.JournalFileBytes, LogOptions.JournalFileBytesMax);
        ArgumentOutOfRangeException.ThrowIfNotEqual(options.JournalFileBytes % JournalFileHeader.Bytes, 0);
        ArgumentOutOfRangeException.ThrowIfLessThan(options.JournalFilesMax, LogOptions.JournalFileCountMin);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(options.JournalFilesMax, LogOptions.JournalFileCountMax);

        ArgumentOutOfRangeException.ThrowIfLessThan(options.RetentionInterval, RetentionIntervalMin);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(options.RetentionInterval, RetentionIntervalMax);
        ArgumentOutOfRangeException.ThrowIfLessThan(options.BackgroundBytesPerSecond, BackgroundBytesPerSecondMin);

        // Each journal file must have space for the metadata checkpoint, a batch of half the file size, and one "file archived"
        // (PackPublished) record per journal file. This limits the number of journal files.
        ArgumentOutOfRangeException.ThrowIfGreaterThan(
            JournalWriter.ReserveBytes(options.JournalFilesMax, options.JournalFileBytes),
            options.JournalFileBytes / StoreCatalog.CheckpointShareOfFile / 2,
            nameof(options.JournalFilesMax));
    }

    private EngineComponents Assemble(RecoveryOutcome outcome, IDisposable directoryLock)
    {
        TimeProvider time = options.Time;
        var times = new AppendTimeRecorder(new StoreClock(time, outcome.Clock));
        var ring = new JournalRing(
            files,
            _folders.Journal,
            options.JournalFileBytes,
            options.JournalFilesMax,
            [.. outcome.Scan.JournalFiles.Select(file => file.File)],
            outcome.Scan.NextNumber);
        var catalog = new StoreCatalog(
            options.JournalFileBytes, JournalWriter.ReserveBytes(ring.FilesEverMax, ring.FileBytes)) { Clock = times.Clock };
        JournalStage stage = OpenStage(ring);
        var events = new EngineEvents(time);
        var writer = new JournalWriter(outcome.Identity, ring, stage, catalog.Checkpoint, time, events)
        {
            Level = LevelFor(outcome.Level),
            WritesBehind = !options.Fsync.IsEach,
            UnpacedBytesMax = options.UnpacedBytesMax,
        };
        var health = new EngineHealth(typeof(LogEngine), directoryLock as ILockedDirectory);
        var meter = new StorageMeter(_folders.Root);
        var log = new StorageLog(options.Logging.CreateLogger<LogEngine>());
        var flusher = new Flusher(writer, health, meter, time, events);
        var committer = new Committer(writer, flusher, health, _workers);
        var codecs = new Codecs();
        var reserve = new DiskReserve(
            files, _folders.Root, DiskReserve.BytesFor(options.JournalFileBytes, options.JournalFilesMax), () => ring.BytesToCome);
        var context = new EngineContext
        {
            Time = time,
            Workers = _workers,
            Health = health,
            Events = events,
            Meter = meter,
            Log = log,
            Ring = ring,
            Writer = writer,
            Flusher = flusher,
            Committer = committer,
            Reserve = reserve,
            IoBudget = new IoBudget(time, () => reserve.IsLow),
            Catalog = catalog,
            Packs = CreatePackSet(outcome.Identity, time),
            Decompressor = new BatchDecompressor(codecs),
            ReadAhead = new PackReadAhead(files.WantsReadAhead(_folders.Root)),
            Reads = new RecentReads(time),
            Times = times,
            Consistency = options.Consistency,
            FlushesEach = options.Fsync.IsEach,
            Direct = options.Fsync.IsEach
                ? null
                : new DirectAppend(
                    committer, writer, flusher, new StageDrainer(writer, health), meter, times, new BatchBuilder(ArrayPool<byte>.Shared)),
        };
        return new EngineComponents(context, options, files, Encode(codecs, log, ring, writer))
        {
            Stage = stage,
            Codecs = codecs,
            DirectoryLock = directoryLock,
        };
    }

    /// <summary>
    /// Chooses the on-disk format version: the configured one, unless the store's is newer or upgrades are disabled.
    /// <paramref name="stored"/> is null for a new store.
    /// </summary>
    private FormatLevel LevelFor(FormatLevel? stored)
    {
        FormatLevel wanted = options.Level ?? FormatLevel.Newest;
        return stored is { } present && (present > wanted || !options.RaisesLevel) ? present : wanted;
    }

    private PackSet CreatePackSet(StoreIdentity identity, TimeProvider time) =>
        new(files, _folders.Packs, identity, number => Path.Combine(_folders.Journal, JournalFileName.Of(number)))
        {
            Cache = files.DirectReader is { } reader ? new BlockCache(reader, BlockCache.DefaultCapacityBytes, time) : null,
        };

    private PackEncoding Encode(Codecs codecs, StorageLog log, JournalRing ring, JournalWriter writer) => new(
        codecs,
        CodecChoice.Of(options.PackCompression),
        () => new PackPressure(ring.FullCount, options.JournalFilesMax, writer.End.Offset, options.JournalFileBytes),
        log);

    /// <summary>
    /// Creates the journal's write buffer, which is backed by a file unless every append is flushed. Deletes the old buffer file, whose
    /// records are already recovered. This must happen before <see cref="Begin"/> starts a new journal file: after power loss, that file
    /// can get a previously used sequence number, which would make the stale buffered records look valid.
    /// </summary>
    private JournalStage OpenStage(JournalRing ring)
    {
        try
        {
            files.Delete(_folders.Stage);
            if (options.Fsync.IsEach)
            {
                return new JournalStage();
            }

            using (IFile file = files.Open(_folders.Stage, FileOpening.New))
            {
                file.Allocate(JournalStage.FileBytes);
            }

            return new JournalStage(files.OpenStage(_folders.Stage, JournalStage.FileBytes));
        }
        catch (DiskFullException)
        {
            // The disk is full, so open without the write buffer file. Each group commit then writes directly to the journal.
            files.Delete(_folders.Stage);
            return new JournalStage();
        }
        catch
        {
            ring.Dispose();
            throw;
        }
    }

    /// <summary>Starts and flushes the next journal file under a new generation (sequence number), then deletes obsolete files.</summary>
    private void Begin(RecoveryOutcome outcome, EngineContext context)
    {
        IReadOnlyList<JournalFile> walked = outcome.Replay?.Files ?? [];
        var inChain = walked.Select(file => file.File).ToHashSet();

        // Of the journal files that recovery did not replay, reuse the one with the highest sequence number first. Otherwise a crash during
        // this open could leave a gap in the files' sequence numbers.
        foreach (ScannedFile file in outcome.Scan.JournalFiles.Where(file => !inChain.Contains(file.File))
            .OrderByDescending(static file => file.Header.Generation))
        {
            context.Ring.AddFree(file.File);
        }

        context.Ring.AddUnfinished(outcome.Scan.Unfinished);

        // Flush the directories, because the previous process may have died before its file creations and deletions were durable.
        FlushParentDirectory();
        files.FlushDirectory(_folders.Root);
        files.FlushDirectory(_folders.Journal);
        bool isPrepared = context.Ring.TryPrepare(fills: context.FlushesEach, beyondMax: true);
        Invariant.Holds(isPrepared, "creating an extra journal file must succeed when the store opens");
        // Recovery has flushed all records that it read. Store that position in new records, so that the next recovery can tell corruption
        // from a torn write.
        context.Writer.FlushedTo = outcome.End;
        Generation oldest = walked.Count > 0 ? walked[0].Generation : outcome.Next;
        context.Writer.StartGeneration(context.Ring.TakePrepared()!, outcome.Next, outcome.End, oldest);
        context.Flusher.Flush();
        foreach (JournalFile file in walked)
        {
            context.Ring.AddFull(file);
        }

        // Delete unreferenced files only after recovery has succeeded, but before the archiver starts and can reuse their file numbers.
        DeleteAll(_folders.Journal, outcome.GivenUp);
        DeleteAll(_folders.Packs, [.. outcome.Unpublished.Select(id => Path.Combine(_folders.Packs, PackFile.Name(id)))]);
    }

    /// <summary>Flushes the parent directory to make the store's directory entry durable.</summary>
    private void FlushParentDirectory()
    {
        try
        {
            if (Path.GetDirectoryName(_folders.Root) is { } parent)
            {
                files.FlushDirectory(parent);
            }
        }
        catch (FileAccessException fault) when (!fault.IsTransient)
        {
            // Ignore the error: a parent directory that this user cannot read cannot be flushed either. In that case, another user has
            // usually created the store's directory long ago, so its directory entry is already durable.
        }
    }

    /// <summary>Deletes files of one folder, durably.</summary>
    private void DeleteAll(string folder, IReadOnlyCollection<string> paths)
    {
        foreach (string path in paths)
        {
            files.Delete(path);
        }

        if (paths.Count > 0)
        {
            files.FlushDirectory(folder);
        }
    }

    private static RecoveryReport Report(RecoveryOutcome outcome, TimeSpan duration) => new()
    {
        WasClean = outcome.Replay?.WasClean ?? true,
        JournalFilesScanned = outcome.Replay?.Files.Count ?? 0,
        BytesScanned = outcome.Replay?.Bytes ?? 0,
        RecordsValid = outcome.Replay?.Records ?? 0,
        EntriesInJournal = outcome.Replay?.Entries ?? 0,
        BytesCut = outcome.Replay?.BytesCut ?? 0,
        CutAt = outcome.Replay?.CutAt,
        CutReason = outcome.Replay?.CutReason,
        PacksOpened = outcome.Store.Packs.Count,
        PacksDeleted = outcome.Unpublished.Count,
        ForeignFiles = outcome.Scan.ForeignFiles,
        Duration = duration,
    };
}
