using Walrus.Cluster.Metadata;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Topics;

/// <summary>Builds the broker list of Kafka responses.</summary>
internal sealed class Brokers(KafkaContext context)
{
    /// <summary>
    /// Lists the recently reachable brokers, starting with this node. If this node cannot reach a majority, it lists all brokers, so that
    /// clients can find the working ones.
    /// </summary>
    public IReadOnlyList<KafkaBroker> All(ClientOrigin client)
    {
        (NodeId own, ClusterMetadata state) = (context.View.Own.Node, context.View.State);
        return
        [
            .. state.Nodes.Values
                .Where(node => node.Status != NodeStatus.Removed && node.Id.Value <= int.MaxValue)
                .Where(node => context.Recent.Has(node.Id, context.View.IsLive(node.Id), state) || !context.View.HasMajority)
                .OrderByDescending(node => node.Id == own)
                .Select(node => Of(node, client)),
        ];
    }

    /// <summary>A node with its address for the listener that the client is connected to.</summary>
    public KafkaBroker Of(NodeMetadata node, ClientOrigin client)
    {
        NodeAddress address = context.Options.Advertised is not { } advertised || client.Local is not { } local ? node.ClientAddress
            : node.Id == context.View.Own.Node ? advertised.OwnAddress(local)
            : advertised.AddressOf(node, local);
        return new KafkaBroker((int)node.Id.Value, address.Host, address.Port) { Rack = node.Rack };
    }

    public static int IdOf(NodeId node) => (int)Math.Min(node.Value, int.MaxValue);
}
