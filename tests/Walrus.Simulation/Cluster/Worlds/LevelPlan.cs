namespace Walrus.Simulation.Cluster;

/// <summary>
/// At which level a seed's cluster begins, when it rises, and when partitions are to begin later, inside a segment. Drawn from numbers of
/// its own, as <see cref="MemberPlan"/>.
/// </summary>
internal static class LevelPlan
{
    private const int OldWorldsPerMille = 350;
    private const int RisesPerMille = 850;
    private const int StartsPerMille = 300;

    /// <summary>The level that a cluster begins at.</summary>
    public static FormatLevel Of(int seed) =>
        new SimRandom(Numbers(seed)).Chance(OldWorldsPerMille) ? FormatLevel.First : FormatLevel.Newest;

    /// <summary>What is changed on the way.</summary>
    public static List<Fault> Draw(int seed, TimeSpan lasts)
    {
        SimRandom random = new(Numbers(seed));
        bool isOld = random.Chance(OldWorldsPerMille);
        List<Fault> changes = [];
        if (isOld && random.Chance(RisesPerMille))
        {
            changes.Add(Change(FaultKind.LevelRises, new Aim(AimKind.GroupLeader, 0)));
        }

        for (int i = random.Chance(StartsPerMille) ? random.Between(1, 4) : 0; i > 0; i--)
        {
            changes.Add(Change(FaultKind.StartAdvances, new Aim(AimKind.PartitionLeader, random.Below(2))));
        }

        return changes;

        Fault Change(FaultKind kind, Aim aim) =>
            new(
                0,
                TimeSpan.FromMilliseconds(random.Below((int)lasts.TotalMilliseconds)),
                kind,
                aim,
                aim,
                TimeSpan.Zero,
                random.Below(int.MaxValue));
    }

    private static ulong Numbers(int seed) => (ulong)seed * 0x8EBC6AF09C88C6E3;
}
