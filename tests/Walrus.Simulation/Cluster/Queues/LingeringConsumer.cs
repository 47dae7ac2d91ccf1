using Walrus.Client;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// Accepts every record of a topic in its own group, in the batches that the typed client's <see cref="AcceptLinger"/> decides. It
/// sometimes crashes, and forgets the accepts that it has not sent.
/// </summary>
internal sealed class LingeringConsumer(ClusterWorld world, TopicId topic)
{
    public const string AcceptsLingerBriefly = nameof(AcceptsLingerBriefly);

    private const string Group = "batchers";
    private const int CrashesPerMille = 50;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan PollWait = TimeSpan.FromMilliseconds(500);

    private readonly QueueRpcRequest _receive = new(QueueVerb.Receive, new(topic, new(Group)))
    {
        EntriesMax = 2,
        Visibility = TimeSpan.FromMilliseconds(QueueOracle.LockMs),
    };

    private readonly HashSet<QueueRecord> _confirmed = [];
    private readonly HashSet<QueueRecord> _delivered = [];
    private readonly HashSet<QueueRecord> _inDoubt = [];
    private readonly List<DeliveryReceipt> _batch = [];
    private AcceptLinger _linger = new();
    private TimeSpan _batchBeganAt;

    /// <summary>The records that it has received, and for which no accept can have been stored.</summary>
    public IEnumerable<QueueRecord> Unconfirmed => _delivered.Except(_confirmed).Except(_inDoubt);

    private TimeSpan Now => world.Clock.GetElapsedTime(0);

    /// <summary>Sends the accepts if they are due, and otherwise polls until they are. Returns false if the request failed.</summary>
    public async Task<bool> StepAsync()
    {
        if (_batch.Count == 0)
        {
            return await ReceiveAsync(PollWait);
        }

        if (world.Loop.Random.Chance(CrashesPerMille))
        {
            _batch.Clear();
            _linger = new();
            return true;
        }

        TimeSpan delay = _linger.DelayAt(Now);
        if (delay == TimeSpan.Zero)
        {
            return await AcceptAsync();
        }

        bool isBrief = Now + delay <= _batchBeganAt + AcceptLinger.DelayMax && _batch.Count < AcceptLinger.AcceptsMax;
        QueueOracle.Demand(isBrief, AcceptsLingerBriefly, $"{_batch.Count} accepts since {_batchBeganAt} wait for another {delay}.");
        return await ReceiveAsync(delay);
    }

    private async Task<bool> ReceiveAsync(TimeSpan wait)
    {
        using QueueRpcResponse received = await CallAsync(_receive with { Wait = wait });
        foreach (QueueDelivery delivery in received.Deliveries)
        {
            QueueRecord record = RecordOf(delivery.Receipt);
            QueueOracle.Demand(
                !_confirmed.Contains(record), QueueOracle.FinishedStaysFinished, $"{record} returned after a confirmed batch of accepts.");
            _delivered.Add(record);
            _linger.OnReceived();
        }

        foreach (QueueDelivery delivery in received.Deliveries)
        {
            _batchBeganAt = _batch.Count == 0 ? Now : _batchBeganAt;
            _batch.Add(delivery.Receipt);
            _linger.Add(Now, isAwaited: delivery.Count > 1);
        }

        return received.Status is CursorStatus.Done or CursorStatus.Empty;
    }

    /// <summary>As in the client, a batch is retried until the broker responds.</summary>
    private async Task<bool> AcceptAsync()
    {
        QueueRpcResponse response = await CallAsync(_receive with { Verb = QueueVerb.Acknowledge, Receipts = [.. _batch] });
        if (response.Status != CursorStatus.Done)
        {
            _inDoubt.UnionWith(_batch.Select(RecordOf));
            return false;
        }

        _confirmed.UnionWith(_batch.Where((_, at) => !response.Late.Contains(at)).Select(RecordOf));
        _batch.Clear();
        _linger.OnSent(Now);
        return true;
    }

    private QueueRecord RecordOf(DeliveryReceipt receipt) => new(new PartitionId(topic, receipt.Partition), receipt.Offset.Value);

    private async Task<QueueRpcResponse> CallAsync(QueueRpcRequest request)
    {
        QueueRpcResponse response = (world.Any() is not { HasEntered: true } any ? null
            : await any.AskAsync(node => node.Data.Groups.CallAsync(request, CancellationToken.None), world.Clock, RequestTimeout))
            ?? QueueRpcResponse.Changing;
        IEnumerable<DeliveryReceipt> receipts = request.Receipts.Concat(response.Deliveries.Select(static one => one.Receipt));
        world.Trace?.Note(Group, $"{request.Verb} {string.Join(' ', receipts)}: {response.Status}");
        return response;
    }
}
