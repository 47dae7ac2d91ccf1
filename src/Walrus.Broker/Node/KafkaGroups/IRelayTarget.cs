using Walrus.Broker.Results;
using Walrus.Kafka;
using Walrus.Peers;

namespace Walrus.Broker.Node.KafkaGroups;

/// <summary>Executes Kafka group requests on this node. The Kafka front end implements it.</summary>
internal interface IRelayTarget : IPeerRequestHandler
{
    /// <summary>Commits offsets without being a group member, at whichever node coordinates the group.</summary>
    ValueTask<BrokerError?> CommitAsync(string group, IReadOnlyList<TopicItems<CommittedPosition>> positions);
}
