using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Peers;

namespace Walrus.Simulation.Cluster;

/// <summary>Each forwarded record starts its own run, so a rejected record does not block the later ones.</summary>
internal sealed class LetsEntriesOvertake : Mistake
{
    public override INodeRpcClient Calls(INodeRpcClient right) => new Front(right);

    private sealed class Front(INodeRpcClient right) : INodeRpcClient
    {
        private long _run = 1L << 40;

        public ValueTask<NodeResponse> AskAsync(
            NodeId node, PeerChannel channel, MessageKind kind, PeerPayload question, TimeSpan timeout, CancellationToken cancellationToken)
        {
            if (kind != AppendService.Kind)
            {
                return right.AskAsync(node, channel, kind, question, timeout, cancellationToken);
            }

            byte[] bytes = [.. question.Head.Span, .. question.Body.Span];
            AppendRequestCodec.TryRead(bytes, out AppendRequestHeader header);
            AppendRequestCodec.Write(bytes, header with { Run = _run++ });
            return right.AskAsync(node, channel, kind, bytes, timeout, cancellationToken);
        }

        public Task ConnectedAsync(NodeId node, PeerLane lane, CancellationToken cancellationToken) =>
            right.ConnectedAsync(node, lane, cancellationToken);
    }
}
