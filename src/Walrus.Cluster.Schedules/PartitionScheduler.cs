using Microsoft.Extensions.Logging;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Cluster.Schedules;

/// <summary>Performs the I/O that a partition's <see cref="ScheduleMachine"/> requests, during one leader epoch.</summary>
internal sealed partial class PartitionScheduler
{
    /// <summary>Rounds fail briefly in every failover, so only a longer failure is logged.</summary>
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(10);

    private readonly ScheduleContext _context;
    private readonly PartitionId _partition;
    private readonly LeaderEpoch _epoch;
    private readonly ScheduleLog _log;
    private readonly ScheduleMemory.Account _memory;
    private readonly ScheduleMachine _machine;
    private readonly ChangeSignal _woken = new();
    private TaskCompletionSource? _requestedFlush;
    private TimeSpan _loggedAt = TimeSpan.MinValue;

    public PartitionScheduler(ScheduleContext context, PartitionId partition, LeaderEpoch epoch)
    {
        _context = context;
        _partition = partition;
        _epoch = epoch;
        _log = new ScheduleLog(context, partition);
        _memory = new ScheduleMemory.Account(context.Memory);
        _machine = new ScheduleMachine(_memory);
    }

    public PartitionNumber Number => _partition.Number;

    /// <summary>An immutable snapshot, which any thread may read.</summary>
    public SchedulerStatus Status => _machine.Status;

    private TimeSpan Elapsed => _context.Time.GetElapsedTime(0);

    public void Wake() => _woken.Raise();

    /// <summary>Delivers the records that are pending now, whether or not they are due.</summary>
    public Task FlushAsync()
    {
        TaskCompletionSource request = new(TaskCreationOptions.RunContinuationsAsynchronously);
        request = Interlocked.CompareExchange(ref _requestedFlush, request, null) ?? request;
        Wake();
        return request.Task;
    }

    /// <summary>A batch in flight and its checkpoint ignore <paramref name="stop"/>, so a planned leader change repeats nothing.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        using IPartitionWatch watch = _context.Committed.Watch();
        watch.Add(_partition);
        TaskCompletionSource? flush = null;
        try
        {
            while (true)
            {
                Task woken = _woken.Next();
                _ = watch.TakeChanged();
                flush ??= TakeFlush();
                ScheduleAction.Wait wait = await RunRoundAsync(stop);
                LogLastingFailure();
                if (flush is not null && !_machine.IsFlushing)
                {
                    flush.SetResult();
                    flush = null;
                    Wake(); // Another flush may have been requested during this one.
                }

                await WaitAsync(wait.Timeout, wait.HasFailed ? [woken] : [woken, watch.Changed], stop);
            }
        }
        finally
        {
            _memory.Settle(cachedBytes: 0, indexBytes: 0);
        }
    }

    private TaskCompletionSource? TakeFlush()
    {
        TaskCompletionSource? request = Interlocked.Exchange(ref _requestedFlush, null);
        if (request is not null)
        {
            _machine.BeginFlush();
        }

        return request;
    }

    private async Task<ScheduleAction.Wait> RunRoundAsync(CancellationToken stop)
    {
        using MemoryLease lease = await _context.Memory.AcquireAsync(_machine.BeginRound(), stop);
        while (true)
        {
            if (await _context.Clock.ReadAsync() is not { } now)
            {
                return _machine.Abort(Elapsed, "too few nodes respond to confirm the time");
            }

            // The configs are read after the records, so a record that was produced after a change gets the new configs.
            ClusterMetadata state = _context.View.State;
            if (state.FindTopic(_partition.Topic) is not { } topic || ScheduleSettings.Of(topic.Configuration) is not { } settings)
            {
                return _machine.Abort(Elapsed, "the topic is no longer a schedule topic");
            }

            TopicMetadata? target = settings.FindObstacle(state, topic) is null ? state.FindTopic(settings.Target) : null;
            ScheduleFacts facts = new(Elapsed, now, topic.Find(Number)!.Start, settings.DelayMs, MayDeliver: target is not null)
            {
                Rejected = settings.FindRejectedFaults(state),
            };
            ScheduleAction action = _machine.Next(facts);
            if (action is ScheduleAction.Wait wait)
            {
                return wait;
            }

            string? error = await (action switch
            {
                ScheduleAction.Scan scan => _log.ReadAsync(scan.From, read => _machine.OnScanned(read), stop),
                ScheduleAction.Reload reload => _log.RereadAsync(reload.From, read => _machine.OnReloaded(read), stop),
                ScheduleAction.Deliver batch => DeliverAsync(batch, topic, target!, lease, stop),
                ScheduleAction.SaveCheckpoint checkpoint => SaveAsync(checkpoint, topic, stop),
                _ => LoadAsync(topic, target, stop),
            });
            if (error is not null)
            {
                _machine.OnFailed(action, error);
            }
        }
    }

    private async Task<string?> LoadAsync(TopicMetadata topic, TopicMetadata? target, CancellationToken stop)
    {
        Attempt<Checkpoint> found = await _log.FindCheckpointAsync(topic, target, stop);
        if (found.Error is null)
        {
            _machine.OnLoaded(found.Value!);
        }

        return found.Error;
    }

    private async Task<string?> DeliverAsync(
        ScheduleAction.Deliver batch, TopicMetadata topic, TopicMetadata target, MemoryLease lease, CancellationToken stop)
    {
        // An unavailable target delays the append for seconds. Other partitions get the memory that the batch does not need.
        lease.Resize(batch.RoundBytes);
        if (await ConfirmLeadershipAsync(stop) is { } replaced)
        {
            return replaced;
        }

        Attempt<AppendedBatch> appended = await _context.Append(target, Number.Value, batch.Records.Select(CopyOf));
        if (appended.Error is { } error)
        {
            Offset first = batch.Records.First().Offset;
            return $"cannot deliver the batch of offset {first} to {target.Name}: {error}";
        }

        (Offset baseOffset, int count) = appended.Value;
        Entry last = CopyOf(batch.Records.ElementAt(count - 1)) with { Offset = baseOffset + (count - 1) };
        _machine.OnDelivered(count, LastCopy.Of(target.Uuid.Value, last));
        return null;

        Entry CopyOf(Entry record) => ScheduledRecords.CopyOf(record, topic.Uuid, Number);
    }

    private async Task<string?> SaveAsync(ScheduleAction.SaveCheckpoint checkpoint, TopicMetadata topic, CancellationToken stop)
    {
        if (!checkpoint.FollowsBatch && await ConfirmLeadershipAsync(stop) is { } replaced)
        {
            return replaced;
        }

        Attempt<AppendedBatch> appended = await _context.Append(topic, Number.Value, [checkpoint.Record]);
        if (appended.Error is { } error)
        {
            return $"cannot store which records are delivered: {error}";
        }

        _machine.OnSaved(appended.Value.First);
        return null;
    }

    /// <summary>
    /// A node that was cut off or paused has stale metadata, and any node forwards its appends. Only the replicas know if it still leads.
    /// </summary>
    private async Task<string?> ConfirmLeadershipAsync(CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        bool isConfirmed = await _context.IsLed(_partition, stop);

        // The replicas have confirmed the leader in this node's metadata, which may have changed since the round began.
        ClusterMetadata state = _context.View.State;
        SegmentMetadata? led = state.FindPartition(_partition) is { } log ? OwnershipRules.Held(state, log, _context.View.Own) : null;
        return isConfirmed && led?.LeaderEpoch == _epoch
            ? null
            : ErrorTexts.Unavailable("the partition's leader is changing, or cannot reach a majority of its replicas");
    }

    private void LogLastingFailure()
    {
        TimeSpan now = Elapsed;
        if (Status.Failure is var (reason, since) && now > since + LogInterval && now > _loggedAt + LogInterval)
        {
            _loggedAt = now;
            LogFailing(_context.Log, _partition, reason);
        }
    }

    private async Task WaitAsync(TimeSpan timeout, Task[] events, CancellationToken stop)
    {
        if (timeout != TimeSpan.Zero)
        {
            using CancellationTokenSource ended = CancellationTokenSource.CreateLinkedTokenSource(stop);
            _ = await Task.WhenAny([Task.Delay(timeout, _context.Time, ended.Token), .. events]);
            await ended.CancelAsync();
        }

        await Task.Yield();
        stop.ThrowIfCancellationRequested();
    }

    [LoggerMessage(2330, LogLevel.Warning, "The scheduled records of {Partition} stay pending, and their delivery is retried: {Reason}")]
    private static partial void LogFailing(ILogger logger, PartitionId partition, string reason);
}
