namespace Walrus.Cluster.Queues;

/// <summary>A group request queued at its coordinator.</summary>
internal sealed class PendingQueueRequest(QueueRpcRequest request, NodeId from, CancellationToken cancellation)
    : QueuedCoordinatorRequest<QueueRpcRequest, QueueRpcResponse>(request, cancellation)
{
    /// <summary>The node that the client is connected to.</summary>
    public NodeId From => from;

    /// <summary>The long-poll deadline, on the coordinator's clock.</summary>
    public TimeSpan Deadline { get; set; }

    /// <summary>True if the share consumer has held records during this long poll. Its application may never ask for more.</summary>
    public bool IsPrefetch { get; set; }
}
