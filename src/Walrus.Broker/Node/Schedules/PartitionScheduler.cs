using Microsoft.Extensions.Logging;
using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Storage;

namespace Walrus.Broker.Node.Schedules;

/// <summary>A scheduler's state after a round. Every record below <paramref name="Start"/> is delivered.</summary>
internal sealed record SchedulerStatus(Offset Start, long Pending, long? NextDue, bool IsComplete, string? Problem)
{
    /// <summary>The timestamp since which every round has failed, or null.</summary>
    public long? FailingSince { get; init; }

    /// <summary>The timestamp since which one open transaction has hidden the later records, which may be due. Otherwise null.</summary>
    public long? BlockedSince { get; init; }
}

/// <summary>
/// Delivers the due records of one partition, on its leader. Each round reads briefly, appends one batch to the target, and then appends
/// a checkpoint. A crash between the two appends repeats that batch.
/// </summary>
internal sealed partial class PartitionScheduler(ScheduleContext context, PartitionId partition)
{
    /// <summary>Bounds the next leader's search for the newest checkpoint.</summary>
    private const int OffsetsPerCheckpoint = 10_000;

    /// <summary>From this many steps, due records are delivered before the scan continues, which merges the steps.</summary>
    private const int StepsBeforeDraining = 32;

    private static readonly TimeSpan ReadSlice = TimeSpan.FromMilliseconds(20);

    /// <summary>How long the first scan holds back deliveries, so that the records that fell due in a failover leave in order.</summary>
    private static readonly TimeSpan FirstScanMax = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RetryMax = TimeSpan.FromSeconds(1);

    /// <summary>Timers do not follow a corrected clock, so pending records are checked at least this often.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(10);

    private readonly ScheduleLog _log = new(context, partition);
    private readonly ChangeSignal _woken = new();
    private volatile SchedulerStatus _status = new(Offset.Zero, 0, null, IsComplete: false, null);
    private TaskCompletionSource? _flush;
    private TaskCompletionSource? _flushing;
    private ScheduleTable? _table;
    private long? _firstScanBegan;
    private PartitionRead _lastScan;
    private Offset _checkpointAt;
    private LastCopy? _lastCopy;
    private (Offset At, long Since)? _blocked;
    private bool _matchesTarget;
    private bool _needsCheckpoint;
    private (long Bytes, long CachedBytes) _memory;
    private long? _loggedAt;

    public SchedulerStatus Status => _status;

    private bool IsScanned => _lastScan.Status == PartitionReadStatus.AtEnd;

    public void Wake() => _woken.Raise();

    /// <summary>Delivers the records that are pending now, whether or not they are due.</summary>
    public Task FlushAsync()
    {
        TaskCompletionSource request = new(TaskCreationOptions.RunContinuationsAsynchronously);
        request = Interlocked.CompareExchange(ref _flush, request, null) ?? request;
        Wake();
        return request.Task;
    }

    /// <summary>A batch in flight and its checkpoint ignore <paramref name="stop"/>, so a planned leader change repeats nothing.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        using IPartitionWatch watch = context.Committed.Watch();
        watch.Add(partition);
        Backoff backoff = new(Limits.GroupWatchPause, RetryMax, static () => 0);
        try
        {
            while (true)
            {
                Task woken = _woken.Next();
                _ = watch.TakeChanged();
                Result<TimeSpan> round = await RunRoundAsync(stop);
                Report(round.Error);
                TimeSpan retry = backoff.Next(wasStable: round.Error is null);
                await (round.Error is null ? WaitAsync(round.Value, [woken, watch.Changed], stop) : WaitAsync(retry, [woken], stop));
            }
        }
        finally
        {
            context.Memory.Update(_memory, default);
        }
    }

    /// <summary>Returns how long to wait for the next round if no record arrives.</summary>
    private async Task<Result<TimeSpan>> RunRoundAsync(CancellationToken stop)
    {
        ClusterMetadata state = context.View.State;
        if (state.FindTopic(partition.Topic) is not { } topic || ScheduleSettings.Of(topic.Configuration) is not { } settings)
        {
            return RetryMax;
        }

        TopicMetadata? target = settings.FindObstacle(state, topic) is null ? state.FindTopic(settings.Target) : null;
        if ((await PrepareAsync(topic, target, settings, stop) ?? await SaveAsync(topic)) is { } unprepared)
        {
            return unprepared;
        }

        if (await context.Clock.ReadAsync() is not { } now)
        {
            return BrokerError.Unavailable("too few nodes respond to confirm the time");
        }

        ScheduleTable table = _table!;
        bool mayDeliver = target is not null;
        ScheduleWindow window = new(Advance(now), mayDeliver ? context.Memory.ShareOf(table.CachedBytes) : 0);

        // A paused topic gets no checkpoints, because a restore or a mirror may rely on its end offset.
        _needsCheckpoint = mayDeliver && table.Position - _checkpointAt > OffsetsPerCheckpoint;

        // Cached records are delivered even while others cannot be read.
        BrokerError? unread = await ReadAsync(table, window, stop);
        bool isWarm = _firstScanBegan is not { } began || context.Time.GetElapsedTime(began) > FirstScanMax;
        if (((mayDeliver && isWarm ? await DeliverAsync(table, topic, target!) : null) ?? unread) is { } error)
        {
            return error;
        }

        if (table.Earliest == DueKey.None)
        {
            Interlocked.Exchange(ref _flushing, null)?.SetResult();
        }

        return !IsScanned ? TimeSpan.Zero
            : table.Earliest == DueKey.None ? Timeout.InfiniteTimeSpan
            : !mayDeliver ? RetryMax
            : TimeSpan.FromMilliseconds(Math.Clamp(table.NextTime(window) - Advance(context.Clock.Now), 0, WaitMax.TotalMilliseconds));
    }

    /// <summary>During a flush, every record is due.</summary>
    private long Advance(long now) => _flushing is null ? now : ScheduledRecords.TimeMax;

    /// <summary>Starts a scan if there is no table, if the delay has changed, or if an operator has deleted pending records.</summary>
    private async Task<BrokerError?> PrepareAsync(
        TopicMetadata topic, TopicMetadata? target, ScheduleSettings settings, CancellationToken stop)
    {
        Offset start = topic.Find(partition.Number)!.Start;
        if (target is not null && !_matchesTarget)
        {
            // A table that was built without a usable target has only counted records.
            (_table, _matchesTarget) = (null, true);
        }

        if (_table is not null && _table.DelayMs == settings.DelayMs && start <= _table.Progress.Start)
        {
            return null;
        }

        _matchesTarget &= _table is not null || target is not null;
        Result<Checkpoint> found = _table is null
            ? await _log.FindCheckpointAsync(topic, target, stop)
            : new Checkpoint(_table.Progress, _checkpointAt, _lastCopy);
        if (found.Error is null)
        {
            _table = new ScheduleTable(found.Value.Progress.RaiseTo(start), settings.DelayMs);
            _lastCopy = found.Value.LastCopy;
            (_checkpointAt, _lastScan, _firstScanBegan) = (found.Value.At, default, context.Time.GetTimestamp());
        }

        return found.Error;
    }

    private async Task<BrokerError?> ReadAsync(ScheduleTable table, ScheduleWindow window, CancellationToken stop)
    {
        // A flush does not scan, because it must not deliver what a consumer schedules in response.
        bool isDraining = _flushing is not null || table.Progress.Steps.Length >= StepsBeforeDraining;
        bool scans = !(isDraining && window.CacheBytes > 0 && table.Earliest.Time <= window.Now);
        (long began, TaskCompletionSource? flush) = (context.Time.GetTimestamp(), Volatile.Read(ref _flush));
        BrokerError? error = null;
        _lastScan = default;
        do
        {
            if (scans)
            {
                Result<PartitionRead> read = await _log.ReadAsync(table.Position, (records, end) => table.Scan(records, end, window), stop);
                (error, _lastScan) = (read.Error, read.Error is null ? read.Value : default);
                scans = !IsScanned;
            }

            if (table.BeginReload(window) is { } from)
            {
                Result<PartitionRead> read = await _log.ReadAsync(from, (records, end) => table.Reload(records, end, window), stop);
                error ??= read.Error ?? (read.Value.Next == from ? BrokerError.Unavailable($"offset {from} is not readable yet") : null);
            }
            else if (!scans)
            {
                break;
            }
        }
        while (error is null && context.Time.GetElapsedTime(began) < ReadSlice);

        _firstScanBegan = scans ? _firstScanBegan : null;
        _flushing ??= IsScanned && flush is not null ? Interlocked.Exchange(ref _flush, null) : null;
        return error;
    }

    private async Task<BrokerError?> DeliverAsync(ScheduleTable table, TopicMetadata topic, TopicMetadata target)
    {
        IEnumerable<Entry> due = table.PeekDue(Advance(context.Clock.Now));
        ClusterMetadata state = context.View.State;

        // The round may have read records that were produced after a pause, or a new delay or target. The next round applies those.
        if (due.FirstOrDefault() is not { } first || state.FindTopic(topic.Id)?.Configuration != topic.Configuration)
        {
            return null;
        }

        if (state.FindPartition(partition) is not { } log || OwnershipRules.Held(state, log, context.View.Own) is null)
        {
            return BrokerError.Unavailable("the partition's leader is changing");
        }

        Result<AppendedBatch> appended = await context.Append(target, partition.Number.Value, due.Select(CopyOf));
        if (appended.Error is { } error)
        {
            return error with { Message = $"cannot deliver the batch of offset {first.Offset} to {target.Name}: {error.Message}" };
        }

        (Offset offset, int count) = appended.Value;
        _lastCopy = LastCopy.Of(target.Uuid.Value, CopyOf(due.ElementAt(count - 1)) with { Offset = new Offset(offset.Value + count - 1) });
        table.Complete(count);
        _needsCheckpoint = true;
        return await SaveAsync(topic);

        Entry CopyOf(Entry record) => ScheduledRecords.CopyOf(record, topic.Uuid, partition.Number);
    }

    private async Task<BrokerError?> SaveAsync(TopicMetadata topic)
    {
        if (!_needsCheckpoint)
        {
            return null;
        }

        if ((await context.Append(topic, partition.Number.Value, [_table!.Progress.ToCheckpoint(_lastCopy)])).Error is { } error)
        {
            return error with { Message = $"cannot store which records are delivered: {error.Message}" };
        }

        (_needsCheckpoint, _checkpointAt) = (false, Offset.Max(_checkpointAt, _table.Position));
        return null;
    }

    private void Report(BrokerError? error)
    {
        (long, long) memory = (_table?.Bytes ?? 0, _table?.CachedBytes ?? 0);
        context.Memory.Update(_memory, memory);
        _memory = memory;
        string? problem = error?.Message ?? (_lastScan.Undecided is { } open ? $"offsets from {open} wait for an open transaction" : null);
        _blocked = _lastScan.Undecided is not { } at ? null : _blocked?.At == at ? _blocked : (at, context.Time.GetTimestamp());
        _status = new SchedulerStatus(
            _matchesTarget && _table is not null ? _table.Progress.Start : Offset.Zero,
            _table?.Pending ?? 0,
            _table?.Earliest is { } next && next != DueKey.None ? next.Time : null,
            IsComplete: IsScanned && _lastScan.Undecided is null,
            problem is null ? null : $"partition {partition.Number}: {problem}")
        {
            BlockedSince = _blocked?.Since,
            FailingSince = error is null ? null : _status.FailingSince ?? context.Time.GetTimestamp(),
        };

        // Rounds fail briefly in every failover.
        if (_status.FailingSince is { } since && context.Time.GetElapsedTime(Math.Max(since, _loggedAt ?? since)) > WaitMax)
        {
            _loggedAt = context.Time.GetTimestamp();
            LogFailing(context.Log, partition, error!.Message);
        }
    }

    private async Task WaitAsync(TimeSpan timeout, Task[] events, CancellationToken stop)
    {
        if (timeout != TimeSpan.Zero)
        {
            using CancellationTokenSource ended = CancellationTokenSource.CreateLinkedTokenSource(stop);
            _ = await Task.WhenAny([Task.Delay(timeout, context.Time, ended.Token), .. events]);
            await ended.CancelAsync();
        }

        await Task.Yield();
        stop.ThrowIfCancellationRequested();
    }

    [LoggerMessage(2330, LogLevel.Warning, "The scheduled records of {Partition} stay pending, and their delivery is retried: {Reason}")]
    private static partial void LogFailing(ILogger logger, PartitionId partition, string reason);
}
