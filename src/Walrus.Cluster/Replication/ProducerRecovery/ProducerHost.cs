using Microsoft.Extensions.Logging;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Replication;
using Walrus.Cluster.Replication.Producers;
using Walrus.Peers;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// Recovers producer state before a leader accepts idempotent writes (docs/internals/decisions/0010-producer-state.md). On a segment's
/// first idempotent batch, the leader fetches the producer state as of the segment's base offset and stores it on a majority of the
/// replicas. It then marks the segment in the metadata. Later leaders recover the state from the last marked segment.
/// </summary>
/// <remarks>
/// Call <see cref="RegisterWith"/> and <see cref="Load"/> before the network starts. Dispose this before the <see cref="SegmentHost"/>.
/// </remarks>
internal sealed class ProducerHost : ISequencePreparer, IAsyncDisposable
{
    /// <summary>The largest factor by which retries lengthen the timeout of a request for idempotent producer state.</summary>
    private const int AsksGrowing = 10;

    /// <summary>
    /// Initial timeout of a new segment leader's request to other nodes for idempotent producer state. Grows linearly with each retry.
    /// </summary>
    public static readonly TimeSpan AskPatience = TimeSpan.FromSeconds(1);

    /// <summary>Timeout of the Raft proposal that marks a segment as accepting writes from idempotent producers.</summary>
    public static readonly TimeSpan MarkMax = TimeSpan.FromSeconds(10);

    /// <summary>Backoff between a new segment leader's attempts to recover idempotent producer state.</summary>
    public static readonly TimeSpan AskPause = TimeSpan.FromMilliseconds(50);

    private const int RecoveriesAtOnceMax = 512;

    private readonly IClusterView _view;
    private readonly IMetadataProposer _proposer;
    private readonly INodeRpcClient _calls;
    private readonly TimeProvider _time;
    private readonly ProducerStore _store;
    private readonly ProducerService _service;
    private readonly ProducerLog _log;
    private readonly ProducerMeter _meter;
    private readonly Lock _gate = new();
    private readonly Dictionary<SegmentId, Task> _preparing = [];
    private readonly RecoveryScheduler _scheduler = new(RecoveriesAtOnceMax);
    private readonly CancellationTokenSource _stop = new();
    private ClusterMetadata _known = ClusterMetadata.Empty;
    private int _isDisposed;

    public ProducerHost(
        LogEngine engine,
        SegmentHost segments,
        IClusterView view,
        IMetadataProposer proposer,
        INodeRpcClient calls,
        TimeProvider time,
        ILoggerFactory loggers)
    {
        _view = view;
        _proposer = proposer;
        _calls = calls;
        _time = time;
        _store = new ProducerStore(engine, time);
        _log = new ProducerLog(loggers.CreateLogger("Walrus.Cluster.Producers"), view.Own.Node);
        _service = new ProducerService(_store, segments, time, _log);
        _meter = new ProducerMeter(view.Meters);
        segments.Preparer = this;
    }

    public ProducerBudget Budget { get; init; } = new(StateBudget.Unlimited);

    /// <summary>Registers the peer request handlers. Call before the network starts.</summary>
    public void RegisterWith(PeerServices services) => services
        .OnRequest(ClusterChannels.Appends, ProducerService.Ask, _service)
        .OnRequest(ClusterChannels.Appends, ProducerService.Keep, _service);

    /// <summary>Loads the stored producer snapshots. Call before the network starts.</summary>
    public void Load() => _store.Load();

    /// <summary>Deletes the producer snapshots of deleted topics. Not thread-safe.</summary>
    public void Reconcile(ClusterMetadata state)
    {
        ClusterMetadata before = _known;
        _known = state;
        long made = state.NextTopic.Value - before.NextTopic.Value;
        if (state.Cluster != ClusterId.None && (before.Cluster == ClusterId.None || state.Topics.Count < before.Topics.Count + made))
        {
            _ = ForgetAsync(state);
        }
    }

    /// <summary>Cancels and awaits recoveries in progress. Idempotent.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) == 0)
        {
            await _stop.CancelAsync();
            Task preparing;
            lock (_gate)
            {
                preparing = Task.WhenAll(_preparing.Values);
            }

            await preparing;
            _meter.Dispose();
        }
    }

    /// <inheritdoc/>
    void ISequencePreparer.Prepare(SegmentLeader leader, bool isUrgent)
    {
        lock (_gate)
        {
            if (!_stop.IsCancellationRequested && !_preparing.ContainsKey(leader.Segment))
            {
                Task slot = _scheduler.EnterAsync(leader.Segment, isUrgent);
                _preparing.Add(leader.Segment, BackgroundWork.Start(() => PrepareAsync(leader, slot, _stop.Token), CancellationToken.None));
            }
            else if (isUrgent)
            {
                _scheduler.Promote(leader.Segment);
            }
        }
    }

    bool ISequencePreparer.MayInheritTransactions(SegmentLeader leader)
    {
        // Check IsSequenced too. Once it is set, retention may remove the earlier segments (and so the Witness), although this leader has
        // not yet applied the producer state that it recovered from them.
        ClusterMetadata state = _view.State;
        return state.HasTransactions()
            && state.FindPartition(leader.Lease.Partition) is { Witness: not null } or { Last.IsSequenced: true };
    }

    async ValueTask<bool?> ISequencePreparer.IsStillOpenAsync(SegmentLeader leader)
    {
        try
        {
            // The segment is already marked as accepting idempotent writes. Proposing the mark again changes nothing, and succeeds only if
            // the segment is still open.
            return await MarkAsync(leader, _stop.Token) is { Result: { } result } ? result.IsSuccess : null;
        }
        catch (OperationCanceledException)
        {
            return null; // The node is shutting down.
        }
    }

    private async Task ForgetAsync(ClusterMetadata state)
    {
        try
        {
            await _store.DeleteAsync(topic => topic < state.NextTopic && state.FindTopic(topic) is null, _stop.Token);
        }
        catch (Exception fault) when (fault is StorageException or OperationCanceledException)
        {
            // Safe to ignore: the storage engine logs its own failures, and the next startup retries the deletion.
        }
    }

    private async Task PrepareAsync(SegmentLeader leader, Task slot, CancellationToken stop)
    {
        try
        {
            for (Recovery recovery = new(); !await TryPrepareInSlotAsync(leader, slot, recovery, stop); recovery.Round++)
            {
                await Task.Delay(AskPause, _time, stop);
                slot = _scheduler.EnterAsync(leader.Segment, isUrgent: false);
            }
        }
        catch (OperationCanceledException)
        {
            // The node is shutting down.
        }
        catch (Exception defect)
        {
            _log.Died(leader.Segment, defect);
        }
        finally
        {
            lock (_gate)
            {
                _ = _preparing.Remove(leader.Segment);
            }
        }
    }

    /// <summary>
    /// Makes one attempt to recover producer state, once the scheduler's concurrency limit allows it. Returns false if a retry is needed.
    /// The scheduler slot is released after each attempt, so that partitions without a quorum do not block the others.
    /// </summary>
    private async Task<bool> TryPrepareInSlotAsync(SegmentLeader leader, Task slot, Recovery recovery, CancellationToken stop)
    {
        await slot;
        try
        {
            return stop.IsCancellationRequested || leader.IsEnded || await TryPrepareAsync(leader, recovery, stop);
        }
        finally
        {
            _scheduler.Exit();
        }
    }

    /// <summary>Makes one recovery attempt. Returns false if a retry is needed.</summary>
    private async Task<bool> TryPrepareAsync(SegmentLeader leader, Recovery recovery, CancellationToken stop)
    {
        ClusterMetadata state = _view.State;
        if (state.FindPartition(leader.Lease.Partition) is not { } partition || partition.Last.Number != leader.Lease.Segment)
        {
            return leader.IsEnded || state.FindPartition(leader.Lease.Partition)?.Last.Number.Value > leader.Lease.Segment.Value;
        }

        SegmentMetadata? last = partition.Witness;
        TimeSpan timeout = AskPatience * Math.Min(recovery.Round + 1, AsksGrowing);
        ProducerTable? table = recovery.Table ??=
            last is null ? new ProducerTable() : await RecoverStateAsync(state, leader.Segment, last, timeout, stop);
        if (table is null)
        {
            if (recovery.Round == 0)
            {
                _log.Waiting(leader.Segment, last!.Number);
            }

            return false;
        }

        table.RemoveIdle(leader.Lease.Base, ProducerClock.ElapsedOf(_time), Budget.Retention);

        // The producer state at offset 0 is empty and needs no snapshot.
        bool isKept = leader.Lease.Base == Offset.Zero
            || await KeepAsync(leader.Lease, ProducerTableCodec.Encode(table, ProducerClock.Now(_time)), timeout, stop);
        if (!isKept || await MarkAsync(leader, stop) is not { IsSuccess: true })
        {
            return false;
        }

        leader.OpenSequences(table, _meter, Budget);
        _log.Opened(leader.Segment, table.Count, last?.Number ?? default);
        return true;
    }

    /// <summary>Marks the segment as having idempotent writes. Returns null on timeout.</summary>
    private async Task<ProposalOutcome?> MarkAsync(SegmentLeader leader, CancellationToken stop)
    {
        ProposalOutcome? outcome = null;
        MarkSequenced mark = new(leader.Lease.Partition, leader.Lease.Segment, leader.Lease.Epoch, _view.Own);
        await _time.WithinAsync(MarkMax, async bound => outcome = await _proposer.ProposeAsync(mark, bound), stop);
        return outcome;
    }

    /// <summary>
    /// Assembles the producer state as of the end of segment <paramref name="last"/>. Uses local data if that is sufficient, and otherwise
    /// queries all other nodes. Returns null if the state is still incomplete.
    /// </summary>
    private async Task<ProducerTable?> RecoverStateAsync(
        ClusterMetadata state, SegmentId segment, SegmentMetadata last, TimeSpan timeout, CancellationToken stop)
    {
        FetchProducerStateRequest ask = new(new SegmentId(segment.Partition, last.Number), last.SealedEnd!.Value);
        ProducerTable table = new();

        // An empty segment has no batches, and possibly no replica.
        ProducerStateCoverage known = last.SealedLength == 0 ? ProducerStateCoverage.Batches : ProducerStateCoverage.None;
        known |= last.Base == Offset.Zero ? ProducerStateCoverage.Base : ProducerStateCoverage.None;
        known |= Take(table, await HereAsync(_service.AnswerAsync(ask, stop)), ask.End);
        if (known == ProducerStateCoverage.All)
        {
            return table;
        }

        NodeId[] others =
            [.. state.Nodes.Values.Where(node => node.Status != NodeStatus.Removed && node.Id != _view.Own.Node).Select(node => node.Id)];
        List<Task<ProducerStateResponse?>> asking = [.. others.Select(node => AskAsync(node, ask, timeout, stop))];
        int answered = 0;
        while (asking.Count > 0 && known != ProducerStateCoverage.All)
        {
            Task<ProducerStateResponse?> done = await Task.WhenAny(asking);
            _ = asking.Remove(done);
            ProducerStateResponse? response = await done;
            answered += response is null ? 0 : 1;
            known |= Take(table, response, ask.End);
        }

        if (known == ProducerStateCoverage.Batches && answered == others.Length)
        {
            // Every node responded, and none has the producer snapshot from the start of the segment. Waiting cannot help.
            _log.BaseLost(segment, last.Number);
            return table;
        }

        return known == ProducerStateCoverage.All ? table : null;
    }

    private static ProducerStateCoverage Take(ProducerTable table, ProducerStateResponse? response, Offset end)
    {
        if (response is not { } given)
        {
            return ProducerStateCoverage.None;
        }

        table.Merge(given.Table);
        table.Compact(end); // Two responses can have the same finished producers.
        return given.Knowledge;
    }

    /// <summary>Awaits a local operation. Returns null on a storage failure.</summary>
    private async Task<T?> HereAsync<T>(Task<T> response)
        where T : struct
    {
        try
        {
            return await response;
        }
        catch (StorageException failure)
        {
            _log.StoreFailed(failure.Message);
            return null;
        }
    }

    private async Task<ProducerStateResponse?> AskAsync(
        NodeId node, FetchProducerStateRequest ask, TimeSpan timeout, CancellationToken stop)
    {
        using NodeResponse response = await _calls.AskAsync(
            node, ClusterChannels.Appends, ProducerService.Ask, new PeerPayload(ask.Encode()), timeout, stop);
        return response.Status == NodeResponseStatus.Answered
            && ProducerStateResponse.TryDecode(response.Payload.Span, ProducerClock.ElapsedOf(_time), out ProducerStateResponse read)
            ? read
            : null;
    }

    /// <summary>Stores the producer snapshot on the segment's replicas. Returns true once a majority of them have stored it.</summary>
    private async Task<bool> KeepAsync(Lease lease, byte[] table, TimeSpan timeout, CancellationToken stop)
    {
        SegmentId segment = new(lease.Partition, lease.Segment);
        List<Task<bool?>> keeping =
        [
            .. lease.Replicas.Nodes.Select(node =>
                node == _view.Own.Node
                    ? HereAsync(_service.KeepAsync(segment, table, stop))
                    : KeepThereAsync(node, segment, table, timeout, stop)),
        ];
        int kept = 0;
        while (keeping.Count > 0 && kept < lease.Replicas.AckQuorum)
        {
            Task<bool?> done = await Task.WhenAny(keeping);
            _ = keeping.Remove(done);
            kept += await done is true ? 1 : 0;
        }

        return kept >= lease.Replicas.AckQuorum;
    }

    private async Task<bool?> KeepThereAsync(NodeId node, SegmentId segment, byte[] table, TimeSpan timeout, CancellationToken stop)
    {
        using NodeResponse response = await _calls.AskAsync(
            node,
            ClusterChannels.Appends,
            ProducerService.Keep,
            new PeerPayload(new StoreProducerStateRequest(segment).Encode(), table),
            timeout,
            stop);
        return response.Status == NodeResponseStatus.Answered && response.Payload.Span is [1];
    }

    /// <summary>The state that one segment's recovery attempts share.</summary>
    private sealed class Recovery
    {
        public int Round { get; set; }

        /// <summary>
        /// The producer state that an earlier attempt recovered, or null. Later attempts must reuse it, because its source segment may be
        /// gone: a <see cref="MarkSequenced"/> proposal that timed out can still commit, which lets retention or compaction remove that
        /// segment.
        /// </summary>
        public ProducerTable? Table { get; set; }
    }
}
