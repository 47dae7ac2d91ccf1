using Walrus.Cluster.Metadata;
using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>Forwards appends to a remote leader and interprets the responses.</summary>
internal sealed class LeaderRequests(INodeRpcClient calls, FailoverTokens failovers, RoutingLog log, CancellationToken stopping)
{
    /// <summary>
    /// Forwards the append to the segment's leader once. Appends are sent in call order, even if the caller does not await each one.
    /// Returns null if the append is complete, or the reason to retry.
    /// </summary>
    /// <exception cref="OperationCanceledException">The node is stopping. The append may still be stored.</exception>
    public async Task<RetryReason?> AskAsync(ClusterMetadata state, SegmentMetadata open, PendingCall append, long run, TimeSpan timeout)
    {
        NodeId leader = open.Leader.Node;
        bool mayOvertake = append.MayOvertake;
        using NodeResponse answer = await SendAsync(open, append, run, timeout);
        switch (answer.Status)
        {
            case NodeResponseStatus.Unlinked:
                return new RetryReason(
                    state, $"node {leader}, which leads segment {open.Number}, cannot be reached: {answer.Text}", leader)
                {
                    IsOutage = true,
                };
            case NodeResponseStatus.NotTaken:
                return new RetryReason(state, $"node {leader}, which leads segment {open.Number}, rejected the append: {answer.Text}");
            case NodeResponseStatus.Lost:
                append.Complete(new RoutedAppend(
                    RoutingOutcome.Unknown, default, $"no response from node {leader}: {answer.Text}; the entry may be stored"));
                return null;
        }

        if (!AppendResponseCodec.TryDecode(answer.Payload.Span, out ForwardedAppendResponse read))
        {
            log.Malformed(leader, "an append response");
            append.Complete(new RoutedAppend(
                RoutingOutcome.Unknown, default, $"the response from node {leader} is malformed; the entry may be stored"));
            return null;
        }

        if (FindRejection(leader, open.Number, read) is { } reason)
        {
            return new RetryReason(state, reason) { IsOutage = read.Status == AppendStatus.Busy };
        }

        RoutedAppend end =
            RoutedAppend.Of(new AppendOutcome(read.Status, read.Offset) { Number = (int)Math.Min(read.Offset.Value, int.MaxValue) });
        return append.TryComplete(state, mayOvertake, read.Reason.Length > 0 ? end with { Reason = $"node {leader}: {read.Reason}" } : end);
    }

    private async ValueTask<NodeResponse> SendAsync(SegmentMetadata open, PendingCall append, long run, TimeSpan timeout)
    {
        CancellationToken failedOver = failovers.For(append.Partition, open);
        try
        {
            PeerPayload request = append.RequestFor(open.Number, run);
            return await calls.AskAsync(open.Leader.Node, ClusterChannels.Appends, append.Kind, request, timeout, failedOver);
        }
        catch (OperationCanceledException) when (!stopping.IsCancellationRequested)
        {
            return new NodeResponse(NodeResponseStatus.Lost, default, $"it no longer leads segment {open.Number}");
        }
    }

    /// <summary>Returns the error message for a retriable rejection, or null for a final result.</summary>
    private static string? FindRejection(NodeId leader, SegmentNumber segment, in ForwardedAppendResponse answer) => answer.Status switch
    {
        AppendStatus.NotLeader =>
            $"node {leader} does not lead segment {segment}; its metadata shows segment {answer.Segment} in epoch {answer.Epoch}",
        AppendStatus.RollingOver => $"node {leader} is closing segment {segment} and opening the next one; retry",
        AppendStatus.Busy =>
            $"too few followers of node {leader} can accept writes; check for nodes that are down, out of disk space or lagging",
        AppendStatus.Unprepared => $"node {leader} is recovering producer state",
        _ => null,
    };
}
