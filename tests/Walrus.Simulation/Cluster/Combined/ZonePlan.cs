namespace Walrus.Simulation.Cluster;

/// <summary>The zones of a combined seed. They have their own random stream, so they do not alter the seeds without zones.</summary>
/// <param name="Racks">One letter for each founder. Nodes that join later repeat the pattern.</param>
/// <param name="SetAt">When the nodes get these racks.</param>
/// <param name="AreChanged">True if the nodes have other racks before that time, and false if they have none.</param>
/// <param name="Lost">The zone that is lost, or null.</param>
/// <param name="LostAt">When that zone is first lost.</param>
internal sealed record ZonePlan(string Racks, TimeSpan SetAt, bool AreChanged, string? Lost, TimeSpan LostAt)
{
    /// <summary>Returns null for a seed without zones. Half of the three-node seeds with zones get more nodes.</summary>
    public static ZonePlan? Draw(int seed, Features features)
    {
        SimRandom random = new((ulong)seed * 0x8EBC6AF09C88C6E3);
        if (!random.Chance(300))
        {
            return null;
        }

        string racks = features.Nodes switch
        {
            1 => "a",
            3 => random.PickWeighted([("abc", 4), ("aab", 1), ("aabbcc", 3), ("aaabbc", 1), ("aabc", 1)]),
            _ => random.Pick(["aabbc", "aaabc", "aaabb", "aabcd"]),
        };
        TimeSpan setAt = random.Chance(500) ? TimeSpan.Zero : UnderLoad();
        string? lost = !features.LastingFault && random.Chance(600) ? $"{racks[random.Below(racks.Length)]}" : null;
        return new ZonePlan(racks, setAt, random.Chance(300), lost, UnderLoad());

        TimeSpan UnderLoad() => TimeSpan.FromMilliseconds(random.Below(2_000));
    }

    public string RackOf(long node) => $"{Racks[(int)((node - 1) % Racks.Length)]}";
}
