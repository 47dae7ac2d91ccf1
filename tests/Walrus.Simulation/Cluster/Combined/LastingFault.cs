namespace Walrus.Simulation.Cluster;

internal enum LastingFaultKind
{
    IsolatedNode,
    BrokenLink,

    /// <summary>The node loses its links to two others, which are often the followers of a segment that it leads.</summary>
    TwoBrokenLinks,
    HungDisk,
    SlowDisk,
    HungStore,
    AllDisksSlow,
}

/// <summary>
/// A fault that never heals. It starts under load, and is suspended for the audit of all replicas. It then stays for the rest of the run,
/// in which <see cref="LastingFaultCheck"/> requires progress.
/// </summary>
internal sealed record LastingFault(LastingFaultKind Kind, int Dice, TimeSpan At)
{
    private static readonly TimeSpan SlowFlush = TimeSpan.FromSeconds(2);

    /// <summary>The nodes need about 5 s to confirm a fault. In half of the seeds, the load lasts until they have reacted.</summary>
    public TimeSpan LoadUntil => Dice < 50 ? At + TimeSpan.FromSeconds(6.5) : At;

    public static LastingFault Draw(SimRandom random, Features features, TimeSpan lasts)
    {
        LastingFaultKind[] possible = [.. Enum.GetValues<LastingFaultKind>().Where(kind => kind switch
        {
            LastingFaultKind.HungStore => features.Tiering,
            LastingFaultKind.TwoBrokenLinks => features.Nodes == 5,
            LastingFaultKind.AllDisksSlow => features is { Fsync: FsyncMode.Each, Nodes: > 1 },
            LastingFaultKind.IsolatedNode or LastingFaultKind.BrokenLink => features.Nodes > 1,
            _ => true,
        })];
        return new LastingFault(random.Pick(possible), random.Below(100), lasts * random.Below(100) / 100);
    }

    /// <summary>Starts the fault. Returns the node without which the others are healthy and connected, or 0 if all are.</summary>
    public int Start(ClusterWorld world)
    {
        IEnumerable<int> drawn = world.Nodes.Select((_, index) => world.Nodes[(Dice + index) % world.Nodes.Count]);
        int[] nodes = [.. world.LastingFaultOrder.Intersect(world.Nodes).Union(drawn)];
        world.LastingFaultOrder = nodes;
        world.Note($"{Kind} of node {nodes[0]} starts");
        switch (Kind)
        {
            case LastingFaultKind.HungStore:
                world.Bucket!.Hang();
                return 0;
            case LastingFaultKind.AllDisksSlow:
                Array.ForEach(nodes, node => world.MachineOf(node).DiskDelay = SlowFlush);
                return 0;
            case LastingFaultKind.HungDisk or LastingFaultKind.SlowDisk:
                world.MachineOf(nodes[0]).DiskDelay = Kind == LastingFaultKind.SlowDisk ? SlowFlush : TimeSpan.MaxValue;
                break;
            default:
                int links = Kind switch { LastingFaultKind.BrokenLink => 1, LastingFaultKind.TwoBrokenLinks => 2, _ => nodes.Length };
                foreach (int other in nodes.Skip(1).Take(links))
                {
                    world.Network.Block(nodes[0], other);
                    if (Dice % 4 != 0)
                    {
                        world.Network.Block(other, nodes[0]);
                    }
                }

                break;
        }

        return nodes[0];
    }
}
