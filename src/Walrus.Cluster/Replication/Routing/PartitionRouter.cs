using System.Buffers;
using Microsoft.Extensions.Logging;
using Walrus.Cluster.Metadata;
using Walrus.Peers;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// Routes appends to the partition's local or remote leader. Rejected appends are retried in order for up to
/// <see cref="ClusterTimeouts.RouteWaitMax"/>; those with an unknown outcome are not.
/// </summary>
/// <remarks>
/// Appends to one partition keep their call order unless one fails. A rejected append also holds back later appends that are already in
/// flight (<see cref="AppendRun"/>).
/// </remarks>
internal sealed class PartitionRouter : IAsyncDisposable
{
    private const int PooledTasksMax = 4_096;

    private readonly IClusterView _view;
    private readonly IPartitionAppender _appender;
    private readonly RoutingLog _log;
    private readonly LeaderRequests _leaders;
    private readonly RetryQueues<PartitionId> _gates;
    private readonly RetryQueues<PartitionId> _sequencedGates;
    private readonly AppendRuns _runs;
    private readonly PartitionWatcher _watcher;
    private readonly TaskMap<AppendOutcome, ValueTuple, RoutedAppend> _ends =
        new(static (outcome, _) => RoutedAppend.Of(outcome), PooledTasksMax);

    /// <summary>Creates the router. <paramref name="engineRoom"/> waits for capacity in the local storage engine.</summary>
    public PartitionRouter(
        IClusterView view,
        IPartitionAppender appender,
        Func<CancellationToken, ValueTask> engineRoom,
        INodeRpcClient calls,
        TimeProvider time,
        ILoggerFactory loggers)
    {
        Room = new AppendBackpressure(engineRoom, view, time);
        Outages = new PartitionOutages(view, time);
        _view = view;
        _appender = new OvertakingBatches(appender, view, time);
        _runs = new AppendRuns(time);
        _log = new RoutingLog(loggers.CreateLogger<PartitionRouter>(), view.Own.Node);
        _gates = new(view, calls, ClusterChannels.Appends.Lane, time, _log, Room) { RouteChanged = RouteChangedAsync };
        _sequencedGates = new(view, calls, ClusterChannels.Appends.Lane, time, _log, Room) { RouteChanged = RouteChangedAsync };
        _watcher = new PartitionWatcher(view, _gates.Stopping);
        _leaders = new LeaderRequests(calls, new FailoverTokens(view, _watcher, time, _gates.Stopping), _log, _gates.Stopping);
        Service = new AppendService(view, _appender, Room, time, _log);
    }

    /// <summary>The backpressure that a client connection awaits before each append.</summary>
    public AppendBackpressure Room { get; }

    /// <summary>The in-flight batches of idempotent producers.</summary>
    public ProducerOrder Producers { get; } = new();

    public PartitionOutages Outages { get; }

    public IPeerRequestHandler Service { get; }

    public LeaderEpoch? LeaderEpochOf(PartitionId partition) => _view.State.FindPartition(partition)?.Last.LeaderEpoch;

    /// <summary>Registers the peer request handlers. Call before the network starts.</summary>
    public void RegisterWith(PeerServices services) => services
        .OnRequest(ClusterChannels.Appends, AppendService.Kind, Service)
        .OnRequest(ClusterChannels.Appends, AppendService.SequencedKind, Service)
        .OnRequest(ClusterChannels.Appends, AppendService.BatchKind, Service);

    /// <summary>
    /// Appends one record and waits for its acknowledgement. Before this method returns, the record's place in the send order is fixed and
    /// <paramref name="value"/> is copied. Does not allocate if this node is the leader.
    /// </summary>
    public ValueTask<RoutedAppend> AppendAsync(PartitionId partition, in ReadOnlySequence<byte> value)
    {
        // Check for in-flight appends before checking the retry queue. A rejected append is queued before it stops counting as in flight,
        // so this order cannot miss it.
        if (_runs.IsUnderWay(partition) || _gates.IsClosed(partition) || _view.HasHungDisk())
        {
            return Submit(_gates, new PendingAppend(this, partition, value));
        }

        if (_appender.AppendAsync(partition, value).IsTaken(out ValueTask<AppendOutcome> local, out AppendStatus status))
        {
            return _ends.Apply(local, default);
        }

        PendingAppend rejected = new(this, partition, value);
        if (status == AppendStatus.NotLeader)
        {
            return Submit(_gates, rejected);
        }

        _gates.SubmitRejected(partition, rejected, Here(_view.State, status));
        return new ValueTask<RoutedAppend>(rejected.End);
    }

    /// <summary>
    /// Appends a valid idempotent batch. A duplicate is acknowledged with its original offset. Idempotent batches are ordered among
    /// themselves, but not relative to other appends.
    /// </summary>
    public ValueTask<RoutedAppend> AppendAsync(
        PartitionId partition, in ProducerStamp stamp, ReadOnlySpan<int> lengths, in ReadOnlySequence<byte> values) =>
        Submit(_sequencedGates, new PendingSequenced(this, partition, stamp, lengths, values));

    /// <summary>
    /// Appends an encoded batch through the partition's leader. Its place in the send order is fixed when this method returns, and the
    /// caller may then reuse its buffer without awaiting the result.
    /// </summary>
    public ValueTask<RoutedAppend> AppendAsync(PartitionId partition, in BatchAppend append)
    {
        bool isSequenced = append.Batch.Producer is not null || append.Batch.Kind == BatchKind.Marker;
        RetryQueues<PartitionId> gates = isSequenced ? _sequencedGates : _gates;
        if ((isSequenced || !_runs.IsUnderWay(partition)) && !gates.IsClosed(partition) && !_view.HasHungDisk())
        {
            // If the producer's previous batch is still in flight to another leader, this batch must not be accepted as its first.
            bool mayOvertake =
                append.TakesUnknownProducers && append.Batch.Producer is { } stamp && Producers.IsUnderWay(partition, stamp.Id);
            if (_appender.AppendAsync(partition, mayOvertake ? append with { TakesUnknownProducers = false } : append)
                .IsTaken(out ValueTask<AppendOutcome> local, out _))
            {
                return _ends.Apply(local, default);
            }
        }

        return Submit(gates, new PendingBatch(this, partition, append));
    }

    /// <summary>Fails queued appends as not executed, and in-flight appends with an unknown outcome.</summary>
    public async ValueTask DisposeAsync()
    {
        await _gates.DisposeAsync();
        await _sequencedGates.DisposeAsync();
    }

    /// <summary>Makes one attempt to deliver an append to the partition's leader. See <see cref="RoutedCall.TryAsync"/>.</summary>
    public async Task<RetryReason?> TryAsync(PendingCall append, TimeSpan timeout)
    {
        ClusterMetadata state = _view.State;
        if (state.FindPartition(append.Partition) is not { Last: { } open } metadata)
        {
            append.Complete(new RoutedAppend(RoutingOutcome.TopicGone, default, "the topic was deleted"));
            return null;
        }

        if (append is PendingBatch { IsFromKafka: true } && _view.IsCutOffFrom(metadata))
        {
            // Fail without retrying, because the Kafka client's next Metadata request would wait behind this append.
            append.GiveUp(Reachability.CutOffReason);
            return null;
        }

        if (open.Leader.Node == _view.Own.Node && _view.HasHungDisk())
        {
            append.GiveUp("this node's disk is hung; retry on another node");
            return null;
        }

        if (append is PendingBatch { IsFromKafka: true } && _view.Health.ConditionOf(open.Leader.Node) == NodeCondition.DiskHung)
        {
            // A partition that could fail over has already done so. Waiting would only delay the connection's other partitions.
            append.GiveUp("the disk of the partition's leader is hung");
            return null;
        }

        if (open.Status != SegmentStatus.Open)
        {
            Outages.OnRejected(append.Partition, open.Number);
            string reason = $"segment {open.Number} of {state.NameOf(append.Partition)} is being sealed";
            return new RetryReason(state, reason) { IsSignalled = true };
        }

        try
        {
            RetryReason? retry = open.Leader.Node == _view.Own.Node
                ? await TryHereAsync(state, open, append)
                : await TryThereAsync(state, open, append, timeout);
            if (retry is { IsOutage: true })
            {
                Outages.OnRejected(append.Partition, open.Number);
            }

            return retry;
        }
        catch (OperationCanceledException)
        {
            append.Complete(new RoutedAppend(RoutingOutcome.Unknown, default, "this node stopped before the response arrived"));
        }
        catch (Exception e)
        {
            _log.AttemptDied(e);
            append.Complete(new RoutedAppend(RoutingOutcome.Unknown, default, $"the append failed: {e.Message}"));
        }

        return null;
    }

    private static RetryReason Here(ClusterMetadata state, AppendStatus status) => new(state, status switch
    {
        AppendStatus.RollingOver => "this node is rolling the segment over",
        AppendStatus.Busy =>
            "too few followers of this node can accept writes; check for nodes that are down, out of disk space or lagging",
        AppendStatus.Unprepared => "this node is recovering producer state",
        _ => "this node is not ready to lead the segment after a leader change or restart",
    });

    private static ValueTask<RoutedAppend> Submit(RetryQueues<PartitionId> gates, PendingCall append)
    {
        gates.Submit(append.Partition, append);
        return new ValueTask<RoutedAppend>(append.End);
    }

    private Task RouteChangedAsync(PartitionId partition, ClusterMetadata seen) => _watcher.ChangedAsync(partition, seen);

    private async Task<RetryReason?> TryHereAsync(ClusterMetadata state, SegmentMetadata open, PendingCall append)
    {
        AppendRun? before = append.HasOwnOrder ? null : _runs.FindBefore(append.Partition, open.Epoch);
        if (before is not null || IsOvertaking(append))
        {
            return Behind(state, before);
        }

        bool mayOvertake = append.MayOvertake;
        Task initialized = _appender.WhenInitialized(append.Partition);
        bool isInitializing = !initialized.IsCompleted;
        AppendOutcome outcome = await append.AppendHere(_appender);
        if (outcome.Status == AppendStatus.Unprepared && isInitializing)
        {
            return Here(state, outcome.Status) with { Before = initialized, IsSignalled = true };
        }

        return outcome.Status.IsRejection()
            ? Here(state, outcome.Status) with { IsOutage = outcome.Status == AppendStatus.Busy }
            : append.TryComplete(state, mayOvertake, RoutedAppend.Of(outcome));
    }

    private static RetryReason Behind(ClusterMetadata state, AppendRun? run) =>
        new(state, "earlier entries for this partition are still waiting for a leader") { Before = run?.Over };

    /// <summary>
    /// True if sending this append now would overtake an earlier append that has returned to the retry queue. Call after checking for
    /// forwarded appends in flight, because a rejected append is queued before it stops counting as in flight.
    /// </summary>
    private bool IsOvertaking(PendingCall append) => !append.HasOwnOrder && _gates.IsBehind(append.Partition, append);

    private async Task<RetryReason?> TryThereAsync(ClusterMetadata state, SegmentMetadata open, PendingCall append, TimeSpan timeout)
    {
        if (append.HasOwnOrder)
        {
            return await _leaders.AskAsync(state, open, append, run: 0, timeout);
        }

        if (!_runs.TryJoin(append.Partition, open.Epoch, out AppendRun run))
        {
            return Behind(state, run);
        }

        RetryReason? retry = null;
        try
        {
            if (IsOvertaking(append))
            {
                return Behind(state, run: null);
            }

            if (await _leaders.AskAsync(state, open, append, run.Number, timeout) is not { } retryReason)
            {
                return null;
            }

            if (run.TryBreak())
            {
                retry = retryReason with { Run = run }; // The append counts as in flight in its pipeline until its retry is queued.
                return retry;
            }

            append.GiveUp($"{retryReason.Reason}; the entry is not retried, because later entries were already sent to the new leader");
            return null;
        }
        finally
        {
            if (retry is null)
            {
                run.Leave();
            }
        }
    }
}
