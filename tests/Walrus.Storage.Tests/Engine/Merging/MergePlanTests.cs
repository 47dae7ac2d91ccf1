using FsCheck;
using FsCheck.Fluent;
using Walrus.Storage.Format;
using Walrus.Storage.Packing.Merging;

namespace Walrus.Storage.Tests.Engine.Merging;

public sealed class MergePlanTests
{
    private const long MiB = 1024 * 1024;
    private static readonly MergeThresholds Bounds = new();

    [Fact]
    public void Dead_WhollyDeadPacks_AreAllNamedUpToOneRecordsWorth()
    {
        List<PackStats> packs = [.. Enumerable.Range(1, 40).Select(i => new PackStats(new PackId((ulong)i), MiB, i % 2 == 0 ? MiB : 0))];
        MergePlan.Dead(packs).Count.ShouldBe(PacksReplacedBody.MergedMax);
        MergePlan.Dead(packs).ShouldAllBe(id => id.Value % 2 == 0);
        MergePlan.Dead([.. packs.Take(5)]).ShouldBe([new PackId(2), new PackId(4)]);
        MergePlan.Dead([]).ShouldBeEmpty();
    }

    [Fact]
    public void Next_AtTheBoundsOfDeadShare_RewritesFromThereOn()
    {
        PackStats half = new(
            new PackId(1),
            2 * MergeThresholds.PackHoleBytesMin,
            MergeThresholds.PackHoleBytesMin * 2 * MergeThresholds.PackDeadPercentMax / 100);
        PackStats large = new(new PackId(2), 1000 * MiB, 0);
        MergePlan.Next([half, large], Bounds).ShouldBe([half.Id]);
        MergePlan.Next([half with { DeadBytes = half.DeadBytes - 1 }, large], Bounds).ShouldBeEmpty();
        MergePlan.Next([half with { Bytes = MergeThresholds.PackHoleBytesMin, DeadBytes = MergeThresholds.PackHoleBytesMin - 1 }], Bounds)
            .ShouldBeEmpty();
        MergePlan.Next([half with { IsSetAside = true }], Bounds).ShouldBeEmpty();
    }

    [Fact]
    public void Next_WithOverATenthOfTheStoreDead_RewritesTheMostWastefulPack()
    {
        PackStats[] packs = [Pack(1, dead: 0), Pack(2, dead: 11), Pack(3, dead: 20), Pack(4, dead: 9)];
        MergePlan.Next(packs, Bounds).ShouldBeEmpty("a tenth is allowed");
        MergePlan.Next(packs, Bounds with { WastedPercentMax = MergeThresholds.WastedPercentWhenLow }).ShouldBe([new PackId(3)]);

        packs[0] = Pack(1, dead: 1);
        MergePlan.Next(packs, Bounds).ShouldBe([new PackId(3)]);
        MergePlan.Next([.. packs.Select(pack => pack with { FreedBytes = pack.DeadBytes / 2 })], Bounds).ShouldBeEmpty("holes count");

        packs[1] = packs[1] with { IsSetAside = true };
        packs[2] = packs[2] with { IsSetAside = true };
        MergePlan.Next(packs, Bounds).ShouldBeEmpty("the other packs would be copied for little");

        static PackStats Pack(ulong id, int dead) => new(new PackId(id), 100 * MiB, dead * MiB);
    }

    [Fact]
    public void Next_AtTheBoundOfCount_MergesFromThereOn()
    {
        MergePlan.Next(Alike(MergeThresholds.PacksMergedMin, MiB), Bounds).Count.ShouldBe(MergeThresholds.PacksMergedMin);
        MergePlan.Next(Alike(MergeThresholds.PacksMergedMin - 1, MiB), Bounds).ShouldBeEmpty();
        MergePlan.Next(Alike(PacksReplacedBody.MergedMax + 5, MiB), new MergeThresholds(PacksReplacedBody.MergedMax)).Count
            .ShouldBe(PacksReplacedBody.MergedMax);
        MergePlan.Next(Alike(PacksReplacedBody.MergedMax + 5, MiB), new MergeThresholds(PacksReplacedBody.MergedMax + 1)).ShouldBeEmpty();
    }

    [Fact]
    public void Next_PacksOfLongRuns_AreLeftAloneUntilThereAreMany()
    {
        List<PackStats> packs = [.. Alike(MergeThresholds.PacksLeftDefault + 1, MiB).Select(pack => pack with { LongRunBytes = MiB })];
        MergePlan.Next(packs, Bounds).Count.ShouldBeGreaterThanOrEqualTo(MergeThresholds.PacksMergedMin);
        MergePlan.Next([.. packs.Skip(1)], Bounds).ShouldBeEmpty();
        MergePlan.Next([.. packs.Skip(1).Select(pack => pack with { LongRunBytes = MiB * 15 / 16 })], Bounds)
            .ShouldNotBeEmpty("a sixteenth lies in short runs");
    }

    [Fact]
    public void Next_AtTheBoundOfBytes_StopsThere()
    {
        long fits = MergeThresholds.MergedPackBytesMax / MergeThresholds.PacksMergedMin;
        MergePlan.Next(Alike(MergeThresholds.PacksMergedMin, fits), Bounds).Count.ShouldBe(MergeThresholds.PacksMergedMin);
        MergePlan.Next(Alike(MergeThresholds.PacksMergedMin, fits + 1), Bounds).ShouldBeEmpty();
    }

    [Fact]
    public void Next_WithLittleRoom_TakesWhatFits()
    {
        List<PackStats> packs = [new(new PackId(100), 1000 * MiB, 600 * MiB), new(new PackId(101), 100 * MiB, 90 * MiB), .. Alike(8, MiB)];
        MergePlan.Next(packs, Bounds with { RewrittenBytesMax = 400 * MiB }).ShouldBe([new PackId(100)]);
        MergePlan.Next(packs, Bounds with { RewrittenBytesMax = (400 * MiB) - 1 }).ShouldBe([new PackId(101)]);
        MergePlan.Next(packs, Bounds with { RewrittenBytesMax = 0, MergedBytesMax = 8 * MiB })
            .ShouldBe(Alike(8, MiB).Select(pack => pack.Id));
        MergePlan.Next(packs, Bounds with { RewrittenBytesMax = 0, MergedBytesMax = (8 * MiB) - 1 }).ShouldBeEmpty();
    }

    [Fact]
    public void Next_APackThatIsSetAside_IsNotMergedAndPartsItsNeighbours()
    {
        List<PackStats> packs = Alike(12, MiB);
        packs[5] = packs[5] with { IsSetAside = true };
        MergePlan.Next(packs, Bounds).ShouldBeEmpty();
        MergePlan.Next(packs, new MergeThresholds(PacksMin: 6)).ShouldBe(packs.Skip(6).Select(pack => pack.Id));
    }

    [Fact]
    public void Next_OneLargeAmongSmall_LeavesTheLargeAlone()
    {
        List<PackStats> packs = [new(new PackId(100), 1000 * MiB, 0), .. Alike(8, MiB)];
        MergePlan.Next(packs, Bounds).ShouldBe(Alike(8, MiB).Select(pack => pack.Id));
    }

    [Fact]
    public void Next_AppliedUntilNothingIsDue_EndsWithFewPacksWhateverTheSizes()
    {
        Gen<long> size = Gen.Choose(12, 32).SelectMany(power => Gen.Choose(0, 1000).Select(extra => (1L << power) * (1000 + extra) / 1000));
        Prop.ForAll(Gen.ListOf(size).Resize(200).ToArbitrary(), sizes =>
        {
            List<PackStats> packs = [.. sizes.Select((bytes, i) => new PackStats(new PackId((ulong)i + 1), bytes, 0))];
            long total = packs.Sum(pack => pack.Bytes);
            ulong next = 1000;
            int steps = 0;
            while (Apply(packs, ref next) > 0)
            {
                (++steps).ShouldBeLessThanOrEqualTo(sizes.Count, "each merge leaves fewer packs");
            }

            packs.Sum(pack => pack.Bytes).ShouldBe(total);

            // A stretch of as many as are worth a merge has one above all its others together, or is too large: sizes double along the way.
            int doublings = 21;
            packs.Count.ShouldBeLessThanOrEqualTo(
                (int)((2 * MergeThresholds.PacksMergedMin * (total / MergeThresholds.MergedPackBytesMax))
                    + (MergeThresholds.PacksMergedMin * (doublings + 2))));
        }).ShouldHold();
    }

    /// <summary>640 GB in files of 64 MiB as the journal makes them.</summary>
    [Fact]
    public void Next_AsPacksCome_WritesEachByteAFewTimesAndKeepsFewPacks()
    {
        const int Count = 10_000;
        const long Each = 64 * MiB;
        List<PackStats> packs = [];
        ulong next = 1;
        long written = 0;
        int most = 0;
        for (int i = 0; i < Count; i++)
        {
            packs.Add(new PackStats(new PackId(next++), Each, 0));
            while (Apply(packs, ref next) is var bytes and > 0)
            {
                written += bytes;
            }

            most = Math.Max(most, packs.Count);
        }

        ((double)written / (Count * Each)).ShouldBeLessThan(3);
        most.ShouldBeLessThan((int)(2 * Count * Each / MergeThresholds.MergedPackBytesMax) + 30);
    }

    private static List<PackStats> Alike(int count, long bytes) =>
        [.. Enumerable.Range(1, count).Select(i => new PackStats(new PackId((ulong)i), bytes, 0))];

    /// <summary>Carries one step out; the bytes it writes, 0 when nothing is due.</summary>
    private static long Apply(List<PackStats> packs, ref ulong next)
    {
        IReadOnlyList<PackId> chosen = MergePlan.Next(packs, Bounds);
        if (chosen.Count == 0)
        {
            return 0;
        }

        int first = packs.FindIndex(pack => pack.Id == chosen[0]);
        packs.Skip(first).Take(chosen.Count).Select(pack => pack.Id).ShouldBe(chosen, "only neighbours");
        chosen.Count.ShouldBeInRange(MergeThresholds.PacksMergedMin, PacksReplacedBody.MergedMax);
        long bytes = packs.Skip(first).Take(chosen.Count).Sum(pack => pack.LiveBytes);
        bytes.ShouldBeLessThanOrEqualTo(MergeThresholds.MergedPackBytesMax);
        packs.RemoveRange(first, chosen.Count);
        packs.Insert(first, new PackStats(new PackId(next++), bytes, 0));
        return bytes;
    }
}
