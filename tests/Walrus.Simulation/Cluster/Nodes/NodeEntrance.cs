using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>Registers and activates an incarnation. In a new cluster, it also creates the topics. Every step is idempotent.</summary>
internal sealed class NodeEntrance(SimNode node, NodeSetting setting)
{
    public static readonly ClusterId Home = new(new Guid("00112233-4455-6677-8899-aabbccddeeff"));

    public async Task EnterAsync()
    {
        await ProposeAsync(Founding(setting.World.Plan));
        await ProposeAsync(Registration(node.Life, node.Engine.StoreId));
        if (setting.IsOlderRelease)
        {
            await ProposeAsync(new ActivateNode(node.Life));
            await (node.Number == 1 ? FoundAsync() : Task.CompletedTask);
            return;
        }

        await node.Upgrade.RunAsync(CancellationToken.None);
        if (setting.StoreNumber > 0)
        {
            await node.Data.Segments.Settled; // The node must first know which replicas may be incomplete.
        }

        await ProposeAsync(new ActivateNode(node.Life));
        if (node.Number == 1 && node.Life.Incarnation.Value == 1)
        {
            await FoundAsync();
        }
    }

    /// <summary>All founders propose the same command.</summary>
    private static BootstrapCluster Founding(ClusterPlan plan) => new(
        Home, new ClusterConfiguration(TopicSettings.Default with { ReplicationFactor = plan.ReplicationFactor }))
    {
        Level = plan.Level,
        Seed = plan.Level > FormatLevel.First ? new Guid(plan.Seed, 0, 0, new byte[8]) : default,
    };

    /// <summary>The command with which a node registers.</summary>
    public static RegisterNode Registration(NodeIncarnation life, Guid store) => new()
    {
        Cluster = Home,
        Node = life.Node,
        Store = new StoreId(store),
        Incarnation = life.Incarnation,
        Name = $"node-{life.Node}",
        ClientAddress = new NodeAddress("10.0.0." + life.Node, 9091),
        PeerAddress = new NodeAddress("10.0.0." + life.Node, 7000),
    };

    private async Task FoundAsync()
    {
        while (node.Replayed.Nodes.Values.Count(known => known.Status == NodeStatus.Alive) < setting.World.Plan.NodeCount)
        {
            await (setting.IsOlderRelease
                ? Task.Delay(TimeSpan.FromMilliseconds(20), node.Clock)
                : node.View.ChangedAsync(node.View.State, CancellationToken.None));
        }

        foreach (CreateTopic topic in setting.World.Plan.Topics)
        {
            await ProposeAsync(topic);
        }

        if (setting.IsOlderRelease && UpgradePrelude.HistoryOf(setting.World.Plan) is { } history)
        {
            await ProposeAsync(history);
        }
    }

    private async Task ProposeAsync(MetadataCommand command)
    {
        while (true)
        {
            ProposalOutcome outcome = await node.Proposer.ProposeAsync(command, CancellationToken.None);
            if (outcome.IsSuccess)
            {
                return;
            }

            if (outcome.Result is { } refused)
            {
                throw new InvalidOperationException($"{command} of {node.Life} was rejected: {refused}");
            }

            await Task.Delay(TimeSpan.FromMilliseconds(50), node.Clock);
        }
    }
}
