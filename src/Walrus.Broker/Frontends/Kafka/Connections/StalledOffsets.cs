using Walrus.Broker.Node.Clustering;
using Walrus.Cluster;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Connections;

/// <summary>Tells a producer that cannot complete its TxnOffsetCommit from an application that works before it commits.</summary>
internal sealed class StalledOffsets(IClusterView view, IDataPlane data)
{
    /// <summary>
    /// Returns a check that is true until this node has seen the offsets arrive. A node that only relays the transaction never sees them.
    /// The check is also true once any node is lost, because that node may have been relaying the TxnOffsetCommit response.
    /// </summary>
    public Func<bool> Watch(AddOffsetsToTxnRequest request)
    {
        string id = request.TransactionalId;
        NodeId[] live = [.. view.State.Nodes.Keys.Where(view.IsLive)];
        return () => data.Transactions.Coordinators.AwaitsOffsets(id) is not false || !live.All(view.IsLive);
    }
}
