using Walrus.Cluster.Queues;
using Walrus.Storage;

namespace Walrus.Cluster.Schedules;

/// <summary>
/// Decides what the leader of a schedule topic's partition does next (docs/internals/decisions/0074-scheduler-state-machine.md). Each round
/// reads briefly, appends one batch to the target, and then appends a checkpoint. A crash between the two appends repeats that batch.
/// No I/O; not thread-safe.
/// </summary>
internal sealed class ScheduleMachine(ScheduleMemory.Account memory)
{
    /// <summary>The size of a read or a batch, unless one record is larger.</summary>
    public const int BatchBytes = 256 * 1024;

    /// <summary>A record is held in the read buffer, the cache, the encoded batch and the append.</summary>
    private const int CopiesPerRecord = 4;

    /// <summary>From this many steps, due records are delivered before the scan continues, which merges the steps.</summary>
    private const int StepsBeforeDraining = 32;

    private static readonly TimeSpan ReadSlice = TimeSpan.FromMilliseconds(20);

    /// <summary>How long the first scan holds back deliveries, so that the records that fell due in a failover leave in order.</summary>
    private static readonly TimeSpan FirstScanMax = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RetryMax = TimeSpan.FromSeconds(1);

    /// <summary>Timers do not follow a corrected clock, so pending records are checked at least this often.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(10);

    private readonly Backoff _backoff = new(ActiveQueue.GroupWatchPause, RetryMax, static () => 0);
    private Round _round = new(BatchBytes);
    private Loaded? _loaded;
    private Flush _flush;

    private enum Flush
    {
        None,
        Scanning,
        Delivering,
    }

    private enum ReadOutcome
    {
        NotRead,
        Records,
        AtEnd,
        Failed,
    }

    public SchedulerStatus Status { get; private set; } = new();

    public bool IsFlushing => _flush != Flush.None;

    /// <summary>The time up to which records are due. During a flush, every record is due.</summary>
    private long DueTime => _flush == Flush.Delivering ? ScheduledRecords.TimeMax : _round.Facts.Now;

    /// <summary>Begins to deliver the records that are pending now, whether or not they are due. Call it between rounds.</summary>
    public void BeginFlush() => _flush = Flush.Scanning;

    /// <summary>Returns the memory that the host must hold until the round is over.</summary>
    public long BeginRound()
    {
        _round = new Round(BatchBytes + (_loaded?.Table.LargestBytes ?? 0));
        return CopiesPerRecord * _round.DueBytes;
    }

    public ScheduleAction Next(in ScheduleFacts facts)
    {
        _round.Facts = facts;
        _round.Began ??= facts.Elapsed;
        if (_round.IsAborted)
        {
            return EndRound();
        }

        // A table that was built without a usable target has only counted records.
        if (_loaded is null || (facts.MayDeliver && !_loaded.Checkpoints.MatchesTarget))
        {
            return new ScheduleAction.LoadCheckpoint();
        }

        // The delay or the target's rules have changed, or an operator has deleted pending records.
        ScheduleTable table = _loaded.Table;
        if (table.DelayMs != facts.DelayMs || table.RejectedFaults != facts.Rejected || table.Progress.Start < facts.LogStart)
        {
            table = StartScan(table.Progress, _loaded.Checkpoints);
        }

        if (_loaded.Checkpoints.NeedsSave(table.Position, facts.MayDeliver))
        {
            return new ScheduleAction.SaveCheckpoint(_loaded.Checkpoints.Encode(table.Progress), _round.HasDelivered);
        }

        if (_round.HasDelivered)
        {
            return EndRound();
        }

        ScheduleAction? next = NextRead(table) ?? NextDelivery(_loaded);
        return next ?? EndRound();
    }

    public void OnLoaded(Checkpoint found) => StartScan(found.Progress, new CheckpointTracker(found, _round.Facts.MayDeliver));

    /// <summary>Takes the records of a <see cref="ScheduleAction.Scan"/>. Their values may be borrowed.</summary>
    public void OnScanned(in PartitionRead read)
    {
        ScheduleTable table = _loaded!.Table;
        table.Scan(read.Entries, read.Next, ReserveWindow(table, read.Entries));
        _loaded.Checkpoints.OnScanned(read.Entries);
        _round.Undecided = read.Undecided;
        _round.Scan = read.Status == PartitionReadStatus.AtEnd ? ReadOutcome.AtEnd : ReadOutcome.Records;
        if (_round.Scan == ReadOutcome.AtEnd)
        {
            _loaded.HoldsBackUntil = TimeSpan.MinValue;
            _flush = _flush == Flush.Scanning ? Flush.Delivering : _flush;
        }
    }

    /// <summary>Takes the records of a <see cref="ScheduleAction.Reload"/>. Their values may be borrowed.</summary>
    public void OnReloaded(in PartitionRead read)
    {
        ScheduleTable table = _loaded!.Table;
        table.Reload(read.Entries, read.Next, ReserveWindow(table, read.Entries));
        _round.Reload = ReadOutcome.Records;
    }

    /// <summary>The target has acknowledged the first <paramref name="count"/> records of a <see cref="ScheduleAction.Deliver"/>.</summary>
    public void OnDelivered(int count, LastCopy last)
    {
        _loaded!.Table.Complete(count);
        _loaded.Checkpoints.OnDelivered(last);
        _round.HasDelivered = true;
    }

    public void OnSaved(Offset at) => _loaded!.Checkpoints.OnSaved(at);

    /// <summary>A failed read does not end the round, so that cached records are delivered while others cannot be read.</summary>
    public void OnFailed(ScheduleAction action, string reason)
    {
        _round.Error = reason;
        switch (action)
        {
            case ScheduleAction.Scan:
                _round.Scan = ReadOutcome.Failed;
                break;
            case ScheduleAction.Reload:
                _round.Reload = ReadOutcome.Failed;
                break;
            default:
                _round.IsAborted = true;
                break;
        }
    }

    /// <summary>Ends the round, because the host cannot provide the facts.</summary>
    public ScheduleAction.Wait Abort(TimeSpan elapsed, string reason)
    {
        _round.Facts = _round.Facts with { Elapsed = elapsed };
        _round.Error = reason;
        return EndRound();
    }

    private ScheduleTable StartScan(ScheduleProgress progress, CheckpointTracker checkpoints)
    {
        ScheduleFacts facts = _round.Facts;
        ScheduleTable table = new(progress.RaiseTo(facts.LogStart), facts.DelayMs, facts.Rejected);
        _loaded = new Loaded(table, checkpoints) { HoldsBackUntil = facts.Elapsed + FirstScanMax };
        _flush = _flush == Flush.Delivering ? Flush.Scanning : _flush;
        _round.Scan = ReadOutcome.NotRead;
        return table;
    }

    /// <summary>A round scans once and reloads one block even if that exceeds its time, so that neither starves the other.</summary>
    private ScheduleAction? NextRead(ScheduleTable table)
    {
        bool hasTime = _round.Facts.Elapsed - _round.Began < ReadSlice;
        bool mayScan = _round.Scan is ReadOutcome.NotRead or ReadOutcome.Records && !IsDraining(table);
        if (mayScan && _round.Scan == ReadOutcome.NotRead)
        {
            return new ScheduleAction.Scan(table.Position);
        }

        // A reload is completed within its round, whose memory may hold its records.
        bool mayReload = _round.Reload == ReadOutcome.NotRead || (_round.Reload == ReadOutcome.Records && (hasTime || table.IsReloading));
        if (mayReload && table.BeginReload(ReserveWindow(table, [])) is { } from)
        {
            return new ScheduleAction.Reload(from);
        }

        return mayScan && hasTime ? new ScheduleAction.Scan(table.Position) : null;
    }

    private ScheduleAction.Deliver? NextDelivery(Loaded loaded)
    {
        ScheduleTable table = loaded.Table;
        bool isHeldBack = _round.Facts.Elapsed < loaded.HoldsBackUntil && !IsDraining(table);
        if (!_round.Facts.MayDeliver || isHeldBack)
        {
            return null;
        }

        // If this round has found a record that is larger than its memory, the next round delivers it.
        IEnumerable<Entry> due = table.PeekDue(DueTime);
        if (table.LargestBytes > _round.DueBytes || !due.Any())
        {
            return null;
        }

        return new ScheduleAction.Deliver(due, CopiesPerRecord * Math.Min(_round.DueBytes, table.CachedBytes));
    }

    /// <summary>Whether due records leave before the scan continues. A flush must not deliver what consumers schedule next.</summary>
    private bool IsDraining(ScheduleTable table) =>
        _round.Facts.MayDeliver && table.Earliest.Time <= DueTime
        && (_flush == Flush.Delivering || table.Progress.Steps.Length >= StepsBeforeDraining);

    /// <summary>Reserves the partition's share for these records. Due records may use the round's memory if the share is smaller.</summary>
    private ScheduleWindow ReserveWindow(ScheduleTable table, IReadOnlyList<Entry> records)
    {
        if (!_round.Facts.MayDeliver)
        {
            return new ScheduleWindow(DueTime, CacheBytes: 0);
        }

        long share = memory.Reserve(table.CachedBytes + records.Sum(static record => record.HeapBytes()));
        return new ScheduleWindow(DueTime, table.Earliest.Time <= DueTime ? Math.Max(share, _round.DueBytes) : share);
    }

    private ScheduleAction.Wait EndRound()
    {
        TimeSpan timeout = _backoff.Next(wasStable: _round.Error is null);
        if (_loaded?.Table is { } table)
        {
            if (_round.Error is null && _flush == Flush.Delivering && table.Earliest == DueKey.None)
            {
                _flush = Flush.None;
            }

            ScheduleWindow window = new(DueTime, _round.Facts.MayDeliver ? memory.Reserve(table.CachedBytes) : 0);
            table.Evict(window);
            memory.Settle(table.CachedBytes, table.IndexBytes);
            timeout = _round.Error is null ? TimeToNextRound(table, window) : timeout;
        }

        Status = Describe();
        return new ScheduleAction.Wait(timeout, HasFailed: _round.Error is not null);
    }

    private TimeSpan TimeToNextRound(ScheduleTable table, ScheduleWindow window)
    {
        if (_round.Scan != ReadOutcome.AtEnd)
        {
            return TimeSpan.Zero;
        }

        if (table.Pending == 0)
        {
            return Timeout.InfiniteTimeSpan;
        }

        // A change of the target does not wake the scheduler, so records that wait for one are checked often.
        if (!_round.Facts.MayDeliver)
        {
            return RetryMax;
        }

        TimeSpan max = table.Rejected.Count > 0 ? RetryMax : WaitMax;
        return TimeSpan.FromMilliseconds(Math.Clamp(table.NextTime(window) - window.Now, 0, max.TotalMilliseconds));
    }

    private SchedulerStatus Describe()
    {
        TimeSpan now = _round.Facts.Elapsed;
        SchedulerStatus status = new()
        {
            IsComplete = _round.Scan == ReadOutcome.AtEnd && _round.Undecided is null,
            Failure = _round.Error is { } reason ? (reason, Status.Failure?.Since ?? now) : null,
        };
        if (_round.Undecided is { } open)
        {
            status = status with { Blocked = Status.Blocked?.At == open ? Status.Blocked : (open, now) };
        }

        if (_loaded is not var (table, checkpoints))
        {
            return status;
        }

        return status with
        {
            Start = checkpoints.MatchesTarget ? table.Progress.Start : Offset.Zero,
            Pending = table.Pending,
            NextDue = table.NextDue,
            Rejected = table.Rejected,
        };
    }

    private sealed record Loaded(ScheduleTable Table, CheckpointTracker Checkpoints)
    {
        /// <summary>The monotonic time until which the table's first scan holds back deliveries.</summary>
        public TimeSpan HoldsBackUntil { get; set; }
    }

    /// <summary>What has happened in the current round.</summary>
    private sealed class Round(long dueBytes)
    {
        /// <summary>The size of the due records that the round's memory can hold.</summary>
        public long DueBytes => dueBytes;

        /// <summary>The facts on which the last action was chosen.</summary>
        public ScheduleFacts Facts { get; set; }

        public TimeSpan? Began { get; set; }

        public ReadOutcome Scan { get; set; }

        /// <summary>The open transaction at which the scan has stopped.</summary>
        public Offset? Undecided { get; set; }

        public ReadOutcome Reload { get; set; }

        public bool HasDelivered { get; set; }

        public bool IsAborted { get; set; }

        public string? Error { get; set; }
    }
}
