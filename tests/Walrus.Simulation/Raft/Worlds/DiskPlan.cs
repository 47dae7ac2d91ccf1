using Walrus.Consensus;

namespace Walrus.Simulation.Raft;

/// <summary>A seed's full and lost disks. They have their own random stream, so they do not alter the seeds without them.</summary>
/// <param name="ActMs">The mean time between two disk faults.</param>
/// <param name="FillsUp">Whether disks fill up.</param>
/// <param name="FullMaxMs">The longest time that a disk stays full.</param>
/// <param name="LossesMax">The most nodes that lose their durable state.</param>
/// <param name="DamagedPerMille">The share of those nodes that find their log corrupt. The others find an empty disk.</param>
/// <param name="AddsFirst">Whether the new node becomes a voter before the lost one is removed, instead of after.</param>
internal sealed record DiskPlan(int ActMs, bool FillsUp, int FullMaxMs, int LossesMax, int DamagedPerMille, bool AddsFirst)
{
    /// <summary>Separates this plan's random stream from the world's.</summary>
    private const ulong Stream = 0xD15C_D15C_D15C_D15C;

    internal bool IsQuiet => !FillsUp && LossesMax == 0;

    /// <summary>Returns the random stream of a seed's disk faults.</summary>
    public static SimRandom RandomOf(int seed) => new((ulong)seed ^ Stream);

    /// <summary>Draws the plan for a cluster of <paramref name="machines"/> nodes.</summary>
    public static DiskPlan Draw(SimRandom random, int machines)
    {
        DiskPlan plan = new(
            ActMs: random.Between(150, 800),
            FillsUp: random.Chance(300),
            FullMaxMs: random.Between(50, 1_500),
            LossesMax: random.Chance(300) ? random.Between(1, 3) : 0,
            DamagedPerMille: random.Pick([0, 500, 1_000]),
            AddsFirst: random.Chance(300));

        // Adding first needs one more voter than there are machines.
        return plan with { AddsFirst = plan.AddsFirst && machines < MemberSet.VotersMax };
    }
}
