namespace Walrus.Simulation.Cluster;

/// <summary>
/// Selects the seeds in which a leader dies at the worst moment for the failover. Like <see cref="MemberPlan"/>, it has its own random
/// stream.
/// </summary>
internal static class WitnessPlan
{
    private const int WorldsPerMille = 100;

    /// <summary>Empty for most seeds.</summary>
    public static List<Fault> Draw(int seed, TimeSpan lasts)
    {
        SimRandom random = new((ulong)seed * 0xE7037ED1A0B428DB);
        Aim leader = new(AimKind.PartitionLeader, random.Below(2));
        return random.Chance(WorldsPerMille)
            ?
            [
                new Fault(
                    0,
                    TimeSpan.FromMilliseconds(random.Below((int)lasts.TotalMilliseconds / 2)),
                    random.Chance(600) ? FaultKind.LastWitness : FaultKind.LoneLeader,
                    leader,
                    leader,
                    TimeSpan.FromMilliseconds(random.Between(150, 700)),
                    random.Below(int.MaxValue)),
            ]
            : [];
    }
}
