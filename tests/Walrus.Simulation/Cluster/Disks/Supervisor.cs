using Walrus.Storage;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// Whoever looks after the processes, as the health endpoint asks for: ends one whose store has failed, after a while in which it still
/// runs, and starts it again. A node that ends though its disk did nothing to it is a defect.
/// </summary>
internal sealed class Supervisor(ClusterWorld world, IReadOnlyDictionary<int, Machine> machines)
{
    private const int NoticeMsMax = 600;
    private const int StartMsMax = 300;

    private readonly HashSet<SimNode> _noticed = [];

    /// <summary>Looks at a node that runs.</summary>
    /// <exception cref="ClusterViolationException">It has failed, and its disk has not.</exception>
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

    /// <summary>Whether it cannot go on.</summary>
    public static bool HasFailed(SimNode node) => node.Failure is not null || node.Engine.State == EngineState.Failed;

    private async Task RestartAsync(SimNode node)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(world.Loop.Random.Between(1, NoticeMsMax)), world.Clock);
        if (world.Up.GetValueOrDefault(node.Number) == node)
        {
            world.Note($"node {node.Number} has failed, and is ended: {(node.Failure ?? node.Engine.Failure)?.Message}");
            world.Crash(node.Number, 0, isPowerCut: false);
            await Task.Delay(TimeSpan.FromMilliseconds(world.Loop.Random.Between(1, StartMsMax)), world.Clock);
            await world.StartAsync(node.Number);
        }
    }
}
