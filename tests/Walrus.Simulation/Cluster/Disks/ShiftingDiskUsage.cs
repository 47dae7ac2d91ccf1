using Walrus.Cluster;
using Walrus.Storage;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// Keeps disk balancing busy in combined seeds, whose records are too small to fill a disk. While the clients run, one node after another
/// appears nearly full to the balancer.
/// </summary>
internal sealed class ShiftingDiskUsage(ClusterWorld world)
{
    private const long Size = 1L << 30;

    private static readonly TimeSpan Turn = TimeSpan.FromMilliseconds(400);

    private long? _startedAt;

    public void Start() => _startedAt = world.Clock.GetTimestamp();

    public void Stop() => _startedAt = null;

    public BalanceOptions ApplyTo(BalanceOptions options) => world.Plan.Features is null
        ? options
        : options with { ReservedBytes = 0, DiskOf = node => DiskOf(node), Interval = Turn / 4, SettleTime = Turn / 4 };

    private DiskSpace DiskOf(NodeId node)
    {
        bool isNearlyFull = _startedAt is { } start
            && world.Nodes[(int)(world.Clock.GetElapsedTime(start) / Turn) % world.Nodes.Count] == node.Value;
        return new DiskSpace(Size, isNearlyFull ? Size / 20 : Size);
    }
}
