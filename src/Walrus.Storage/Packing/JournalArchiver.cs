using Walrus.Storage.Journal;
using Walrus.Storage.Topics;
using Walrus.Storage.Workers;

namespace Walrus.Storage.Packing;

/// <summary>
/// Keeps the ring turning, on a thread of its own: gets the next file ready in time, makes history of full files and frees those that were packed. When the
/// disk has no room it tells the waiters, and retries.
/// </summary>
internal sealed class JournalArchiver : IDisposable
{
    private readonly EngineContext _context;
    private readonly HistoryWriter _history;
    private readonly EngineWorker _worker;
    private readonly FlushPriority _flushes;
    private readonly ITimer _retry;
    private volatile bool _stopping;
    private volatile bool _isPaused;
    private bool _hasTime;
    private bool _keptLast;
    private long _packedAt;

    public JournalArchiver(EngineContext context, HistoryWriter history)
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
    /// While files are kept, none comes back to the ring, so the next is made before the full one is dealt with: a fast writer fills a file in the time that the
    /// flushes of both steps take.
    /// </summary>
    private bool IsNextDue => _context.Writer.IsNextWanted || _context.Committer.IsStarved || (_keptLast && Ring.FullCount > 0 && !Ring.IsLateWithNext);

    public void Start()
    {
        LookForRoom();
        _worker.Start();
        _worker.Wake(); // For the spare file.
    }

    /// <summary>After each group: wakes the keeper when there may be something to do. Cheap.</summary>
    public void Notice(bool isStarved)
    {
        if (isStarved || Ring.FullCount > 0 || (_context.Writer.IsNextWanted && !Ring.IsNextReady))
        {
            _worker.Wake();
        }
    }

    /// <summary>Something was to be written and found no room: entries are to be refused. Cheap.</summary>
    public void RoomLacks() => _worker.Wake();

    /// <summary>Ends the thread after what it is at, without further rests; full files that are left are packed after the next open.</summary>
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

    /// <summary>Does what there is to do. False when it was the last time.</summary>
    private bool Round()
    {
        if (_stopping || _isPaused)
        {
            return !_stopping;
        }

        try
        {
            Work();
            LookForRoom();
        }
        catch (StorageException fault) when (fault.IsTransient)
        {
            if (fault is not DiskFullException full || _context.Reserve.Met(full))
            {
                _context.Log.RoomLacks(fault.Message);
            }

            _context.Events.Watched?.Raise(new EngineEvent.RoomLacking(fault));
            _context.Committer.RoomChanged(noRoomBecause: fault);
            _isPaused = true;
            _ = _retry.Change(Limits.RoomRetryDelay, Timeout.InfiniteTimeSpan);
        }
        catch (EngineFailedException)
        {
            return false;
        }
        catch (Exception fault)
        {
            _context.Health.Fail(fault as StorageException ?? new InternalFaultException(fault));
            _context.Committer.RoomChanged(noRoomBecause: null);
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
                // Also when there was no room for a file more: packing may free one.
                Pack(full);
                LookForRoom();
                continue;
            }

            if (Ring.FullCount > 0)
            {
                continue; // It became full meanwhile.
            }

            if (noRoom is not null)
            {
                throw noRoom;
            }

            if (_context.Committer.IsOutOfRoom)
            {
                _context.Committer.RoomChanged(noRoomBecause: null);
            }

            if (_context.Reserve.Refusal is null)
            {
                Ring.KeepSpare();
            }

            return;
        }
    }

    /// <summary>Entries are refused before the volume is full, and taken again once there is space.</summary>
    private void LookForRoom()
    {
        bool hasChanged = _context.Reserve.Look();
        if (_context.Reserve.Refusal is { } refusal)
        {
            if (hasChanged)
            {
                _context.Log.RoomLacks(refusal.Message);
            }

            _context.Events.Watched?.Raise(new EngineEvent.RoomLacking(refusal));
            _ = _retry.Change(Limits.RoomRetryDelay, Timeout.InfiniteTimeSpan);
        }
        else if (hasChanged)
        {
            _context.Log.RoomIsBack();
        }
    }

    /// <summary>What is transiently in the way of a next file, null when nothing is.</summary>
    private StorageException? PrepareNext()
    {
        try
        {
            if (IsNextDue && !Ring.IsNextReady && Ring.TryPrepare())
            {
                _context.Committer.RoomChanged(noRoomBecause: null);
            }

            return null;
        }
        catch (StorageException fault) when (fault.IsTransient)
        {
            return fault;
        }
    }

    /// <summary>Between two pieces of a pack. Appends do not wait for its end while the ring has another file for them.</summary>
    private void BetweenPieces()
    {
        if (_context.Committer.IsRingShort || _context.Committer.IsStarved)
        {
            _ = PrepareNext(); // What is in its way is met again after the pack.
        }

        _flushes.GiveWay();
        Rest();
    }

    /// <summary>
    /// Leaves the disk to the flushes of the journal for a moment, which wait behind a pack that is written at once. Not when the journal may need the file soon.
    /// </summary>
    private void Rest()
    {
        bool isNextLacking = _context.Writer.IsNextWanted && !Ring.IsNextReady;
        if (_hasTime && !isNextLacking && Ring.FullCount <= 1)
        {
            _ = _worker.Pause(Limits.PackRest);
        }
    }

    /// <summary>A file that took longer to fill than its pack takes with rests leaves time for them; under more load the pack is written at once.</summary>
    private bool HasTime()
    {
        TimeSpan since = _context.Time.GetElapsedTime(_packedAt);
        _packedAt = _context.Time.GetTimestamp();
        return since > Limits.PackRest * (Ring.FileBytes / Limits.PackWriteBytes);
    }

    /// <summary>
    /// Makes the pack's record durable. Files are kept behind a fast writer, and a flush by the committer would stop its appends until the disk has caught up:
    /// so this thread flushes, beside them.
    /// </summary>
    private void Publish(WrittenPack pack)
    {
        PublishPackCommand publication = new(pack.Body, _context.Catalog, flushes: !pack.IsKept);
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
        _hasTime = HasTime();
        WrittenPack? pack = _history.Write(full, BetweenPieces);
        if (pack is not null)
        {
            Publish(pack);
        }
        else
        {
            // Nothing to pack, but what says so must be on disk before the file is reused: the checkpoint that replaces its other records, and a cut that
            // is in force already while its group is still being written. So the flush has its turn behind that group.
            JournalCommand flush = JournalCommand.Flush();
            _context.Committer.EnqueueUrgent(flush);
            _ = SyncWait.For(flush.Done);
        }

        _keptLast = pack is { IsKept: true };
        _history.Retire(full, pack);
        _context.AfterHistoryChanged?.Invoke();
    }
}
