namespace Walrus.Simulation.Cluster;

/// <summary>
/// A seed's initial format version, its upgrade, and its trims within a segment. Like <see cref="MemberPlan"/>, it has its own random
/// stream.
/// </summary>
internal static class LevelPlan
{
    private const int OldWorldsPerMille = 350;
    private const int RisesPerMille = 850;
    private const int StartsPerMille = 300;

    /// <summary>The cluster's initial format version.</summary>
    public static FormatLevel Of(int seed)
    {
        SimRandom random = new(Numbers(seed));
        return random.Chance(OldWorldsPerMille) ? new FormatLevel(random.Below(FormatLevel.Newest.Value)) : FormatLevel.Newest;
    }

    /// <summary>Draws the upgrade and the trims.</summary>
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
