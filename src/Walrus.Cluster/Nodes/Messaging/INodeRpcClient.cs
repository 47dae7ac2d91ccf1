using Walrus.Peers;

namespace Walrus.Cluster;

/// <summary>The RPC client for requests to other nodes. Tests substitute their own network.</summary>
internal interface INodeRpcClient
{
    /// <summary>
    /// Sends a request and waits for the result. Before this method returns, the request is copied and its place in the send order is
    /// fixed.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was cancelled. The request may still be executed.</exception>
    ValueTask<NodeResponse> AskAsync(
        NodeId node, PeerChannel channel, MessageKind kind, PeerPayload request, TimeSpan timeout, CancellationToken cancellationToken);

    /// <summary>
    /// Waits until the connection to a node for the given lane (traffic class) is open. For an unknown node, waits until cancelled.
    /// </summary>
    Task ConnectedAsync(NodeId node, PeerLane lane, CancellationToken cancellationToken);
}

/// <summary>The status of a request to another node.</summary>
internal enum NodeResponseStatus
{
    Answered = 0,

    /// <summary>Not sent, because the node is disconnected.</summary>
    Unlinked = 1,

    /// <summary>Not executed: a queue is full, the node is stopping, or it does not support the request.</summary>
    NotTaken = 2,

    /// <summary>No response arrived. The request may have been executed, or may still be.</summary>
    Lost = 3,
}

/// <summary>The result of a request to another node: a response payload, valid until disposal, or an error message.</summary>
internal readonly record struct NodeResponse(
    NodeResponseStatus Status, ReadOnlyMemory<byte> Payload, string Text, IDisposable? Owner = null)
    : IDisposable
{
    /// <inheritdoc/>
    public void Dispose() => Owner?.Dispose();
}
