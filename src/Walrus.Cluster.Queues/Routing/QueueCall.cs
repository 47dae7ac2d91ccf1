namespace Walrus.Cluster.Queues;

/// <summary>A group request being routed to its coordinator. Each attempt long-polls for the remaining wait time.</summary>
internal sealed class QueueCall(CoordinatorRoute route, QueueLongPolls waits, QueueRpcRequest request, CancellationToken cancellation)
    : CoordinatorCall<QueueRpcRequest, QueueRpcResponse>(route, request, cancellation)
{
    private const int ReceiptBytes = 32;

    private long _askedAt;
    private string? _lost; // The error of an earlier attempt that may have taken effect, or null.

    public override int Bytes => base.Bytes + (Question.Receipts.Length * ReceiptBytes);

    protected override string Doubt => "the request may have taken effect";

    public override Task<RetryReason?> TryAsync(TimeSpan timeout)
    {
        if (waits.AreOver)
        {
            // The node is shutting down, so do not long-poll. The skipped wait time is not added to the deadline for retries.
            Question = Question with { Wait = TimeSpan.Zero };
        }

        _askedAt = Route.Time.GetTimestamp();
        return base.TryAsync(timeout + Question.Wait);
    }

    public override void GiveUp(string reason) =>
        Complete(_lost is null ? QueueRpcResponse.Unmoved(reason) : QueueRpcResponse.Unknown($"{_lost}; the retry failed: {reason}"));

    protected override bool Repeats(QueueRpcResponse response)
    {
        bool mayBeDone = response.Status == CursorStatus.Unknown;
        if (response.Status != CursorStatus.Unavailable && !(mayBeDone && Question.IsRepeatable))
        {
            return false;
        }

        // Deduct the time already spent long-polling.
        TimeSpan taken = Route.Time.GetElapsedTime(_askedAt);
        TimeSpan waited = taken < Question.Wait ? taken : Question.Wait;
        Waited += waited;
        Question = Question with { Wait = Question.Wait - waited };
        if (mayBeDone && !Question.OnlyAsks)
        {
            _lost = response.Reason ?? "the response was lost";
        }

        return true;
    }

    protected override Task<QueueRpcResponse> SubmitLocalAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        WaitAsync(
            Route.Host.Take(new PendingQueueRequest(Question, Route.View.Own.Node, cancellationToken)),
            timeout,
            "the request may have taken effect");

    protected override ValueTask<NodeResponse> SendRemoteAsync(NodeId owner, TimeSpan timeout, CancellationToken cancellationToken) =>
        waits.ForwardAsync(owner, Question, timeout, cancellationToken);

    public override QueueRpcResponse Decode(NodeId coordinator, ReadOnlySpan<byte> payload) =>
        QueueResponseCodec.Decode(payload) ?? Unreadable(coordinator);
}
