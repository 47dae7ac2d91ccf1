using Microsoft.Extensions.Logging;
using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>
/// The cursors of the cluster, from any node: calls go to the owner, here or elsewhere, and wait for up to <see cref="Limits.RouteWaitMax"/> while no owner
/// accepts them and nothing was moved. What may have been carried out is never sent again.
/// </summary>
/// <remarks>Calls to one cursor are carried out in the order in which this node was asked, as long as none of them fails.</remarks>
internal sealed class SharedCursors : IAsyncDisposable
{
    private readonly OwnerRoute _route;
    private readonly RouteGates<CursorKey> _gates;

    /// <summary>Asks <paramref name="host"/> where this node is the owner, and other nodes by <paramref name="calls"/>.</summary>
    public SharedCursors(IClusterView view, CursorHost host, INodeCalls calls, TimeProvider time, ILoggerFactory loggers)
    {
        ILogger<SharedCursors> logger = loggers.CreateLogger<SharedCursors>();
        _gates = new RouteGates<CursorKey>(view, calls, ClusterChannels.Cursors.Lane, time, new RoutingLog(logger, view.Own.Node));
        _route = new OwnerRoute(view, host, calls, time, new CursorLog(logger, view.Own.Node), _gates.Stopping);
        Service = new CursorService(host, _route.Log);
    }

    /// <summary>What answers other nodes.</summary>
    public IPeerRequestHandler Service { get; }

    /// <summary>Adds what this takes from other nodes to the services of a network that has not started.</summary>
    public void RegisterWith(PeerServices services) => services.OnRequest(ClusterChannels.Cursors, CursorService.Kind, Service);

    /// <summary>
    /// The next committed entry at the cursor, which has moved past it for good: no other caller gets it. A cursor that is not there begins at the partition's
    /// start, and one whose entries were trimmed goes on there. The place in the order is decided before this returns.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled. An entry may have been consumed without reaching any caller.</exception>
    public ValueTask<CursorAnswer> NextAsync(PartitionId partition, CursorName name, CancellationToken cancellationToken) =>
        CallAsync(new CursorQuestion(CursorVerb.Next, new CursorKey(partition, name)), cancellationToken);

    /// <summary>
    /// The next entry of whichever partition has one, looked for from <paramref name="first"/> on. One that cannot be read does not hold up the others. When
    /// they have nothing it is tried again for up to <see cref="Limits.RouteWaitMax"/>, and then the call ends as unavailable: empty is answered only when
    /// every partition is. Calls for several partitions keep no order.
    /// </summary>
    public ValueTask<CursorAnswer> NextOfAnyAsync(TopicMetadata topic, int first, CursorName name) =>
        topic.Partitions.Length == 1 ? NextAsync(topic.PartitionId(0), name, CancellationToken.None) : NextOfSeveralAsync(topic, first, name);

    /// <summary>
    /// Puts a cursor at <paramref name="position"/>, forwards or back: the next offset that it hands out. Refused beyond the committed end; below the start it
    /// goes there.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled. The cursor may have been put there.</exception>
    public ValueTask<CursorAnswer> CommitAsync(PartitionId partition, CursorName name, Offset position, CancellationToken cancellationToken) =>
        position.Value > Limits.MetadataNumberMax
            ? new ValueTask<CursorAnswer>(new CursorAnswer(CursorFate.Refused, Reason: $"offset {position} is beyond the committed end of partition {partition}"))
            : CallAsync(new CursorQuestion(CursorVerb.Place, new CursorKey(partition, name), position), cancellationToken);

    /// <summary>Where a cursor is, after the moves that were acknowledged.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public ValueTask<CursorAnswer> PositionAsync(PartitionId partition, CursorName name, CancellationToken cancellationToken) =>
        CallAsync(new CursorQuestion(CursorVerb.Position, new CursorKey(partition, name)), cancellationToken);

    /// <summary>Ends what waits, as not done. Answers that are on their way end as unknown.</summary>
    public ValueTask DisposeAsync() => _gates.DisposeAsync();

    private async ValueTask<CursorAnswer> NextOfSeveralAsync(TopicMetadata topic, int first, CursorName name)
    {
        int partitions = topic.Partitions.Length;
        long began = _route.Time.GetTimestamp();
        for (TimeSpan pause = Limits.RoutePauseMin; ; pause = pause * 2 < Limits.RoutePauseMax ? pause * 2 : Limits.RoutePauseMax)
        {
            string? problem = null;
            for (int i = 0; i < partitions; i++)
            {
                CursorQuestion next = new(CursorVerb.Next, new CursorKey(topic.PartitionId((first + i) % partitions), name));
                CursorCall call = new(_route, next, CancellationToken.None) { StartedAt = began };
                if (await call.TryAsync(call.AnswerTime(_route.Time)) is { } obstacle)
                {
                    problem = obstacle.Reason;
                }
                else if (await call.End is { Fate: not CursorFate.Empty } answer)
                {
                    return answer;
                }
            }

            if (problem is null || _gates.Stopping.IsCancellationRequested || _route.Time.GetElapsedTime(began) >= Limits.RouteWaitMax)
            {
                return problem is null ? new CursorAnswer(CursorFate.Empty) : CursorAnswer.Unmoved(problem);
            }

            await Task.Delay(pause, _route.Time, _gates.Stopping).Quietly();
        }
    }

    private ValueTask<CursorAnswer> CallAsync(CursorQuestion question, CancellationToken cancellationToken) =>
        new CursorCall(_route, question, cancellationToken).RunAsync(_gates, question.Key);
}
