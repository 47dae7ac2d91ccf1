using System.Buffers;
using Microsoft.Extensions.Logging;
using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>
/// Brings appends to the leader of the partition's open segment: this node, without a detour, or another one. While no leader accepts them they wait, in order,
/// for up to <see cref="Limits.RouteWaitMax"/>. What may have been carried out is never sent again.
/// </summary>
/// <remarks>
/// Appends to one partition
/// reach the leader's log in the order of the calls, as long as none of them fails: a refused one holds up those after it, also those that are on their way to
/// another node already (<see cref="AppendRun"/>).
/// </remarks>
internal sealed class PartitionRouter : IAsyncDisposable
{
    private readonly IClusterView _view;
    private readonly IPartitionAppender _appender;
    private readonly RoutingLog _log;
    private readonly LeaderRequests _leaders;
    private readonly RouteGates<PartitionId> _gates;
    private readonly RouteGates<PartitionId> _sequencedGates;
    private readonly AppendRuns _runs;
    private readonly TaskMap<AppendOutcome, ValueTuple, RoutedAppend> _ends = new(static (outcome, _) => RoutedAppend.Of(outcome), Limits.PooledRequestsMax);

    /// <summary>Reaches other nodes by <paramref name="calls"/>; <paramref name="engineRoom"/> is that of this node's engine.</summary>
    public PartitionRouter(
        IClusterView view, IPartitionAppender appender, Func<CancellationToken, ValueTask> engineRoom, INodeCalls calls, TimeProvider time, ILoggerFactory loggers)
    {
        Room = new AppendRoom(engineRoom, time);
        _view = view;
        _appender = appender;
        _runs = new AppendRuns(time);
        _log = new RoutingLog(loggers.CreateLogger<PartitionRouter>(), view.Own.Node);
        _gates = new RouteGates<PartitionId>(view, calls, ClusterChannels.Appends.Lane, time, _log, Room);
        _sequencedGates = new RouteGates<PartitionId>(view, calls, ClusterChannels.Appends.Lane, time, _log, Room);
        _leaders = new LeaderRequests(calls, _log, _gates.Stopping);
        Service = new AppendService(view, appender, Room, time, _log);
    }

    /// <summary>A connection awaits this before each append.</summary>
    public AppendRoom Room { get; }

    /// <summary>Batches of producers that are on their way.</summary>
    public ProducerOrder Producers { get; } = new();

    /// <summary>What answers other nodes.</summary>
    public IPeerRequestHandler Service { get; }

    /// <summary>Adds what this takes from other nodes to the services of a network that has not started.</summary>
    public void RegisterWith(PeerServices services) => services
        .OnRequest(ClusterChannels.Appends, AppendService.Kind, Service)
        .OnRequest(ClusterChannels.Appends, AppendService.SequencedKind, Service)
        .OnRequest(ClusterChannels.Appends, AppendService.BatchKind, Service);

    /// <summary>
    /// Appends one entry and waits until it is acknowledged, by whichever node. Its place in the order of this node's calls for the partition is decided before
    /// this returns, and <paramref name="value"/> is not touched afterwards. Allocates nothing when this node leads.
    /// </summary>
    public ValueTask<RoutedAppend> AppendAsync(PartitionId partition, in ReadOnlySequence<byte> value)
    {
        // In this order: what comes back from another leader is in its gate before its run is over.
        if (_runs.IsUnderWay(partition) || _gates.IsClosed(partition))
        {
            return Submit(_gates, new PendingAppend(this, partition, value));
        }

        if (_appender.AppendAsync(partition, value).IsTaken(out ValueTask<AppendOutcome> local, out AppendFate fate))
        {
            return _ends.Apply(local, default);
        }

        PendingAppend refused = new(this, partition, value);
        if (fate == AppendFate.NotLeader)
        {
            return Submit(_gates, refused);
        }

        _gates.SubmitRefused(partition, refused, Here(_view.State, fate));
        return new ValueTask<RoutedAppend>(refused.End);
    }

    /// <summary>
    /// Appends a producer's batch, which must be sound (<see cref="SequencedEntries"/>), as <see cref="AppendAsync(PartitionId, in ReadOnlySequence{byte})"/> does an entry; one that is in the
    /// log already is acknowledged with its place. Batches of this node's producers keep their order among themselves; entries without a producer do not wait
    /// for them.
    /// </summary>
    public ValueTask<RoutedAppend> AppendAsync(PartitionId partition, in ProducerStamp stamp, ReadOnlySpan<int> lengths, in ReadOnlySequence<byte> values) =>
        Submit(_sequencedGates, new PendingSequenced(this, partition, stamp, lengths, values));

    /// <summary>
    /// Appends a ready batch, by whichever node. Its place among this node's batches for the partition is decided before this returns, and its bytes are not
    /// touched afterwards: they are copied only when another node leads.
    /// </summary>
    public ValueTask<RoutedAppend> AppendAsync(PartitionId partition, in BatchAppend append)
    {
        bool isSequenced = append.Batch.Producer is not null;
        RouteGates<PartitionId> gates = isSequenced ? _sequencedGates : _gates;
        if ((isSequenced || !_runs.IsUnderWay(partition)) && !gates.IsClosed(partition))
        {
            // As in PendingBatch: another leader may have the one before.
            bool mayOvertake = append.TakesUnknownProducers && append.Batch.Producer is { } stamp && Producers.IsUnderWay(partition, stamp.Id);
            if (_appender.AppendAsync(partition, mayOvertake ? append with { TakesUnknownProducers = false } : append).IsTaken(out ValueTask<AppendOutcome> local, out _))
            {
                return _ends.Apply(local, default);
            }
        }

        return Submit(gates, new PendingBatch(this, partition, append));
    }

    /// <summary>Ends what waits, as not done. Answers that are on their way end as unknown.</summary>
    public async ValueTask DisposeAsync()
    {
        await _gates.DisposeAsync();
        await _sequencedGates.DisposeAsync();
    }

    /// <summary>One attempt, see <see cref="RoutedCall.TryAsync"/>.</summary>
    public async Task<RetryReason?> TryAsync(PendingCall append, TimeSpan timeout)
    {
        ClusterMetadata state = _view.State;
        if (state.FindPartition(append.Partition) is not { Last: { } open } chain)
        {
            append.Complete(new RoutedAppend(RouteFate.TopicGone, default, "the topic was deleted"));
            return null;
        }

        if (append is PendingBatch { IsFromKafka: true } && _view.IsCutOffFrom(chain))
        {
            append.GiveUp(Reachability.CutOffReason); // The client's Metadata request is queued behind this one.
            return null;
        }

        if (open.Status != SegmentStatus.Open)
        {
            return new RetryReason(state, $"segment {open.Number} of {state.NameOf(append.Partition)} is being sealed");
        }

        try
        {
            return open.Leader.Node == _view.Own.Node
                ? await TryHereAsync(state, open, append)
                : await TryThereAsync(state, open, append, timeout);
        }
        catch (OperationCanceledException)
        {
            append.Complete(new RoutedAppend(RouteFate.Unknown, default, "this node stopped before the answer came"));
        }
        catch (Exception e)
        {
            _log.AttemptDied(e);
            append.Complete(new RoutedAppend(RouteFate.Unknown, default, $"the append failed: {e.Message}"));
        }

        return null;
    }

    private static RetryReason Here(ClusterMetadata state, AppendFate fate) => new(state, fate switch
    {
        AppendFate.RollingOver => "this node is rolling the segment over",
        AppendFate.Busy => "too few followers of this node answer or have disk space, or their backlog is too large",
        AppendFate.Unprepared => "this node is recovering producer state",
        _ => "this node has not started leading the segment yet, or led it before a restart",
    });

    private static ValueTask<RoutedAppend> Submit(RouteGates<PartitionId> gates, PendingCall append)
    {
        gates.Submit(append.Partition, append);
        return new ValueTask<RoutedAppend>(append.End);
    }

    private async Task<RetryReason?> TryHereAsync(ClusterMetadata state, SegmentMetadata open, PendingCall append)
    {
        AppendRun? before = append.HasOwnOrder ? null : _runs.FindBefore(append.Partition, open.Epoch);
        if (before is not null || IsOvertaking(append))
        {
            return Behind(state, before);
        }

        bool mayOvertake = append.MayOvertake;
        AppendOutcome outcome = await append.AppendHere(_appender);
        return outcome.Fate.IsRefusal() ? Here(state, outcome.Fate) : append.TryComplete(state, mayOvertake, RoutedAppend.Of(outcome));
    }

    private static RetryReason Behind(ClusterMetadata state, AppendRun? run) =>
        new(state, "earlier entries have not reached a leader yet") { Before = run?.Over };

    /// <summary>
    /// Whether one that was handed in before has come back and waits since this entry was found free to go. To be asked when no run is in the way any more.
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

            if (await _leaders.AskAsync(state, open, append, run.Number, timeout) is not { } obstacle)
            {
                return null;
            }

            if (run.TryBreak())
            {
                retry = obstacle with { Run = run }; // It leaves the run when it has its place among those that wait.
                return retry;
            }

            append.GiveUp($"{obstacle.Reason}, and later entries have gone to the next leader meanwhile");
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
