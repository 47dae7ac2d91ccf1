using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Queues;

/// <summary>A request that only a coordinator can serve. Each protocol supplies its local handler and its peer message.</summary>
internal interface ICoordinatorRequest<TResponse>
{
    ValueTask<TResponse> RunLocallyAsync(TimeSpan timeout);

    ValueTask<NodeResponse> ForwardAsync(NodeId coordinator, TimeSpan timeout);

    /// <summary>Decodes a remote coordinator's response. The payload is valid only during the call.</summary>
    TResponse Decode(NodeId coordinator, ReadOnlySpan<byte> payload);
}

/// <summary>
/// The result of one attempt to reach a coordinator. <paramref name="Response"/> is set if the outcome is
/// <see cref="NodeResponseStatus.Answered"/>. Otherwise <paramref name="Reason"/> describes the failure.
/// </summary>
internal readonly record struct CoordinatorResult<TResponse>(NodeResponseStatus Outcome, TResponse? Response, string Reason);

/// <summary>
/// Routes the requests of cursors, native groups and Kafka groups to their coordinator. The retry policy is the caller's: native
/// requests wait in a retry queue, whereas Kafka clients expect an error code and retry by themselves.
/// </summary>
internal static class CoordinatorRouter
{
    /// <summary>
    /// Returns the coordinator node for a partition of an internal topic: the leader of the segment being written. Returns null if the
    /// partition is unknown or a failover is closing that segment.
    /// </summary>
    public static NodeIncarnation? Find(PartitionMetadata? partition) =>
        partition?.Last is { Status: SegmentStatus.Open } open ? open.Leader : null;

    /// <summary>Makes one attempt: runs the request locally if this node is the coordinator, and forwards it otherwise.</summary>
    public static async ValueTask<CoordinatorResult<TResponse>> SendAsync<TResponse>(
        IClusterView view, NodeId coordinator, ICoordinatorRequest<TResponse> request, TimeSpan timeout)
    {
        if (coordinator == view.Own.Node)
        {
            return new CoordinatorResult<TResponse>(NodeResponseStatus.Answered, await request.RunLocallyAsync(timeout), "");
        }

        using NodeResponse received = await request.ForwardAsync(coordinator, timeout);
        TResponse? response = received.Status == NodeResponseStatus.Answered ? request.Decode(coordinator, received.Payload.Span) : default;
        return new CoordinatorResult<TResponse>(received.Status, response, received.Text);
    }
}
