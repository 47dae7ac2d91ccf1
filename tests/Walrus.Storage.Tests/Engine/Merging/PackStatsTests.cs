using Walrus.Storage.Format;
using Walrus.Storage.Packing.Merging;
using Walrus.Storage.Packs;
using Walrus.Storage.Tests.Format;
using Walrus.Storage.Tests.Packs;

namespace Walrus.Storage.Tests.Engine.Merging;

public sealed class PackStatsTests
{
    [Fact]
    public void Of_EverythingAlive_CountsNothing()
    {
        using PackReader pack = Pack(10, 10);
        PackStats.Of(pack, From(_ => Offset.Zero)).ShouldBe(new PackStats(pack.Id, pack.FileBytes, 0));
        PackStats.ExactlyOf(pack, From(_ => Offset.Zero)).DeadBytes.ShouldBe(0);
    }

    [Fact]
    public void Of_OnePartitionGone_CountsItsRun()
    {
        using PackReader pack = Pack(10, 10);
        PackStats.Of(pack, From(id => id == Samples.One ? null : Offset.Zero)).DeadBytes.ShouldBe(pack.RunAt(0).Bytes);
        PackStats.Of(pack, From(id => id == Samples.One ? pack.RunAt(0).Next : Offset.Zero)).DeadBytes.ShouldBe(pack.RunAt(0).Bytes);
    }

    [Fact]
    public void Of_NothingAlive_CountsTheWholeFile()
    {
        using PackReader pack = Pack(10, 10);
        PackStats.Of(pack, From(_ => null)).LiveBytes.ShouldBe(0);
        PackStats.ExactlyOf(pack, From(_ => pack.RunAt(0).Next)).LiveBytes.ShouldBe(0);
    }

    [Fact]
    public void Of_TheStartInTheMiddle_CountsTheShareAndNeverCallsThePackDead()
    {
        using PackReader pack = Pack(100, 100);
        PackRun run = pack.RunAt(0);
        PackStats facts = PackStats.Of(pack, From(_ => new Offset(75)));
        facts.DeadBytes.ShouldBeInRange(run.Bytes * 2 * 74 / 100, run.Bytes * 2 * 76 / 100);
        PackStats.Of(pack, From(_ => new Offset(99))).LiveBytes.ShouldBePositive();
        PackStats exact = PackStats.ExactlyOf(pack, From(_ => new Offset(75)));
        exact.DeadBytes.ShouldBeLessThanOrEqualTo(facts.DeadBytes);
    }

    [Fact]
    public void ExactlyOf_ManyStretches_CountsWhatARewriteDrops()
    {
        MemoryFile file = new();
        PackSummary summary = PackSamples.Write(
            file, [.. Enumerable.Range(0, 100).Select(i => (Samples.One, Samples.Batch(new Offset(i), Samples.Time, new byte[10_000])))]);
        using PackReader pack = PackSamples.Open(file, summary);
        long dead = PackStats.ExactlyOf(pack, From(_ => new Offset(80))).DeadBytes;
        dead.ShouldBeGreaterThan(80 * 10_000 - (2 * PackIndexItem.StrideBytes));
        dead.ShouldBeLessThanOrEqualTo(80 * 10_200);
    }

    [Fact]
    public void ExactlyOf_OneBatchThatIsMostlyBelowTheStart_DropsNothing()
    {
        MemoryFile file = new();
        PackSummary summary = PackSamples.Write(
            file, (Samples.One, Samples.Batch(Offset.Zero, [.. Enumerable.Range(0, 100).Select(_ => new NewEntry(new byte[100]))])));
        using PackReader pack = PackSamples.Open(file, summary);
        MergeThresholds bounds = new(HoleBytesMin: 1);
        bounds.IsMostlyDead(PackStats.Of(pack, From(_ => new Offset(90)))).ShouldBeTrue();
        bounds.IsMostlyDead(PackStats.ExactlyOf(pack, From(_ => new Offset(90)))).ShouldBeFalse();
    }

    [Fact]
    public void ExactlyOf_ACutThroughManyStretches_CountsWhatARewriteDrops()
    {
        MemoryFile file = new();
        PackSummary summary = PackSamples.Write(
            file, [.. Enumerable.Range(0, 100).Select(i => (Samples.One, Samples.Batch(new Offset(i), Samples.Time, new byte[10_000])))]);
        using PackReader pack = PackSamples.Open(file, summary);
        long dead = PackStats.ExactlyOf(pack, (_, _) => new OffsetRange(Offset.Zero, new Offset(20))).DeadBytes;
        dead.ShouldBeGreaterThan(80 * 10_000 - (2 * PackIndexItem.StrideBytes));
        dead.ShouldBeLessThanOrEqualTo(80 * 10_200);
        PackStats.Of(pack, (_, _) => new OffsetRange(Offset.Zero, new Offset(20))).DeadBytes.ShouldBeInRange(79 * 10_000, 81 * 10_200);
        PackStats.ExactlyOf(pack, (_, _) => new OffsetRange(Offset.Zero, new Offset(100))).DeadBytes.ShouldBe(0);
    }

    [Theory]
    [InlineData(60_000, true)]
    [InlineData(66_000, false)]
    public void Of_EightPacks_HasThemMergedOnlyIfTheirRunsAreShort(int runBytes, bool merges)
    {
        MemoryFile file = new();
        PackSummary summary = PackSamples.Write(file, (Samples.One, Samples.Batch(Offset.Zero, Samples.Time, new byte[runBytes])));
        using PackReader pack = PackSamples.Open(file, summary);
        var stats = PackStats.Of(pack, From(_ => Offset.Zero));

        // The header and index are a large share of so small a pack.
        PackStats[] packs = [.. Enumerable.Repeat(stats with { Bytes = pack.RunAt(0).Bytes }, 8)];

        MergePlan.Next(packs, new MergeThresholds()).Count.ShouldBe(merges ? 8 : 0);
    }

    private static Func<PackReader, PackRun, OffsetRange?> From(Func<PartitionId, Offset?> startOf) => (_, run) =>
        startOf(run.Partition) is { } start && start < run.Next ? new OffsetRange(Offset.Max(start, run.First), run.Next) : null;

    /// <summary>Two partitions, each with batches of one entry from offset 0.</summary>
    private static PackReader Pack(int one, int two)
    {
        MemoryFile file = new();
        PackSummary summary = PackSamples.Write(
            file,
            [
                .. Enumerable.Range(0, one).Select(i => (Samples.One, Samples.Batch(new Offset(i), Samples.Time, "value"u8))),
                .. Enumerable.Range(0, two).Select(i => (Samples.Two, Samples.Batch(new Offset(i), Samples.Time, "value"u8))),
            ]);
        return PackSamples.Open(file, summary);
    }
}
