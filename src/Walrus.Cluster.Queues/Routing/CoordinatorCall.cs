using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Queues;

/// <summary>The dependencies for routing cursor and group requests.</summary>
internal sealed record CoordinatorRoute(
    IClusterView View, CursorHost Host, INodeRpcClient Calls, TimeProvider Time, CursorLog Log, CancellationToken Stopping);

/// <summary>A cursor or native group request, with its retry policy. Each attempt goes through <see cref="CoordinatorRouter"/>.</summary>
internal abstract class CoordinatorCall<TRequest, TResponse>(CoordinatorRoute route, TRequest question, CancellationToken cancellation)
    : RoutedCall, ICoordinatorRequest<TResponse>
    where TRequest : INativeCoordinatorRequest
    where TResponse : INativeCoordinatorResponse<TResponse>
{
    private const int CallBytes = 512; // Estimated memory per queued request.

    private readonly PostedResponse<TResponse> _end = new();

    public Task<TResponse> End => _end.Task;

    public override int Bytes => CallBytes;

    public override bool IsAbandoned => cancellation.IsCancellationRequested;

    /// <summary>The request for the next attempt.</summary>
    protected TRequest Question { get; set; } = question;

    protected CoordinatorRoute Route => route;

    /// <summary>The text that is appended to the error message when the request's outcome is unknown.</summary>
    protected abstract string Doubt { get; }

    /// <summary>Submits the request to the retry queue <paramref name="gate"/> and waits for its final response.</summary>
    public async ValueTask<TResponse> RunAsync<TKey>(RetryQueues<TKey> gates, TKey gate)
        where TKey : notnull
    {
        cancellation.ThrowIfCancellationRequested();
        gates.Submit(gate, this);
        return await End.WaitAsync(cancellation);
    }

    public override async Task<RetryReason?> TryAsync(TimeSpan timeout)
    {
        ClusterMetadata state = route.View.State;
        if (!Question.IsKnownIn(state))
        {
            Complete(TResponse.Gone);
            return null;
        }

        if (state.FindTopic(CursorTopic.Name) is not { } topic)
        {
            return new RetryReason(state, "the internal topic for consumer offsets has not been created yet");
        }

        PartitionNumber number = Question.ShareOf(topic.Partitions.Length);
        PartitionMetadata partition = topic.Partitions[number.Value];
        if (CoordinatorRouter.Find(partition) is not { Node: var owner })
        {
            return new RetryReason(
                state,
                $"the group coordinator is changing: segment {partition.Last.Number} of consumer offsets partition {number} is being "
                    + $"sealed");
        }

        TResponse answer;
        try
        {
            CoordinatorResult<TResponse> result = await CoordinatorRouter.SendAsync(route.View, owner, this, timeout);
            switch (result.Outcome)
            {
                case NodeResponseStatus.Unlinked:
                    return new RetryReason(
                        state, $"node {owner}, the {TRequest.Noun}'s coordinator, cannot be reached: {result.Reason}", owner);
                case NodeResponseStatus.NotTaken:
                    return new RetryReason(
                        state, $"node {owner}, the {TRequest.Noun}'s coordinator, rejected the request: {result.Reason}");
            }

            answer = result.Outcome == NodeResponseStatus.Lost
                ? TResponse.Unknown($"no response from node {owner}: {result.Reason}; {Doubt}")
                : result.Response!;
        }
        catch (OperationCanceledException)
        {
            answer = TResponse.Unknown("the request was cancelled before its response arrived");
        }
        catch (Exception e)
        {
            route.Log.CallDied(e);
            answer = TResponse.Unknown($"the request failed: {e.Message}");
        }

        if (Repeats(answer))
        {
            string subject = $"{TRequest.Noun} {Question.Subject.NameIn(state)}";
            return new RetryReason(state, $"node {owner}, the coordinator of {subject}, cannot serve the request: {answer.Reason}");
        }

        Complete(answer);
        return null;
    }

    public override void GiveUp(string reason) => Complete(TResponse.Unmoved(reason));

    public ValueTask<TResponse> RunLocallyAsync(TimeSpan timeout) => new(SubmitLocalAsync(timeout, cancellation));

    public async ValueTask<NodeResponse> ForwardAsync(NodeId coordinator, TimeSpan timeout)
    {
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, route.Stopping);
        return await SendRemoteAsync(coordinator, timeout, either.Token);
    }

    public abstract TResponse Decode(NodeId coordinator, ReadOnlySpan<byte> payload);

    protected void Complete(TResponse answer) => _end.Set(answer);

    /// <summary>True if this response calls for a retry.</summary>
    protected virtual bool Repeats(TResponse answer) => answer.Status == CursorStatus.Unavailable;

    /// <summary>Queues the request at the local coordinator and waits with <see cref="WaitAsync"/>.</summary>
    protected abstract Task<TResponse> SubmitLocalAsync(TimeSpan timeout, CancellationToken cancellationToken);

    protected abstract ValueTask<NodeResponse> SendRemoteAsync(NodeId owner, TimeSpan timeout, CancellationToken cancellationToken);

    protected TResponse Unreadable(NodeId owner)
    {
        route.Log.Malformed(owner, $"a {TRequest.Noun} response");
        return TResponse.Unknown($"the response from node {owner} is malformed; {Doubt}");
    }

    /// <summary>
    /// Waits for the local coordinator's response. On timeout, a request that is still queued is cancelled, and one that has started is
    /// reported with an unknown outcome.
    /// </summary>
    protected async Task<TResponse> WaitAsync(QueuedCoordinatorRequest<TRequest, TResponse> turn, TimeSpan timeout, string doubt)
    {
        try
        {
            return await turn.End.WaitAsync(timeout, route.Time, route.Stopping);
        }
        catch (Exception e) when (e is TimeoutException or OperationCanceledException)
        {
            string late = e is TimeoutException ? "did not finish in time" : "did not finish before this node stopped";
            return turn.TryAbandon() ? TResponse.Unmoved($"the request {late}") : TResponse.Unknown($"the request {late}; {doubt}");
        }
    }
}
