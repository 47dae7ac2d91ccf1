using Walrus.Cluster.Queues;
using Walrus.Kafka;
using Walrus.Peers;

namespace Walrus.Cluster.Coordinators;

/// <summary>
/// A request to a coordinator on the group channel, in Kafka's flexible encoding. A malformed response is treated as a missing response.
/// </summary>
internal sealed class PeerCall<T>(
    INodeRpcClient calls, MessageKind kind, Func<Task<T>> execute, Func<ReadOnlyMemory<byte>> encode, ReadItem<T> read)
    : ICoordinatorRequest<T?>
    where T : class
{
    public async ValueTask<T?> RunLocallyAsync(TimeSpan timeout) => await execute();

    public ValueTask<NodeResponse> ForwardAsync(NodeId coordinator, TimeSpan timeout) =>
        calls.AskAsync(coordinator, ClusterChannels.Groups, kind, new PeerPayload(encode()), timeout, CancellationToken.None);

    public T? Decode(NodeId coordinator, ReadOnlySpan<byte> payload)
    {
        KafkaReader from = new(payload.ToArray(), version: 0, isFlexible: true);
        return read(ref from) is var response && !from.IsBroken ? response : null;
    }
}
