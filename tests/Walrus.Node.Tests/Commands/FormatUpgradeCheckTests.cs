using Walrus.Broker.Services;
using Walrus.Cluster.Metadata;

namespace Walrus.Node.Tests.Commands;

public sealed class FormatUpgradeCheckTests
{
    private static readonly FormatLevel One = new(1);

    [Fact]
    public void FindObstacle_NodesThatAreOldOrSilent_AreNamed()
    {
        ClusterMetadata state =
            Of(FormatLevel.First, (1, NodeStatus.Alive), (2, NodeStatus.Draining), (3, NodeStatus.Alive), (4, NodeStatus.Removed));
        FormatUpgradeCheck.FindObstacle(state, One, node => node.Value switch
        {
            1 => One,
            2 => FormatLevel.First,
            _ => null,
        }).ShouldNotBeNull().ShouldMatch(@"^node 2 \(n2\) [^;]*level 0[^;]*; node 3 \(n3\) [^;]*unreachable[^;]*$");
        FormatUpgradeCheck.FindObstacle(state, One, static _ => One).ShouldBeNull();
    }

    [Fact]
    public void FindObstacle_OfTheLevelInForceOrALowerOne_AsksNoNode()
    {
        ClusterMetadata state = Of(One, (1, NodeStatus.Alive));
        FormatUpgradeCheck.FindObstacle(state, One, static _ => null).ShouldBeNull();
        FormatUpgradeCheck.FindObstacle(state, FormatLevel.First, static _ => One).ShouldMention("level 1", "lowered");
    }

    private static ClusterMetadata Of(FormatLevel level, params (long Id, NodeStatus Status)[] nodes) => ClusterMetadata.Empty with
    {
        Level = level,
        Nodes = ClusterMetadata.Empty.Nodes.AddRange(nodes.Select(node => KeyValuePair.Create(new NodeId(node.Id), new NodeMetadata
        {
            Id = new NodeId(node.Id),
            Store = default,
            Incarnation = new Incarnation(1),
            Status = node.Status,
            Name = $"n{node.Id}",
            ClientAddress = new NodeAddress("a", 1),
            PeerAddress = new NodeAddress("a", 2),
        }))),
    };
}
