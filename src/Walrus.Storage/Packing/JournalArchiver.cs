using Walrus.Storage.Journal;
using Walrus.Storage.Telemetry;
using Walrus.Storage.Workers;

namespace Walrus.Storage.Packing;

/// <summary>
/// Keeps the ring turning, on a thread of its own: gets the next file ready in time, makes history of full files and frees those that were packed. When the disk has no room
/// it tells the waiters, and retries.
/// </summary>
internal sealed class JournalArchiver : IDisposable
{
    private readonly JournalRing _ring;
    private readonly JournalWriter _writer;
    private readonly Committer _committer;
    private readonly HistoryWriter _history;
    private readonly Func<WrittenPack, PublishPackCommand> _publication;
    private readonly KeeperServices _services;
    private readonly EngineWorker _worker;
    private readonly ITimer _retry;
    private volatile bool _stopping;
    private volatile bool _isPaused;
    private bool _isRoomLacking;
    private bool _hasTime;
    private long _packedAt;

    public JournalArchiver(
        JournalRing ring, JournalWriter writer, Committer committer, HistoryWriter history, Func<WrittenPack, PublishPackCommand> publication, KeeperServices services)
    {
        _ring = ring;
        _writer = writer;
        _committer = committer;
        _history = history;
        _publication = publication;
        _services = services;
        _worker = services.Workers.Create("walrus-keeper", Round);
        _packedAt = services.Time.GetTimestamp();
        _retry = services.Time.CreateTimer(_ => Retry(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public void Start()
    {
        LookForRoom();
        _worker.Start();
        _worker.Wake(); // For the spare file.
    }

    /// <summary>After each group: wakes the keeper when there may be something to do. Cheap.</summary>
    public void Notice(bool isStarved)
    {
        if (isStarved || _ring.FullCount > 0 || (_writer.IsNextWanted && !_ring.IsNextReady))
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
            if (fault is not DiskFullException full || _services.Reserve.Met(full))
            {
                _services.Log.RoomLacks(fault.Message);
            }

            _services.Events.Watched?.Raise(new EngineEvent.RoomLacking(fault));
            _isRoomLacking = true;
            _committer.RoomChanged(noRoomBecause: fault);
            _isPaused = true;
            _ = _retry.Change(Limits.RoomRetryDelay, Timeout.InfiniteTimeSpan);
        }
        catch (EngineFailedException)
        {
            return false;
        }
        catch (Exception fault)
        {
            _services.Health.Fail(fault as StorageException ?? new InternalFaultException(fault));
            _committer.RoomChanged(noRoomBecause: null);
            return false;
        }

        return !_stopping;
    }

    private void Work()
    {
        while (!_stopping)
        {
            StorageException? noRoom = PrepareNext();
            if (_ring.OldestFull is { } full)
            {
                // Also when there was no room for a file more: packing may free one.
                Pack(full);
                LookForRoom();
                continue;
            }

            if (noRoom is not null)
            {
                throw noRoom;
            }

            ClearRoomLack();
            if (_services.Reserve.Refusal is null)
            {
                _ring.KeepSpare();
            }

            return;
        }
    }

    /// <summary>Entries are refused before the volume is full, and taken again once there is space.</summary>
    private void LookForRoom()
    {
        if (_services.Reserve.Look())
        {
            _services.Log.RoomChanged(_services.Reserve.Refusal?.Message);
        }

        if (_services.Reserve.Refusal is { } refusal)
        {
            _services.Events.Watched?.Raise(new EngineEvent.RoomLacking(refusal));
            _ = _retry.Change(Limits.RoomRetryDelay, Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>What is transiently in the way of a next file, null when nothing is.</summary>
    private StorageException? PrepareNext()
    {
        try
        {
            if ((_writer.IsNextWanted || _committer.IsStarved) && !_ring.IsNextReady && _ring.TryPrepare())
            {
                _isRoomLacking = false;
                _committer.RoomChanged(noRoomBecause: null);
            }

            return null;
        }
        catch (StorageException fault) when (fault.IsTransient)
        {
            return fault;
        }
    }

    /// <summary>All work is done: what was in the way before must not be the reason for a later refusal.</summary>
    private void ClearRoomLack()
    {
        if (_isRoomLacking)
        {
            _isRoomLacking = false;
            _committer.RoomChanged(noRoomBecause: null);
        }
    }

    /// <summary>
    /// Between two pieces of a pack: leaves the disk to the flushes of the journal for a moment, which wait behind a pack that is written at once. Not when the journal may need the file soon.
    /// </summary>
    private void Rest()
    {
        bool isNextLacking = _writer.IsNextWanted && !_ring.IsNextReady;
        if (_hasTime && !isNextLacking && _ring.FullCount <= 1)
        {
            _ = _worker.Pause(Limits.PackRest);
        }
    }

    /// <summary>A file that took longer to fill than its pack takes with rests leaves time for them; under more load the pack is written at once.</summary>
    private bool HasTime()
    {
        TimeSpan since = _services.Time.GetElapsedTime(_packedAt);
        _packedAt = _services.Time.GetTimestamp();
        return since > Limits.PackRest * (_ring.FileBytes / Limits.PackWriteBytes);
    }

    /// <summary>
    /// Makes the pack's record durable. Files are kept behind a fast writer, and a flush by the committer would stop its appends until the disk has caught up: so this thread flushes, beside them.
    /// </summary>
    private void Publish(WrittenPack pack)
    {
        PublishPackCommand publication = _publication(pack);
        _committer.EnqueueUrgent(publication);
        _ = SyncWait.For(publication);
        if (!publication.NeedsFlush)
        {
            _services.Flusher.Flush();
            _committer.Submit(JournalCommand.FlushMark(), mayRunHere: false);
        }
    }

    private void Pack(JournalFile full)
    {
        _hasTime = HasTime();
        if (_history.Write(full, Rest) is { } pack)
        {
            Publish(pack);
            pack.MoveLayouts();
            _services.Events.Watched?.Raise(pack.Published());
            if (pack.IsKept)
            {
                _ring.Keep(full);
                _services.AfterPack();
                return;
            }
        }
        else
        {
            // Nothing to pack, but what says so must be on disk before the file is reused: the checkpoint that replaces its other records, and a cut that
            // is in force already while its group is still being written. So the flush has its turn behind that group.
            JournalCommand flush = JournalCommand.Flush();
            _committer.EnqueueUrgent(flush);
            _ = SyncWait.For(flush);
        }

        _ring.Release(full);
        _services.Events.Watched?.Raise(full.Reclaimed());
        _services.AfterPack();
    }
}

/// <summary>What the keeper needs besides its collaborators in the journal.</summary>
internal sealed record KeeperServices(EngineHealth Health, TimeProvider Time, StorageLog Log, EngineEvents Events)
{
    /// <summary>Flushes the journal beside appends.</summary>
    public required Flusher Flusher { get; init; }

    /// <summary>What entries may not take of the volume.</summary>
    public required DiskReserve Reserve { get; init; }

    /// <summary>Where the keeper works.</summary>
    public required EngineWorkers Workers { get; init; }

    /// <summary>Called when a full file has become free. Must not block.</summary>
    public required Action AfterPack { get; init; }
}
