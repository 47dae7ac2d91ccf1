using Walrus.Broker.Node.Clustering;
using Walrus.Cluster.Metadata;
using Walrus.Testing;

namespace Walrus.Node.Tests.Clustering;

public sealed class RecentNodesTests
{
    private static readonly NodeId Node = new(2);
    private static readonly ClusterMetadata Leading = WithOnePartition();

    private readonly ManualTime _time = new();
    private readonly RecentNodes _nodes;

    public RecentNodesTests() => _nodes = new(_time);

    [Fact]
    public void Has_NodeThatFallsSilent_StaysForAWhileAndComesBackAtOnce()
    {
        _nodes.Has(Node, isLive: true, Leading).ShouldBeTrue();
        _time.Advance(TimeSpan.FromHours(1));
        _nodes.Has(Node, isLive: false, Leading).ShouldBeTrue("it answered until now");
        _time.Advance(TimeSpan.FromSeconds(8));
        _nodes.Has(Node, isLive: false, Leading).ShouldBeTrue();
        _time.Advance(TimeSpan.FromSeconds(2));
        _nodes.Has(Node, isLive: false, Leading).ShouldBeFalse();
        _nodes.Has(Node, isLive: true, Leading).ShouldBeTrue();
        _nodes.Has(Node, isLive: false, Leading).ShouldBeTrue("the grace period restarts");
    }

    [Fact]
    public void Has_LongAfterADisconnectWithoutRequests_IsFalse()
    {
        _nodes.Observe(Leading, static _ => false);

        _time.Advance(TimeSpan.FromSeconds(9));

        _nodes.Has(Node, isLive: false, Leading).ShouldBeFalse();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Has_OneSecondAfterADisconnect_IsTrueOnlyAfterAFailover(bool isFailover)
    {
        _nodes.Observe(Leading, static _ => false);
        (PartitionId id, _, PartitionMetadata partition) = Leading.Partitions().Single();
        SegmentMetadata last = partition.Last;
        ClusterMetadata after = Leading.With(
            id, partition.With(last with { Status = SegmentStatus.Sealed, Epoch = isFailover ? last.Epoch.Next : last.Epoch }));

        _time.Advance(TimeSpan.FromSeconds(1));

        _nodes.Has(Node, isLive: false, after).ShouldBe(isFailover);
    }

    private static ClusterMetadata WithOnePartition()
    {
        ClusterId cluster = new(Guid.NewGuid());
        NodeIncarnation leader = new(Node, new Incarnation(1));
        MetadataCommand[] commands =
        [
            new BootstrapCluster(cluster, ClusterConfiguration.Default),
            new RegisterNode
            {
                Cluster = cluster,
                Node = Node,
                Store = new StoreId(Guid.NewGuid()),
                Incarnation = leader.Incarnation,
                Name = "two",
                ClientAddress = new NodeAddress("two", 1),
                PeerAddress = new NodeAddress("two", 2),
            },
            new ActivateNode(leader),
            new CreateTopic { Name = new TopicName("orders"), Partitions = [new(leader, ReplicaSet.Of(Node))] },
        ];
        return commands.Aggregate(ClusterMetadata.Empty, static (state, command) => MetadataRules.Apply(state, command).State);
    }
}
