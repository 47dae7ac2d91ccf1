using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Broker.Node.Clustering;
using Walrus.Cluster;
using Walrus.Cluster.Tests;
using Walrus.Cluster.Tests.Sealing;

namespace Walrus.Node.Tests.Clustering;

public sealed class NodeSettingsPublisherTests
{
    [Fact]
    public async Task PublishRack_BelowLevelThree_WaitsUntilTheLevelIsRaised()
    {
        FakeCluster cluster = new(Scene.Of(1, level: 2));
        NodeSettingsPublisher publisher = new(cluster.ViewOf(1), cluster, NullLogger<NodeSettingsPublisher>.Instance);

        Task publishing = publisher.PublishRackAsync("a", CancellationToken.None);
        cluster.Proposed.ShouldBeEmpty();
        cluster.Do(new RaiseLevel(FormatLevel.Three, Scene.Seed));

        await publishing.Soon();
        cluster.State.Nodes[new NodeId(1)].Rack.ShouldBe("a");
    }
}
