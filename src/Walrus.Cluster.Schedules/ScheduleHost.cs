using Walrus.Cluster.Metadata;
using Walrus.Protocol;

namespace Walrus.Cluster.Schedules;

/// <summary>Runs a scheduler for each schedule topic's partition that this node leads, and deletes their delivered records.</summary>
internal sealed class ScheduleHost
{
    private const int DeletionsAtOnce = 500;

    /// <summary>The time that the previous leader gets to append its last checkpoint.</summary>
    private static readonly TimeSpan TakeoverDelay = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan DeletionInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan FirstReadingRetry = TimeSpan.FromMilliseconds(200);

    private readonly TaskCompletionSource<ScheduleContext> _served = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ChangeSignal _changed = new();
    private readonly List<Task> _tasks = [];
    private volatile Dictionary<(PartitionId Partition, LeaderEpoch Epoch), Running> _running = [];
    private ScheduleContext? _context;
    private ClusterMetadata _seen = ClusterMetadata.Empty;
    private ClusterMetadata _updated = ClusterMetadata.Empty;
    private bool _hasSeenSchedule;

    /// <summary>Connects the services that append and delete records. Until then, records stay pending.</summary>
    public void Serve(ScheduleContext context) => _served.TrySetResult(context);

    public void Reconcile(ClusterMetadata state)
    {
        if (ReferenceEquals(_seen.Topics, state.Topics))
        {
            return;
        }

        _hasSeenSchedule = _hasSeenSchedule || state.TopicsChangedSince(_seen).Any(static one => one.Now.IsSchedule);
        _seen = state;
        if (_hasSeenSchedule)
        {
            _changed.Raise();
        }
    }

    /// <summary>Returns this node's schedulers.</summary>
    public ILookup<TopicId, PartitionScheduler> ByTopic() =>
        _running.ToLookup(static one => one.Key.Partition.Topic, static one => one.Value.Scheduler);

    public ScheduleDocument Describe(PartitionScheduler scheduler)
    {
        SchedulerStatus status = scheduler.Status;
        long stalledMs = status.StalledSince is { } since ? (long)(_context!.Time.GetElapsedTime(0) - since).TotalMilliseconds : 0;
        long overdueMs = Math.Max(stalledMs, _context!.Clock.Now - status.NextDue ?? 0);
        string? problem = status.Problem is null ? null : $"partition {scheduler.Number}: {status.Problem}";
        return new ScheduleDocument("", status.Pending, status.NextDue, overdueMs, status.IsComplete, problem);
    }

    public async Task RunAsync(CancellationToken stop)
    {
        ScheduleContext context = _context = await _served.Task.WaitAsync(stop);
        Task deleting = Task.CompletedTask;
        Task readingClock = Task.CompletedTask;
        try
        {
            while (true)
            {
                Task changed = _changed.Next();
                await UpdateAsync(context, stop);
                if (deleting.IsCompleted && _running.Count > 0)
                {
                    _tasks.Add(deleting = DeleteDeliveredAsync(context, stop));
                }

                if (readingClock.IsCompleted && _hasSeenSchedule && context.View.State.Topics.Values.Any(static one => one.IsSchedule))
                {
                    _tasks.Add(readingClock = ReadClockAsync(context, stop));
                }

                await await Task.WhenAny([changed, .. _tasks]).WaitAsync(stop);
                _tasks.RemoveAll(static task => task.IsCompletedSuccessfully);
            }
        }
        finally
        {
            await Task.WhenAll(_tasks).WaitAsync(StopTimeout, context.Time, CancellationToken.None).Quietly();
        }
    }

    private static async Task RunSchedulerAsync(ScheduleContext context, Running running, bool isTakeover)
    {
        CancellationToken stop = running.Stop.Token;
        try
        {
            await Task.Delay(isTakeover ? TakeoverDelay : TimeSpan.Zero, context.Time, stop);
            await running.Scheduler.RunAsync(stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The next leader continues from the last checkpoint.
        }
    }

    /// <summary>Any node timestamps a schedule topic's records, so a node that leads none of them needs the majority's time too.</summary>
    private static async Task ReadClockAsync(ScheduleContext context, CancellationToken stop)
    {
        long? now = await context.Clock.ReadAsync();
        await Task.Delay(now is null ? FirstReadingRetry : ScheduleClock.RefreshInterval, context.Time, stop);
    }

    private async Task UpdateAsync(ScheduleContext context, CancellationToken stop)
    {
        (ClusterMetadata before, ClusterMetadata state) = (_updated, context.View.State);
        _updated = state;
        if (_running.Count == 0 && !state.TopicsChangedSince(before).Any(static one => one.Now.IsSchedule))
        {
            return;
        }

        Dictionary<(PartitionId, LeaderEpoch), Running> led = [];
        foreach (TopicMetadata topic in state.Topics.Values.Where(static one => one is { IsSchedule: true, IsMirror: false }))
        {
            foreach ((int number, PartitionMetadata log) in topic.Partitions.Index().Where(one => one.Item.Last.Leader == context.View.Own))
            {
                (PartitionId Partition, LeaderEpoch Epoch) key = (topic.PartitionId(number), log.Last.LeaderEpoch);
                if (!_running.TryGetValue(key, out Running? running))
                {
                    running = new Running(new(context, key.Partition, key.Epoch), CancellationTokenSource.CreateLinkedTokenSource(stop));
                    _tasks.Add(RunSchedulerAsync(context, running, isTakeover: state.Nodes.Count > 1 && key.Epoch > LeaderEpoch.First));
                }

                if (running.Configuration != topic.Configuration)
                {
                    running.Configuration = topic.Configuration;
                    running.Scheduler.Wake();
                }

                led[key] = running;
            }
        }

        Running[] ended = [.. _running.Values.Except(led.Values)];
        _running = led;
        foreach (Running running in ended)
        {
            await running.Stop.CancelAsync();
            running.Stop.Dispose();
        }
    }

    /// <summary>A failed deletion is repeated, because its offset stays above the log start offset.</summary>
    private async Task DeleteDeliveredAsync(ScheduleContext context, CancellationToken stop)
    {
        await Task.Delay(DeletionInterval, context.Time, stop);
        List<PartitionStart> starts = [];
        foreach (((PartitionId partition, _), Running running) in _running)
        {
            if (!(running.Delivered.Start > context.View.State.FindPartition(partition)?.Start))
            {
                running.Delivered = (running.Scheduler.Status.Start, context.Time.GetTimestamp());
            }
            else if (context.Time.GetElapsedTime(running.Delivered.Timestamp) >= ScheduleSettings.Of(running.Configuration!)!.Retention)
            {
                starts.Add(new PartitionStart(partition, running.Delivered.Start));
            }
        }

        foreach (PartitionStart[] some in starts.Chunk(DeletionsAtOnce).TakeWhile(_ => !context.IsDeletionPaused()))
        {
            await context.DeleteRecords([.. some]);
        }
    }

    private sealed class Running(PartitionScheduler scheduler, CancellationTokenSource stop)
    {
        public PartitionScheduler Scheduler => scheduler;

        public CancellationTokenSource Stop => stop;

        public TopicConfiguration? Configuration { get; set; }

        /// <summary>The next deletion: every record below the offset was delivered at that time.</summary>
        public (Offset Start, long Timestamp) Delivered { get; set; }
    }
}
