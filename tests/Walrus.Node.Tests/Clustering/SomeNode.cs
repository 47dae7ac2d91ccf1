using Walrus.Cluster.Metadata;

namespace Walrus.Node.Tests.Clustering;

/// <summary>Nodes as metadata has them.</summary>
internal static class SomeNode
{
    /// <summary>Node <paramref name="id"/> in its first life.</summary>
    public static NodeMetadata Of(int id, NodeStatus status = NodeStatus.Alive) => new()
    {
        Id = new NodeId(id),
        Store = new StoreId(new Guid(id, 0, 0, new byte[8])),
        Incarnation = new Incarnation(1),
        Status = status,
        Name = $"node-{id}",
        ClientAddress = new NodeAddress("127.0.0.1", 9_000 + id),
        PeerAddress = new NodeAddress("127.0.0.1", 6_000 + id),
    };
}
