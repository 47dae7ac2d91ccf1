using Walrus.Peers;

namespace Walrus.Broker.Node.KafkaGroups;

/// <summary>Executes Kafka group requests on this node. The Kafka front end implements it.</summary>
internal interface IRelayTarget : IPeerRequestHandler
{
    /// <summary>Executes a request that this node originates, at whichever node coordinates the group. Returns the response body.</summary>
    ValueTask<ReadOnlyMemory<byte>> ExecuteAsync(ReadOnlyMemory<byte> frame);
}
