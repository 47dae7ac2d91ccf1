using Microsoft.Extensions.Logging;
using Walrus.Cluster.Producers;
using Walrus.Cluster.Replication;
using Walrus.Peers;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// Recovers the producer state that a leader needs before it accepts idempotent writes (docs/decisions/0010-producer-state.md). At a segment's first such
/// batch, its leader finds the state at the segment's base, has an ack quorum of the replicas store it durably, and marks that in the metadata. So the leader
/// of a later segment knows which segment to ask for, and that a replica has the state.
/// </summary>
/// <remarks>
/// To be put together in this order: <see cref="RegisterWith"/> the services, the start of the <see cref="SegmentHost"/>, <see cref="Load"/>. Dispose it before
/// the segment host.
/// </remarks>
internal sealed class ProducerHost : ISequencePreparer, IAsyncDisposable
{
    private readonly IClusterView _view;
    private readonly IMetadataProposer _proposer;
    private readonly INodeCalls _calls;
    private readonly TimeProvider _time;
    private readonly ProducerStore _store;
    private readonly ProducerService _service;
    private readonly ProducerLog _log;
    private readonly ProducerMeter _meter;
    private readonly Lock _gate = new();
    private readonly Dictionary<SegmentId, Task> _preparing = [];
    private readonly CancellationTokenSource _stop = new();
    private ClusterMetadata _known = ClusterMetadata.Empty;
    private int _isDisposed;

    /// <summary>Serves the leaders of <paramref name="segments"/>, whose copies are in <paramref name="engine"/>.</summary>
    public ProducerHost(LogEngine engine, SegmentHost segments, IClusterView view, IMetadataProposer proposer, INodeCalls calls, TimeProvider time, ILoggerFactory loggers)
    {
        _view = view;
        _proposer = proposer;
        _calls = calls;
        _time = time;
        _store = new ProducerStore(engine, time);
        _log = new ProducerLog(loggers.CreateLogger("Walrus.Cluster.Producers"), view.Own.Node);
        _service = new ProducerService(_store, segments, time, _log);
        _meter = new ProducerMeter(view.Own.Node);
        segments.Preparer = this;
    }

    /// <summary>Adds what this takes from other nodes to the services of a network that has not started.</summary>
    public void RegisterWith(PeerServices services) => services
        .OnRequest(ClusterChannels.Appends, ProducerService.Ask, _service)
        .OnRequest(ClusterChannels.Appends, ProducerService.Keep, _service);

    /// <summary>Reads what was kept. Before the network starts.</summary>
    /// <exception cref="StorageException">The store cannot be read.</exception>
    public void Load() => _store.Load();

    /// <summary>Deletes what was kept for topics that are gone. One caller at a time.</summary>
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

    /// <summary>Ends what is under way. May be called again.</summary>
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
    void ISequencePreparer.Prepare(SegmentLeader leader)
    {
        lock (_gate)
        {
            if (!_stop.IsCancellationRequested && !_preparing.ContainsKey(leader.Segment))
            {
                _preparing.Add(leader.Segment, BackgroundWork.Start(() => PrepareAsync(leader, _stop.Token), CancellationToken.None));
            }
        }
    }

    async ValueTask<bool?> ISequencePreparer.IsStillOpenAsync(SegmentLeader leader)
    {
        try
        {
            // It is marked already: the answer is what the metadata says of the segment when the command is applied.
            return await MarkAsync(leader, _stop.Token) is { Result: { } result } ? result.IsSuccess : null;
        }
        catch (OperationCanceledException)
        {
            return null; // The node stops.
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
            // The store says so itself, or the node stops: the next start looks again.
        }
    }

    private async Task PrepareAsync(SegmentLeader leader, CancellationToken stop)
    {
        try
        {
            for (int round = 0; !leader.IsEnded && !await TryPrepareAsync(leader, round, stop); round++)
            {
                await Task.Delay(Limits.ProducerAskPause, _time, stop);
            }
        }
        catch (OperationCanceledException)
        {
            // The node stops.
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

    /// <summary>True when there is nothing more to do.</summary>
    private async Task<bool> TryPrepareAsync(SegmentLeader leader, int round, CancellationToken stop)
    {
        ClusterMetadata state = _view.State;
        if (state.FindPartition(leader.Lease.Partition) is not { } partition || partition.Last.Number != leader.Lease.Segment)
        {
            return leader.IsEnded || state.FindPartition(leader.Lease.Partition)?.Last.Number.Value > leader.Lease.Segment.Value;
        }

        SegmentMetadata? last = partition.Witness;
        TimeSpan patience = Limits.ProducerAskPatience * Math.Min(round + 1, Limits.ProducerAsksGrowing);
        ProducerTable? table = last is null ? new ProducerTable() : await FindOutAsync(state, leader.Segment, last, patience, stop);
        if (table is null)
        {
            if (round == 0)
            {
                _log.Waiting(leader.Segment, last!.Number);
            }

            return false;
        }

        bool isKept = await KeepAsync(leader.Lease, ProducerTableCodec.Encode(table, state.Level, ProducerClock.Now(_time)), patience, stop);
        if (!isKept || await MarkAsync(leader, stop) is not { IsSuccess: true })
        {
            return false;
        }

        leader.OpenSequences(table, _meter);
        _log.Opened(leader.Segment, table.Count, last?.Number ?? default);
        return true;
    }

    /// <summary>Null when no answer comes in time.</summary>
    private async Task<ProposalOutcome?> MarkAsync(SegmentLeader leader, CancellationToken stop)
    {
        ProposalOutcome? outcome = null;
        MarkSequenced mark = new(leader.Lease.Partition, leader.Lease.Segment, leader.Lease.Epoch, _view.Own);
        await _time.WithinAsync(Limits.ProducerMarkMax, async bound => outcome = await _proposer.ProposeAsync(mark, bound), stop);
        return outcome;
    }

    /// <summary>
    /// What was known of producers at the end of <paramref name="last"/>, from this node if it can, else from all; null when that is not known yet.
    /// </summary>
    private async Task<ProducerTable?> FindOutAsync(ClusterMetadata state, SegmentId segment, SegmentMetadata last, TimeSpan patience, CancellationToken stop)
    {
        ProducerAsk ask = new(new SegmentId(segment.Partition, last.Number), last.SealedEnd!.Value) { Level = state.Level };
        ProducerTable table = new();

        // A segment that ended empty has no batches, and no copy if it was never written to.
        ProducerKnowledge known = last.SealedLength == 0 ? ProducerKnowledge.Batches : ProducerKnowledge.None;
        known |= Take(table, await HereAsync(_service.AnswerAsync(ask, stop)));
        if (known == ProducerKnowledge.All)
        {
            return table;
        }

        NodeId[] others = [.. state.Nodes.Values.Where(node => node.Status != NodeStatus.Removed && node.Id != _view.Own.Node).Select(node => node.Id)];
        List<Task<ProducerAnswer?>> asking = [.. others.Select(node => AskAsync(node, ask, patience, stop))];
        int answered = 0;
        while (asking.Count > 0 && known != ProducerKnowledge.All)
        {
            Task<ProducerAnswer?> done = await Task.WhenAny(asking);
            _ = asking.Remove(done);
            ProducerAnswer? answer = await done;
            answered += answer is null ? 0 : 1;
            known |= Take(table, answer);
        }

        if (known == ProducerKnowledge.Batches && answered == others.Length)
        {
            // More than a minority of the replicas is lost: no node is left to wait for.
            _log.BaseLost(segment, last.Number);
            return table;
        }

        return known == ProducerKnowledge.All ? table : null;
    }

    private static ProducerKnowledge Take(ProducerTable table, ProducerAnswer? answer)
    {
        if (answer is not { } given)
        {
            return ProducerKnowledge.None;
        }

        table.Merge(given.Table);
        return given.Knowledge;
    }

    /// <summary>This node's own answer; null when its store failed.</summary>
    private async Task<T?> HereAsync<T>(Task<T> answer)
        where T : struct
    {
        try
        {
            return await answer;
        }
        catch (StorageException failure)
        {
            _log.StoreFailed(failure.Message);
            return null;
        }
    }

    private async Task<ProducerAnswer?> AskAsync(NodeId node, ProducerAsk ask, TimeSpan patience, CancellationToken stop)
    {
        using NodeAnswer answer = await _calls.AskAsync(
            node, ClusterChannels.Appends, ProducerService.Ask, new PeerPayload(ask.Encode()), patience, stop);
        return answer.Fate == NodeAnswerFate.Answered && ProducerAnswer.TryDecode(answer.Payload.Span, ProducerClock.ElapsedOf(_time), out ProducerAnswer read) ? read : null;
    }

    /// <summary>Has it kept by an ack quorum of the replicas.</summary>
    private async Task<bool> KeepAsync(Lease lease, byte[] table, TimeSpan patience, CancellationToken stop)
    {
        SegmentId segment = new(lease.Partition, lease.Segment);
        List<Task<bool?>> keeping = [.. lease.Replicas.Nodes.Select(node => node == _view.Own.Node ? HereAsync(_service.KeepAsync(segment, table, stop)) : KeepThereAsync(node, segment, table, patience, stop))];
        int kept = 0;
        while (keeping.Count > 0 && kept < lease.Replicas.AckQuorum)
        {
            Task<bool?> done = await Task.WhenAny(keeping);
            _ = keeping.Remove(done);
            kept += await done is true ? 1 : 0;
        }

        return kept >= lease.Replicas.AckQuorum;
    }

    private async Task<bool?> KeepThereAsync(NodeId node, SegmentId segment, byte[] table, TimeSpan patience, CancellationToken stop)
    {
        using NodeAnswer answer = await _calls.AskAsync(
            node, ClusterChannels.Appends, ProducerService.Keep, new PeerPayload(new ProducerKeep(segment).Encode(), table), patience, stop);
        return answer.Fate == NodeAnswerFate.Answered && answer.Payload.Span is [1];
    }
}
