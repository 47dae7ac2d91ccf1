namespace Walrus.Simulation.Cluster;

/// <summary>
/// The nodes that join and leave in a seed. They have their own random stream, so they do not alter the seeds without them.
/// </summary>
internal static class MemberPlan
{
    private const int WorldsPerMille = 200;

    /// <summary>Empty for most seeds.</summary>
    public static List<Fault> Draw(int seed, int founders, TimeSpan lasts)
    {
        SimRandom random = new((ulong)seed * 0xD1342543DE82EF95);
        return random.Chance(WorldsPerMille) ? Draw(random, founders, lasts) : [];
    }

    public static List<Fault> Draw(SimRandom random, int founders, TimeSpan lasts)
    {
        List<Fault> changes = [];
        int soon = (int)lasts.TotalMilliseconds / 2;
        int joining = random.Below(10) switch { < 2 when founders > 1 => 0, < 8 => 1, _ => 2 };
        for (int i = 1; i <= joining; i++)
        {
            changes.Add(Change(random.Below(soon), FaultKind.Join, new Aim(AimKind.Node, founders + i)));
        }

        if (joining == 0 || random.Chance(650))
        {
            Aim leaving = random.Below(4) switch
            {
                0 => new Aim(AimKind.GroupLeader, 0),
                1 => new Aim(AimKind.PartitionLeader, random.Below(3)),
                _ => new Aim(AimKind.Node, random.Between(1, founders + joining)),
            };
            int at = random.Below((int)lasts.TotalMilliseconds);
            changes.Add(Change(at, FaultKind.Remove, leaving));
            if (random.Chance(400))
            {
                // The worst case for a removal is a concurrent network partition and a kill.
                changes.Add(Change(at + random.Below(300), FaultKind.CutPair, Anybody()) with { Other = Anybody() });
                changes.Add(Change(at + random.Below(600), FaultKind.Kill, Anybody()));
            }
        }

        return changes;

        Aim Anybody() => new(AimKind.Node, random.Between(1, founders + joining));

        Fault Change(int at, FaultKind kind, Aim aim) =>
            new(
                0,
                TimeSpan.FromMilliseconds(at),
                kind,
                aim,
                aim,
                TimeSpan.FromMilliseconds(random.Between(100, 2_000)),
                random.Below(int.MaxValue));
    }
}
