using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Walrus.Cluster.Metadata;
using Walrus.Peers;
using Walrus.Storage;

namespace Walrus.Cluster.Queues;

/// <summary>
/// The native consumer group API, usable on any node. Requests are routed to the coordinator and retried for up to
/// <see cref="ClusterTimeouts.RouteWaitMax"/>. After an unknown outcome, only idempotent requests are retried. A cancelled request may have
/// taken effect.
/// </summary>
/// <remarks>
/// A record is leased to one consumer until its visibility timeout. When the coordinator moves to another node, unacknowledged records are
/// redelivered.
/// </remarks>
internal sealed class QueueRouter : IAsyncDisposable
{
    private readonly CoordinatorRoute _route;
    private readonly RetryQueues<QueueGate> _gates;
    private readonly QueueLongPolls _waits;

    public QueueRouter(IClusterView view, CursorHost host, INodeRpcClient calls, TimeProvider time, ILoggerFactory loggers)
    {
        ILogger logger = loggers.CreateLogger("Walrus.Cluster.ConsumerGroups"); // A released category.
        _gates = new RetryQueues<QueueGate>(view, calls, ClusterChannels.Groups.Lane, time, new RoutingLog(logger, view.Own.Node));
        _route = new CoordinatorRoute(view, host, calls, time, new CursorLog(logger, view.Own.Node), _gates.Stopping);
        _waits = new QueueLongPolls(_route);
        Service = new QueueService(host, _route.Log);
    }

    public IPeerRequestHandler Service { get; }

    /// <summary>Registers the peer request handlers. Call before the network starts.</summary>
    public void RegisterWith(PeerServices services) =>
        services.OnRequest(ClusterChannels.Groups, QueueService.Kind, Service)
            .OnRequest(ClusterChannels.Groups, QueueService.EndWaits, Service);

    /// <summary>
    /// Consumes records at most once. The records are acknowledged before they are delivered, so cancelling the call can lose them.
    /// Long-polls for up to <paramref name="wait"/>. A new group starts at the beginning of the topic.
    /// </summary>
    public ValueTask<QueueRpcResponse> TakeAsync(
        TopicId topic, CursorName group, int entriesMax, TimeSpan wait, CancellationToken cancellationToken) =>
        CallAsync(
            new QueueRpcRequest(QueueVerb.Take, new QueueKey(topic, group)) { EntriesMax = entriesMax, Wait = wait }, cancellationToken);

    /// <summary>
    /// Consumes records at least once: those not acknowledged within <paramref name="visibility"/> are redelivered before new records.
    /// Long-polls for up to <paramref name="wait"/>. A new group starts at the beginning of the topic.
    /// </summary>
    public ValueTask<QueueRpcResponse> ReceiveAsync(
        TopicId topic, CursorName group, int entriesMax, TimeSpan visibility, TimeSpan wait, CancellationToken cancellationToken) =>
        CallAsync(
            new QueueRpcRequest(QueueVerb.Receive, new QueueKey(topic, group))
            {
                EntriesMax = entriesMax,
                Visibility = visibility,
                Wait = wait,
            },
            cancellationToken);

    /// <summary>
    /// Durably acknowledges the deliveries that <paramref name="receipts"/> identify. If a record has been redelivered since, its receipt
    /// is ignored and listed in <see cref="QueueSettlement.Late"/>.
    /// </summary>
    public ValueTask<QueueSettlement> AcknowledgeAsync(
        TopicId topic, CursorName group, ImmutableArray<DeliveryReceipt> receipts, CancellationToken cancellationToken) =>
        SettleAsync(new QueueRpcRequest(QueueVerb.Acknowledge, new QueueKey(topic, group)) { Receipts = receipts }, cancellationToken);

    /// <summary>Releases records for immediate redelivery.</summary>
    public ValueTask<QueueSettlement> ReleaseAsync(
        TopicId topic, CursorName group, ImmutableArray<DeliveryReceipt> receipts, CancellationToken cancellationToken) =>
        SettleAsync(new QueueRpcRequest(QueueVerb.Release, new QueueKey(topic, group)) { Receipts = receipts }, cancellationToken);

    /// <summary>Resets the records' visibility timeout to <paramref name="visibility"/> from now.</summary>
    public ValueTask<QueueSettlement> ExtendAsync(
        TopicId topic,
        CursorName group,
        ImmutableArray<DeliveryReceipt> receipts,
        TimeSpan visibility,
        CancellationToken cancellationToken) => SettleAsync(
        new QueueRpcRequest(QueueVerb.Extend, new QueueKey(topic, group)) { Receipts = receipts, Visibility = visibility },
        cancellationToken);

    /// <summary>
    /// Sets the group's position in a partition and invalidates its in-flight deliveries. Creates the group if needed. The caller must
    /// check that <paramref name="position"/> is not beyond the high watermark.
    /// </summary>
    public ValueTask<QueueRpcResponse> SeekAsync(
        PartitionId partition, CursorName group, Offset position, CancellationToken cancellationToken) =>
        CallAsync(
            new QueueRpcRequest(
                QueueVerb.Place, new QueueKey(partition.Topic, group)) { Partition = partition.Number, Position = position },
            cancellationToken);

    /// <summary>
    /// Restores a group's progress: seeks to <paramref name="position"/> and acknowledges the ranges in <paramref name="done"/>. Not
    /// atomic. For <paramref name="isMirrored"/>, see <see cref="QueueRpcRequest.IsMirrored"/>.
    /// </summary>
    public async ValueTask<QueueRpcResponse> ResumeAsync(
        PartitionId partition,
        CursorName group,
        Offset position,
        ImmutableArray<OffsetRange> done,
        ImmutableArray<FailedDelivery> failures,
        bool isMirrored,
        CancellationToken cancellationToken)
    {
        QueueRpcRequest seek = new(QueueVerb.Place, new QueueKey(partition.Topic, group))
        {
            Partition = partition.Number,
            Position = position,
            IsRestore = true,
            Failures = failures,
            IsMirrored = isMirrored,
        };
        QueueRpcResponse change = await CallAsync(seek, cancellationToken);
        if (LetterGroups.Contains(group) && change.Status == CursorStatus.Done)
        {
            return await FinishAsync(partition, group, done, cancellationToken);
        }

        IEnumerable<Offset> offsets =
            done.SelectMany(static range => Enumerable.Range(0, checked((int)range.Count)).Select(index => range.From + index));
        foreach (Offset[] some in offsets.Chunk(QueueLimits.ReceiptsMax))
        {
            if (change.Status != CursorStatus.Done)
            {
                break;
            }

            ImmutableArray<DeliveryReceipt> receipts =
                [.. some.Select(offset => new DeliveryReceipt(partition.Number, offset, DeliveryStamp.Last))];
            QueueSettlement settled = await AcknowledgeAsync(partition.Topic, group, receipts, cancellationToken);
            change = new QueueRpcResponse(settled.Status, settled.Reason);
        }

        return change;
    }

    /// <summary>Acknowledges ascending ranges below the high watermark. Not atomic.</summary>
    public async ValueTask<QueueRpcResponse> FinishAsync(
        PartitionId partition, CursorName group, IEnumerable<OffsetRange> ranges, CancellationToken cancellationToken)
    {
        QueueRpcRequest request = new(QueueVerb.Finish, new QueueKey(partition.Topic, group)) { Partition = partition.Number };
        foreach (OffsetRange[] some in ranges.Chunk(QueueLimits.InFlightMax))
        {
            QueueRpcResponse response = await CallAsync(request with { Ranges = [.. some] }, cancellationToken);
            if (response.Status != CursorStatus.Done)
            {
                return response;
            }
        }

        return QueueRpcResponse.Done;
    }

    /// <summary>Returns the group's position in each partition.</summary>
    public ValueTask<QueueRpcResponse> DescribeAsync(TopicId topic, CursorName group, CancellationToken cancellationToken) =>
        CallAsync(new QueueRpcRequest(QueueVerb.Describe, new QueueKey(topic, group)), cancellationToken);

    /// <summary>Deletes a group. Succeeds if the group does not exist.</summary>
    public ValueTask<QueueRpcResponse> DeleteAsync(TopicId topic, CursorName group, CancellationToken cancellationToken) =>
        CallAsync(new QueueRpcRequest(QueueVerb.Drop, new QueueKey(topic, group)), cancellationToken);

    /// <summary>Lists a topic's groups from all coordinators, sorted by name. Fails if any coordinator is unavailable.</summary>
    public async ValueTask<QueueRpcResponse> ListAsync(TopicId topic, CancellationToken cancellationToken)
    {
        int shares = _route.View.State.FindTopic(CursorTopic.Name)?.Partitions.Length ?? 0;
        if (shares == 0)
        {
            return QueueRpcResponse.Unmoved("the internal topic for consumer offsets has not been created yet");
        }

        QueueRpcResponse[] responses = await Task.WhenAll(Enumerable.Range(0, shares).Select(share => CallAsync(
            new QueueRpcRequest(QueueVerb.List, new QueueKey(topic, default)) { Share = new PartitionNumber(share) }, cancellationToken)
                .AsTask()));
        int failed = Array.FindIndex(responses, response => response.Status != CursorStatus.Done);
        return failed >= 0
            ? responses[failed]
            : QueueRpcResponse.Done with
            {
                Names = [.. responses.SelectMany(response => response.Names).OrderBy(name => name.Value, StringComparer.Ordinal)],
            };
    }

    /// <summary>
    /// At shutdown, ends the long polls of this node's clients and disables new ones. Runs until cancelled; cancel it once all consumers
    /// have disconnected.
    /// </summary>
    public Task EndWaitsAsync(CancellationToken cancellationToken) => _waits.EndAsync(cancellationToken);

    /// <summary>Fails queued requests as not executed, and in-flight requests with an unknown outcome.</summary>
    public ValueTask DisposeAsync() => _gates.DisposeAsync();

    public async ValueTask<QueueSettlement> SettleAsync(QueueRpcRequest request, CancellationToken cancellationToken)
    {
        QueueRpcResponse response = await CallAsync(request, cancellationToken);
        return new QueueSettlement(
            response.Status,
            [.. response.Late.Where(late => late < request.Receipts.Length).Select(late => request.Receipts[late])],
            response.Reason);
    }

    public ValueTask<QueueRpcResponse> CallAsync(QueueRpcRequest request, CancellationToken cancellationToken)
    {
        if (request.IsForEntries && _route.View.State.Queues is var queues
            && queues.Of(request.Key.Name.Value) is { OrdersByKey: true } or { IsPaused: true })
        {
            request = request with { ConfigVersion = queues.Version };
        }

        return new QueueCall(_route, _waits, request, cancellationToken).RunAsync(_gates, new QueueGate(request.Key, request.IsForEntries));
    }
}
