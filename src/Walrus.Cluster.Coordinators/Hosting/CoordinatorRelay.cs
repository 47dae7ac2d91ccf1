using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Peers;

namespace Walrus.Cluster.Coordinators;

/// <summary>
/// Forwards Kafka requests to their coordinator's node, so that a client can send them to any node. The payload is a
/// <see cref="RelayOrigin"/> followed by the client's unchanged request. The reply is the encoded Kafka response.
/// </summary>
internal sealed class CoordinatorRelay(INodeRpcClient calls) : IPeerRequestHandler
{
    private static readonly MessageKind OriginKind = new(5);
    public static readonly PeerErrorCode NotReady = new(PeerErrorCode.ServicesFrom);

    private IRelayTarget? _target;

    public void RegisterWith(PeerServices services) => services.OnRequest(ClusterChannels.Groups, OriginKind, this);

    /// <summary>Sets the handler for forwarded requests. They are rejected until then.</summary>
    public void Serve(IRelayTarget target) => Volatile.Write(ref _target, target);

    /// <summary>Sends the client's request frame to another node.</summary>
    public async ValueTask<NodeResponse> ForwardAsync(
        NodeId node, RelayOrigin origin, ReadOnlyMemory<byte> frame, TimeSpan timeout, CancellationToken cancellationToken)
    {
        PeerPayload request = new(origin.Encode(), frame);
        if (request.Length > PeerOptions.PeerFrameBytesMax)
        {
            return new NodeResponse(NodeResponseStatus.NotTaken, default, "the request is too large to forward to the coordinator");
        }

        try
        {
            return await calls.AskAsync(node, ClusterChannels.Groups, OriginKind, request, timeout, cancellationToken);
        }
        catch (OperationCanceledException)
        {
            return new NodeResponse(NodeResponseStatus.Lost, default, "the request was cancelled");
        }
    }

    /// <summary>See <see cref="IRelayTarget.ExecuteAsync"/>. Returns null while this node is starting.</summary>
    public async ValueTask<ReadOnlyMemory<byte>?> ExecuteAsync(ReadOnlyMemory<byte> frame) =>
        Volatile.Read(ref _target) is { } target ? await target.ExecuteAsync(frame) : default(ReadOnlyMemory<byte>?);

    public async ValueTask<PeerReply> HandleAsync(PeerMessage request, CancellationToken cancellationToken)
    {
        // Copy the payload out of the peer connection's buffer, because a JoinGroup can wait for minutes.
        ReadOnlyMemory<byte> frame = request.Payload.ToArray();
        return Volatile.Read(ref _target) is not { } target ? PeerReply.Reject(NotReady, "The node is still starting.")
            : RelayOrigin.Take(ref frame) is { } origin
                && await target.ExecuteRelayedAsync(origin, frame, cancellationToken) is { } response
                ? PeerReply.Answer(new PeerPayload(response))
            : PeerReply.Reject(NotReady, "The forwarded Kafka request is malformed or has an unsupported version.");
    }
}
