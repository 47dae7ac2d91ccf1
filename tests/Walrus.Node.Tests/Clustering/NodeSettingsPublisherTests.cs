using Walrus.Broker.Node.Clustering;
using Walrus.Cluster.Tests;
using Walrus.Cluster.Tests.Sealing;

namespace Walrus.Node.Tests.Clustering;

public sealed class NodeSettingsPublisherTests
{
    [Fact]
    public async Task PublishRack_BeforeTheNodeHasRegistered_WaitsForTheRegistration()
    {
        FakeCluster cluster = new(Scene.Of(0));
        NodeSettingsPublisher publisher = new(cluster.ViewOf(1), cluster);

        Task publishing = publisher.PublishRackAsync("a", CancellationToken.None);
        cluster.Proposed.ShouldBeEmpty();
        cluster.Do(Scene.Register(1));

        await publishing.Soon();
        cluster.State.Nodes[new NodeId(1)].Rack.ShouldBe("a");
    }
}
