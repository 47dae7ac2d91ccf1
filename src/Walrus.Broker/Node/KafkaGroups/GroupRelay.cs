using System.Text;
using Walrus.Cluster;
using Walrus.Peers;

namespace Walrus.Broker.Node.KafkaGroups;

/// <summary>
/// Forwards Kafka group requests between nodes, so that a client can send them to any node. The payload is the client's host followed by
/// its unchanged request. The reply is the encoded Kafka response.
/// </summary>
internal sealed class GroupRelay(INodeRpcClient calls) : IPeerRequestHandler
{
    private static readonly MessageKind Kind = new(3);
    public static readonly PeerErrorCode NotReady = new(PeerErrorCode.ServicesFrom);

    private IRelayTarget? _target;

    public void RegisterWith(PeerServices services) => services.OnRequest(ClusterChannels.Groups, Kind, this);

    /// <summary>Sets the handler for forwarded requests. They are rejected until then.</summary>
    public void Serve(IRelayTarget target) => Volatile.Write(ref _target, target);

    /// <summary>Sends the client's request frame to another node.</summary>
    public async ValueTask<NodeResponse> ForwardAsync(
        NodeId node, string clientHost, ReadOnlyMemory<byte> frame, TimeSpan timeout, CancellationToken cancellationToken)
    {
        byte[] host = Encoding.UTF8.GetBytes(clientHost);
        PeerPayload request = new((byte[])[(byte)host.Length, .. host], frame);
        if (request.Length > Limits.PeerFrameBytesMax)
        {
            return new NodeResponse(NodeResponseStatus.NotTaken, default, "the request is too large to forward");
        }

        try
        {
            return await calls.AskAsync(node, ClusterChannels.Groups, Kind, request, timeout, cancellationToken);
        }
        catch (OperationCanceledException)
        {
            return new NodeResponse(NodeResponseStatus.Lost, default, "the request was cancelled");
        }
    }

    /// <summary>See <see cref="IRelayTarget.ExecuteAsync"/>. Returns null while this node is starting.</summary>
    public async ValueTask<ReadOnlyMemory<byte>?> ExecuteAsync(ReadOnlyMemory<byte> frame) =>
        Volatile.Read(ref _target) is { } target ? await target.ExecuteAsync(frame) : default(ReadOnlyMemory<byte>?);

    public ValueTask<PeerReply> HandleAsync(PeerMessage request, CancellationToken cancellationToken) =>
        Volatile.Read(ref _target)?.HandleAsync(request, cancellationToken)
        ?? new(PeerReply.Refuse(NotReady, "The node is still starting."));
}
