using Walrus.Broker.Node.Clustering;
using Walrus.Cluster;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Connections;

/// <summary>Tells a producer that cannot complete its TxnOffsetCommit from an application that works before it commits.</summary>
internal sealed class StalledOffsets(IClusterView view, IDataPlane data)
{
    private bool HasLostNode => view.State.Nodes.Values.Any(node => node.Status != NodeStatus.Removed && !view.IsLive(node.Id));

    /// <summary>
    /// Returns a check that is true while the offsets have not arrived, or while the group's coordinator of this moment is unreachable.
    /// A node that only relays the transaction cannot see the offsets, so it suspects any lost node.
    /// </summary>
    public Func<bool> Watch(AddOffsetsToTxnRequest request)
    {
        (string id, NodeId? coordinator) = (request.TransactionalId, data.KafkaGroups.LeaderOf(request.Group)?.Node);
        return () => (coordinator is { } node && !view.IsLive(node)) || (data.Transactions.Coordinators.AwaitsOffsets(id) ?? HasLostNode);
    }
}
