using Walrus.Storage.Journal;
using Walrus.Storage.Packs;
using Walrus.Storage.Topics;
using Walrus.Storage.Workers;

namespace Walrus.Storage.Packing;

/// <summary>
/// A background worker that prepares the next journal file and archives full ones. If the disk is full, the worker fails the writes that
/// wait for journal space, and retries its own work later.
/// </summary>
internal sealed class JournalArchiver : IDisposable
{
    /// <summary>Retry interval after a disk-full error.</summary>
    public static readonly TimeSpan RoomRetryDelay = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Delay between the writes that archive a journal file, while the journal has free space. Avoids I/O bursts that would delay flushes.
    /// </summary>
    public static readonly TimeSpan PackRest = TimeSpan.FromMilliseconds(30);

    private readonly EngineContext _context;
    private readonly ArchiveWriter _history;
    private readonly EngineWorker _worker;
    private readonly FlushPriority _flushes;
    private readonly ITimer _retry;
    private volatile bool _stopping;
    private volatile bool _isPaused;
    private TimeSpan _fillTime;
    private long _stepStart;
    private bool _retainedLast;
    private long _packedAt;

    public JournalArchiver(EngineContext context, ArchiveWriter history)
    {
        _context = context;
        _history = history;
        _worker = context.Workers.Create("walrus-keeper", Round);
        _flushes = FlushPriority.Over(_worker, context);
        _packedAt = context.Time.GetTimestamp();
        _retry = context.Time.CreateTimer(_ => Retry(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    private JournalRing Ring => _context.Ring;

    /// <summary>
    /// True if the next journal file should be prepared now. If the last full file was kept as long-term storage instead of being recycled,
    /// the next file is prepared before archiving starts, because a fast writer would otherwise stall.
    /// </summary>
    private bool IsNextDue =>
        _context.Writer.IsNextWanted || _context.Committer.IsStarved || (_retainedLast && Ring.FullCount > 0 && !Ring.IsLateWithNext);

    public void Start()
    {
        CheckFreeSpace();
        _worker.Start();
        _worker.Wake(); // Creates the spare journal file.
    }

    /// <summary>Called after each group commit. Wakes the archiver if a journal file may need to be prepared or archived.</summary>
    public void Notice(bool isStarved)
    {
        if (isStarved || Ring.FullCount > 0 || (_context.Writer.IsNextWanted && !Ring.IsNextReady))
        {
            _worker.Wake();
        }
    }

    /// <summary>Wakes the archiver to recheck free disk space.</summary>
    public void RoomLacks() => _worker.Wake();

    /// <summary>Stops after the current file. The remaining files are archived later.</summary>
    public void Stop()
    {
        _stopping = true;
        _worker.Stop();
        _worker.Join();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _retry.Dispose();
        _worker.Dispose();
    }

    private void Retry()
    {
        _isPaused = false;
        _worker.Wake();
    }

    /// <summary>Runs one archiving pass. Returns false when the worker should exit.</summary>
    private bool Round()
    {
        if (_stopping || _isPaused)
        {
            return !_stopping;
        }

        try
        {
            Work();
            CheckFreeSpace();
        }
        catch (StorageException fault) when (fault.IsTransient)
        {
            if (fault is not DiskFullException full || _context.Reserve.Met(full))
            {
                _context.Log.RoomLacks(fault.Message);
            }

            _context.Events.Watched?.Raise(new EngineEvent.RoomLacking(fault));
            _context.Committer.SpaceChanged(noRoomBecause: fault);
            _isPaused = true;
            _ = _retry.Change(RoomRetryDelay, Timeout.InfiniteTimeSpan);
        }
        catch (EngineFailedException)
        {
            return false;
        }
        catch (Exception fault)
        {
            _context.Health.Fail(fault as StorageException ?? new InternalFaultException(fault));
            _context.Committer.SpaceChanged(noRoomBecause: null);
            return false;
        }

        return !_stopping;
    }

    private void Work()
    {
        while (!_stopping)
        {
            JournalFile? full = Ring.OldestFull;
            StorageException? noRoom = PrepareNext();
            if (full is not null)
            {
                // Archive the full file even if the next file could not be prepared, because archiving may free a file for reuse.
                Pack(full);
                CheckFreeSpace();
                continue;
            }

            if (Ring.FullCount > 0)
            {
                continue; // Another journal file became full in the meantime.
            }

            if (noRoom is not null)
            {
                throw noRoom;
            }

            if (_context.Committer.IsOutOfSpace)
            {
                _context.Committer.SpaceChanged(noRoomBecause: null);
            }

            if (_context.Reserve.Rejection is null)
            {
                Ring.KeepSpare();
            }

            return;
        }
    }

    /// <summary>Updates the disk-full state and logs changes.</summary>
    private void CheckFreeSpace()
    {
        bool hasChanged = _context.Reserve.Look();
        if (_context.Reserve.IsLow)
        {
            _context.AfterHistoryChanged?.Invoke(); // Maintenance tolerates less deleted data now.
        }

        if (_context.Reserve.Rejection is { } rejection)
        {
            if (hasChanged)
            {
                _context.Log.RoomLacks(rejection.Message);
            }

            _context.Events.Watched?.Raise(new EngineEvent.RoomLacking(rejection));
            _ = _retry.Change(RoomRetryDelay, Timeout.InfiniteTimeSpan);
        }
        else if (hasChanged)
        {
            _context.Log.RoomIsBack();
        }
    }

    /// <summary>Prepares the next journal file if due. Returns a transient error, or null.</summary>
    private StorageException? PrepareNext()
    {
        try
        {
            // While a full file waits, the active one may be too new to show the load.
            JournalFile recent = Ring.OldestFull ?? _context.Writer.Current;
            if (IsNextDue && !Ring.IsNextReady && Ring.TryPrepare(fills: _history.NeedsCheapFlushes(recent)))
            {
                _context.Committer.SpaceChanged(noRoomBecause: null);
            }

            return null;
        }
        catch (StorageException fault) when (fault.IsTransient)
        {
            return fault;
        }
    }

    /// <summary>
    /// Runs between the chunks of an archive file being written, so that appends that need a new journal file do not wait for the whole
    /// archive.
    /// </summary>
    private void BetweenPieces()
    {
        if (_context.Committer.IsJournalNearlyFull || _context.Committer.IsStarved)
        {
            _ = PrepareNext(); // Ignore errors: the call is repeated once the current file is archived.
        }

        Rest(_context.Time.GetElapsedTime(_stepStart));
        _flushes.YieldToFlush();
        _stepStart = _context.Time.GetTimestamp();
    }

    /// <summary>
    /// Throttles archiving to keep journal flushes fast, unless the journal will soon need to reuse the file being archived.
    /// </summary>
    private void Rest(TimeSpan stepDuration)
    {
        TimeSpan delay = _context.IoBudget.Charge(stepDuration);
        if (Ring.FullCount > 1 || (_context.Writer.IsNextWanted && !Ring.IsNextReady))
        {
            return;
        }

        // Archiving a file must not take longer than filling the next one.
        TimeSpan timePerStep = _fillTime / Math.Max(Ring.FileBytes / PackOutput.WriteBytes, 1);

        // A write returns once it is in the disk's cache, so the budget alone allows bursts that the next flush has to write out.
        TimeSpan spread = (timePerStep / 2) - stepDuration;
        if (spread > delay && spread >= IoBudget.TimerResolution && !_context.IoBudget.IsSuspended)
        {
            delay = spread;
        }

        if (timePerStep > PackRest)
        {
            _ = _worker.Pause(PackRest);
        }
        else if (delay > TimeSpan.Zero && timePerStep > stepDuration + delay)
        {
            _ = _worker.Pause(delay);
        }
    }

    /// <summary>
    /// Durably records a new pack (an immutable data file) in the journal. If the pack only indexes a kept journal file, the flush runs on
    /// this thread, so that the commit thread keeps accepting appends. If every append is flushed, it shares their flush instead.
    /// </summary>
    private void Publish(WrittenPack pack)
    {
        PublishPackCommand publication = new(pack.Body, _context.Catalog, flushes: !pack.IsIndexOnly || _context.FlushesEach);
        _context.Committer.EnqueueUrgent(publication);
        _ = SyncWait.For(publication.Done);
        if (!publication.NeedsFlush)
        {
            _context.Flusher.Flush();
            _context.Committer.Submit(JournalCommand.FlushMark(), mayRunHere: false);
        }
    }

    private void Pack(JournalFile full)
    {
        _fillTime = _context.Time.GetElapsedTime(_packedAt);
        _packedAt = _stepStart = _context.Time.GetTimestamp();
        WrittenPack? pack = _history.Write(full, BetweenPieces);
        if (pack is not null)
        {
            Publish(pack);
        }
        else
        {
            // All entries in the file were deleted, so there is nothing to archive. The newer metadata checkpoint and any truncation must
            // still be durable before the file is reused. Queue the flush, so that it runs after any commit in progress.
            JournalCommand flush = JournalCommand.Flush();
            _context.Committer.EnqueueUrgent(flush);
            _ = SyncWait.For(flush.Done);
        }

        _retainedLast = pack is { IsIndexOnly: true };
        _history.Retire(full, pack);
        _context.AfterHistoryChanged?.Invoke();
    }
}
