using Walrus.Broker.Node.Clustering;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Testing;

namespace Walrus.Node.Tests.Clustering;

public sealed class TimelineTests
{
    [Fact]
    public void Events_OfANodeThatChangesBackAndForth_EndWithItsCurrentState()
    {
        ManualTime time = new();
        MetadataFeed feed = new();
        Timeline timeline = new(feed, time);
        timeline.Begin(new EmptyView());

        foreach (bool isDraining in (bool[])[true, false, true])
        {
            time.Advance(TimeSpan.FromMilliseconds(100));
            timeline.Applied(ClusterMetadata.Empty, ClusterMetadata.Empty, [new NodeDrainChanged(new NodeId(3), isDraining)]);
        }

        timeline.Events.Select(static one => (one.Kind, one.Count))
            .ShouldBe([(TimelineKind.NodeUndrained, 1), (TimelineKind.NodeDraining, 2)]);
        timeline.Events[^1].At.ShouldBe(time.GetUtcNow());
    }

    private sealed class EmptyView : IClusterView
    {
        public NodeIncarnation Own => default;

        public ClusterMetadata State => ClusterMetadata.Empty;

        public bool IsLive(NodeId node) => true;

        public Task ChangedAsync(ClusterMetadata seen, CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
