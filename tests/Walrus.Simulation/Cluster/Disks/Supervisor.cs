using Walrus.Storage;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// A process supervisor. It kills a node whose store has failed, after a delay in which the node still runs, and restarts it. A node that
/// fails without a disk fault is a bug.
/// </summary>
internal sealed class Supervisor(ClusterWorld world, IReadOnlyDictionary<int, Machine> machines)
{
    private const int NoticeMsMax = 600;
    private const int StartMsMax = 300;

    private readonly HashSet<SimNode> _noticed = [];

    /// <summary>Checks a running node.</summary>
    /// <exception cref="ClusterViolationException">The node has failed without a disk fault.</exception>
    public void Look(SimNode node)
    {
        if (!HasFailed(node))
        {
            return;
        }

        if (!machines[node.Number].HasTrouble || node.Failure is not (null or IOException))
        {
            throw new ClusterViolationException("NodeFailed", $"node {node.Life}: {node.Failure ?? node.Engine.Failure}");
        }

        if (_noticed.Add(node))
        {
            _ = RestartAsync(node);
        }
    }

    /// <summary>Whether the node or its engine has failed.</summary>
    public static bool HasFailed(SimNode node) => node.Failure is not null || node.Engine.State == EngineState.Failed;

    private async Task RestartAsync(SimNode node)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(world.Loop.Random.Between(1, NoticeMsMax)), world.Clock);
        if (world.Up.GetValueOrDefault(node.Number) == node)
        {
            world.Note($"node {node.Number} has failed, and is killed: {(node.Failure ?? node.Engine.Failure)?.Message}");
            world.Crash(node.Number, 0, isPowerCut: false);
            await Task.Delay(TimeSpan.FromMilliseconds(world.Loop.Random.Between(1, StartMsMax)), world.Clock);
            await world.StartAsync(node.Number);
        }
    }
}
