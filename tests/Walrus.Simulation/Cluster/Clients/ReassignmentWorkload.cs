using System.Collections.Immutable;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// An operator reassigns partitions and cancels reassignments while nodes fail. The other oracles check that no record is lost. In the
/// healed cluster, every reassignment to active nodes must complete, with its sealed segments.
/// </summary>
internal sealed class ReassignmentWorkload(ClusterWorld world) : IWorkload
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(60);

    private Task _operator = Task.CompletedTask;
    private bool _isStopped;

    public void Start() => _operator = world.WatchAsync(RunAsync());

    public async Task StopAsync()
    {
        _isStopped = true;
        await _operator;
        await world.UntilAsync(
            () => world.Up.Values.All(node => !HasFeasible(node.View.State)), "the reassignments to complete", RequestTimeout);
    }

    /// <summary>A node whose disk was full gets no replicas for <see cref="FullDisks.DiskRest"/>, which outlasts the seed.</summary>
    private bool HasFeasible(ClusterMetadata state) => state.Reassignments.Any(entry => ReassignmentProgress.IsOngoing(state, entry.Key)
        && entry.Value.Nodes.All(node => state.Nodes[node].Status == NodeStatus.Alive && !world.Up.Values.Any(up => up.View.IsFull(node)))
        && entry.Value.Nodes.Length >= PartitionReplicas.FactorOf(state, state.Topics[entry.Key.Topic]));

    private async Task RunAsync()
    {
        while (!_isStopped)
        {
            SimRandom random = world.Loop.Random;
            await Task.Delay(TimeSpan.FromMilliseconds(random.Between(50, 800)), world.Clock);
            if (world.Any() is { View.State: var state } node
                && state.Partitions().Where(static one => !one.Topic.IsInternal).ToImmutableArray() is [_, ..] partitions)
            {
                (PartitionId id, TopicMetadata topic, PartitionMetadata partition) = random.Pick(partitions);

                // With zones, only the leader changes, because the zone check expects evenly spread replicas.
                IEnumerable<NodeId> nodes = world.Plan.Features?.Zones is null
                    ? state.Nodes.Values.Where(static one => one.Status == NodeStatus.Alive).Select(static one => one.Id)
                    : partition.Last.Replicas.Nodes;
                int count = random.Chance(100) ? 0 : PartitionReplicas.FactorOf(state, topic);
                ReassignPartitions command = new(id.Topic, [new(id.Number, [.. nodes.OrderBy(_ => random.Below(1_000)).Take(count)])]);
                world.Note($"node {node.Number} reassigns {id} to [{string.Join(' ', command.Partitions[0].Nodes)}]");
                _ = await node.AskAsync(asked => asked.Proposer.ProposeAsync(command, CancellationToken.None), world.Clock, RequestTimeout);
            }
        }
    }
}
