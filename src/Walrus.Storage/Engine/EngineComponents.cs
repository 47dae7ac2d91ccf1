using Walrus.Storage.Batches;
using Walrus.Storage.Files;
using Walrus.Storage.Journal;
using Walrus.Storage.Packing;
using Walrus.Storage.Packing.Merging;
using Walrus.Storage.Packing.Retention;
using Walrus.Storage.Packs;
using Walrus.Storage.Topics;

namespace Walrus.Storage;

/// <summary>Owns an engine's components and their shutdown order.</summary>
internal sealed class EngineComponents : IDisposable
{
    private readonly ArchiveWriter _history;
    private readonly JournalArchiver _archiver;
    private readonly StoreMaintenance _maintenance;
    private readonly BackgroundFlusher? _background;
    private IDisposable? _placeWatch;

    public EngineComponents(EngineContext context, LogOptions options, IFileSystem files, PackEncoding encoding)
    {
        bool compresses = options.PackCompression != PackCompression.None;
        var packer = new Packer(encoding, context.Catalog, context.Packs, context.Meter, context.Log);
        var keeper = new JournalFileRetainer(files, context.Catalog, context.Packs, context.Flusher, context.Reads);
        var merger = new PackMerger(encoding, context.Catalog, context.Packs, context.Committer);
        Context = context;
        _history = new ArchiveWriter(context, packer, keeper, options.Keeping, compresses);
        _maintenance = new StoreMaintenance(
            context,
            merger,
            files,
            new MaintenanceOptions(options.Merging, compresses, options.RetentionInterval, options.BackgroundBytesPerSecond));
        _archiver = new JournalArchiver(context, _history);
        _background = context.FlushesEach
            ? null
            : new BackgroundFlusher(
                context.Flusher, context.Writer, context.Committer, context.Workers, options.Fsync.Interval, context.Time);
    }

    public EngineContext Context { get; }

    public required JournalStage Stage { get; init; }

    public required Codecs Codecs { get; init; }

    public required IDisposable DirectoryLock { get; init; }

    /// <summary>Connects the components' callbacks and starts the engine's background threads.</summary>
    public void Start(DiskFaults? faults = null)
    {
        Context.Health.OnFailed = OnFailed;
        Context.AfterHistoryChanged = _maintenance.Notice;
        Context.Packs.OnIndexRebuilt = OnIndexRebuilt;
        Context.AfterRetentionSet = _maintenance.RetentionChanged;
        Context.Committer.AfterGroup = _archiver.Notice;
        Context.Committer.Start();
        _background?.Start();
        Context.Writer.Writes.OnLacking = _archiver.RoomLacks;
        _archiver.Start();
        if (faults is not null)
        {
            faults.Changed += (_, _) => _archiver.RoomLacks(); // Recheck the free space now, not at the next journal file switch.
        }

        _archiver.Notice(isStarved: false);
        _maintenance.Start();
        _placeWatch = DirectoryLock is ILockedDirectory place ? DirectoryMonitor.Begin(place, Context.Health) : null;
    }

    /// <summary>
    /// Closes the engine's files, but does not unlock the store directory. The engine's threads must have stopped or never started.
    /// </summary>
    public void Dispose()
    {
        _placeWatch?.Dispose();
        Context.Committer.Dispose();
        _archiver.Dispose();
        _background?.Dispose();
        _maintenance.Dispose();
        Context.Packs.Dispose();
        Codecs.Dispose();
        Context.Writer.Close();
        Context.Ring.Dispose();
        Stage.Dispose();
        Context.Meter.Dispose();
    }

    /// <summary>
    /// Completes the queued writes, archives the remaining journal files, flushes, and closes all files. The store directory is unlocked
    /// afterwards.
    /// </summary>
    public async Task CloseAsync()
    {
        try
        {
            await StopThreadsAsync();
            if (Context.Health.Failure is null)
            {
                PackAndFlush();
            }
        }
        catch (StorageException fault)
        {
            Context.Log.NotPacked(fault.Message);
        }
        finally
        {
            EndWaits(new EngineClosedException());
            Dispose();
            DirectoryLock.Dispose();
            Context.Events.End();
        }
    }

    /// <summary>
    /// Completes pending writes and stops the background threads. The archiver stops before the commit thread, which must still record the
    /// archiver's new data files in the journal.
    /// </summary>
    private async Task StopThreadsAsync()
    {
        foreach (Cursor cursor in Context.Catalog.Topics.SelectMany(topic => topic.Partitions).SelectMany(log => log.Cursors))
        {
            cursor.RecordPosition();
        }

        _maintenance.Stop();
        JournalCommand barrier = JournalCommand.Flush();
        Context.Committer.Submit(barrier, mayRunHere: false);
        await barrier.Done.ContinueWith(static _ => { }, CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
        _archiver.Stop();
        Context.Committer.SpaceChanged(new EngineClosedException());
        Context.Committer.Stop();
        _background?.Stop();
    }

    /// <summary>
    /// Archives the remaining journal files and flushes, at shutdown. All other writers have stopped, so this thread has exclusive write
    /// access to the journal.
    /// </summary>
    private void PackAndFlush()
    {
        Context.Flusher.Flush();
        while (Context.Ring.OldestFull is { } full)
        {
            _history.Retire(full, Publish(_history.Write(full, static () => { })));
        }

        if (Publish(_history.WriteLast(Context.Writer.Current)) is { } last)
        {
            _history.Adopt(last);
        }

        Context.Writer.AppendFlushMark(Format.RecordKind.Closed);
        Context.Writer.WriteOut();
        Context.Flusher.Flush();
    }

    private WrittenPack? Publish(WrittenPack? written)
    {
        if (written is { } pack)
        {
            var publication = new PublishPackCommand(pack.Body, Context.Catalog, flushes: false);
            Invariant.Holds(
                publication.TryWrite(Context.Writer),
                "the journal's reserved space must be large enough for the record that registers a new pack file");
            Context.Writer.WriteOut();
            Context.Flusher.Flush();
        }

        return written;
    }

    private void OnIndexRebuilt(StoreCorruptException cause)
    {
        Context.Log.IndexRebuilt(cause);
        _maintenance.Notice();
    }

    /// <summary>Fails all pending readers and writers.</summary>
    private void OnFailed(StorageException cause)
    {
        Context.Log.Failed(cause.Message);
        Context.Events.Watched?.Raise(new EngineEvent.Failed(cause));
        EndWaits(new EngineFailedException(cause));
        Context.Committer.SpaceChanged(noRoomBecause: null);
    }

    private void EndWaits(StorageException ended)
    {
        foreach (PartitionLog log in Context.Catalog.Partitions)
        {
            log.Index.Written.End(ended);
            log.Index.Flushed.End(ended);
        }
    }
}
