using Microsoft.Extensions.Logging;
using Walrus.Cluster.Metadata;
using Walrus.Peers;

namespace Walrus.Cluster.Queues;

/// <summary>
/// The shared cursor API, usable on any node. Requests are routed to the coordinator and retried for up to
/// <see cref="ClusterTimeouts.RouteWaitMax"/>, but never after an unknown outcome. Requests to one cursor keep their order unless one
/// fails.
/// </summary>
internal sealed class SharedCursors : IAsyncDisposable
{
    private readonly CoordinatorRoute _route;
    private readonly RetryQueues<CursorKey> _gates;

    public SharedCursors(IClusterView view, CursorHost host, INodeRpcClient calls, TimeProvider time, ILoggerFactory loggers)
    {
        ILogger<SharedCursors> logger = loggers.CreateLogger<SharedCursors>();
        _gates = new RetryQueues<CursorKey>(view, calls, ClusterChannels.Cursors.Lane, time, new RoutingLog(logger, view.Own.Node));
        _route = new CoordinatorRoute(view, host, calls, time, new CursorLog(logger, view.Own.Node), _gates.Stopping);
        Service = new CursorService(host, _route.Log);
    }

    public IPeerRequestHandler Service { get; }

    /// <summary>Registers the peer request handler. Call before the network starts.</summary>
    public void RegisterWith(PeerServices services) => services.OnRequest(ClusterChannels.Cursors, CursorService.Kind, Service);

    /// <summary>
    /// Consumes the next committed record at most once: cancelling the call can lose the record. A cursor that is new, or below the log
    /// start offset, begins at the log start offset. The request's order is fixed before this method returns.
    /// </summary>
    public ValueTask<CursorRpcResponse> NextAsync(PartitionId partition, CursorName name, CancellationToken cancellationToken) =>
        CallAsync(new CursorRpcRequest(CursorVerb.Next, new CursorKey(partition, name)), cancellationToken);

    /// <summary>
    /// Consumes a record from any partition, starting the search at partition <paramref name="first"/>. Unreadable partitions are skipped,
    /// then retried for up to <see cref="ClusterTimeouts.RouteWaitMax"/>. Returns Empty only if all partitions are empty. If the topic has
    /// several partitions, concurrent calls may be served in any order.
    /// </summary>
    public ValueTask<CursorRpcResponse> NextOfAnyAsync(TopicMetadata topic, int first, CursorName name) =>
        topic.Partitions.Length == 1
            ? NextAsync(topic.PartitionId(0), name, CancellationToken.None)
            : NextOfSeveralAsync(topic, first, name);

    /// <summary>
    /// Sets the cursor's next offset. An offset below the log start offset is raised to it, and an offset beyond the high watermark is
    /// rejected. A cancelled request may have taken effect.
    /// </summary>
    public ValueTask<CursorRpcResponse> CommitAsync(
        PartitionId partition, CursorName name, Offset position, CancellationToken cancellationToken) =>
        position.Value > Offset.NumberMax
            ? new ValueTask<CursorRpcResponse>(new CursorRpcResponse(
                CursorStatus.Refused, Reason: $"offset {position} is beyond the committed end of partition {partition}"))
            : CallAsync(new CursorRpcRequest(CursorVerb.Place, new CursorKey(partition, name), position), cancellationToken);

    /// <summary>Returns the cursor's committed position.</summary>
    public ValueTask<CursorRpcResponse> PositionAsync(PartitionId partition, CursorName name, CancellationToken cancellationToken) =>
        CallAsync(new CursorRpcRequest(CursorVerb.Position, new CursorKey(partition, name)), cancellationToken);

    /// <summary>Fails queued requests as not executed, and in-flight requests with an unknown outcome.</summary>
    public ValueTask DisposeAsync() => _gates.DisposeAsync();

    private async ValueTask<CursorRpcResponse> NextOfSeveralAsync(TopicMetadata topic, int first, CursorName name)
    {
        int partitions = topic.Partitions.Length;
        long began = _route.Time.GetTimestamp();
        Backoff? backoff = null;
        while (true)
        {
            string? problem = null;
            for (int i = 0; i < partitions; i++)
            {
                CursorRpcRequest next = new(CursorVerb.Next, new CursorKey(topic.PartitionId((first + i) % partitions), name));
                CursorCall call = new(_route, next, CancellationToken.None) { StartedAt = began };
                if (await call.TryAsync(call.AttemptTimeout(_route.Time)) is { } retryReason)
                {
                    problem = retryReason.Reason;
                }
                else if (await call.End is { Status: not CursorStatus.Empty } response)
                {
                    return response;
                }
            }

            if (problem is null || _gates.Stopping.IsCancellationRequested
                || _route.Time.GetElapsedTime(began) >= ClusterTimeouts.RouteWaitMax)
            {
                return problem is null ? new CursorRpcResponse(CursorStatus.Empty) : CursorRpcResponse.Unmoved(problem);
            }

            backoff ??= new Backoff(ClusterTimeouts.RoutePauseMin, ClusterTimeouts.RoutePauseMax, static () => 0);
            await Task.Delay(backoff.Next(), _route.Time, _gates.Stopping).Quietly();
        }
    }

    private ValueTask<CursorRpcResponse> CallAsync(CursorRpcRequest request, CancellationToken cancellationToken) =>
        new CursorCall(_route, request, cancellationToken).RunAsync(_gates, request.Key);
}
