namespace Walrus.Simulation.Cluster;

/// <summary>
/// Which nodes come and go in a seed. Drawn from numbers of its own, so that a seed without any has the story that it has without all this.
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
                // The worst company that a removal can have: some do not reach each other, and one dies.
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
