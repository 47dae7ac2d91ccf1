using Walrus.Storage.Inspection;
using Walrus.Storage.Packing.Merging;
using Walrus.Storage.Recovery;
using Walrus.Storage.Tests.Engine;
using Walrus.Storage.Tests.Engine.Merging;
using Walrus.Testing.Disks;

namespace Walrus.Storage.Tests.Inspection;

/// <summary>Looking at a store in which an engine works: what changes between two reads is no damage.</summary>
public sealed class MovingStoreTests
{
    private const int Entries = 200;

    [Fact]
    public async Task Inspect_PacksAreMergedMeanwhile_IsNoFailureAndNoDamage()
    {
        (MovingFiles files, Func<bool> areMerged) = await MergingAsync();
        StoreInspection found = Inspect(files);
        areMerged().ShouldBeTrue();
        found.Damages.ShouldBeEmpty();
        found.Topics[0].Partitions[0].Entries.ShouldBe(Entries);
    }

    [Fact]
    public async Task Batches_PacksAreMergedMeanwhile_AreListedAsFarAsTheyAreThere()
    {
        (MovingFiles files, Func<bool> areMerged) = await MergingAsync();
        new BatchListing(files, new StoreFolders(TendedStore.Root), null).Run(default).ShouldNotBeEmpty();
        areMerged().ShouldBeTrue();
    }

    [Fact]
    public async Task Inspect_EntriesComeBetweenReads_OpeningIsNotCalledRefused()
    {
        SimFileSystem disk = new();
        await using LogEngine engine = RandomStore.Open(disk);
        PartitionLog log = (await engine.CreateTopicAsync(TestStore.Topic).Soon()).Partitions[0];
        await log.FillAsync(5, 50);
        MovingFiles files = new(disk) { AfterRead = _ => Append(log) };
        StoreInspection found = Inspect(files);
        found.Damages.ShouldBeEmpty();
        found.Opening.Refusal.ShouldBeNull();
        found.Journal.ShouldAllBe(file => file.Verdict != JournalVerdict.Corrupt);
        found.Topics[0].Partitions[0].Missing.ShouldBeEmpty();
    }

    /// <summary>Two: the second tells that the first is on the disk.</summary>
    private static void Append(PartitionLog log)
    {
        for (int i = 0; i < 2; i++)
        {
            _ = log.AppendAsync(TestLog.Value(i, 50)).AsTask().Soon().GetAwaiter().GetResult();
        }
    }

    private static StoreInspection Inspect(MovingFiles files) =>
        new StoreInspector(files, new InspectionOptions { Directory = TendedStore.Root, Verify = true }).Run(isInUse: true, null, default);

    /// <summary>A store with many packs, of which most give way to one as soon as their headers were read.</summary>
    private static async Task<(MovingFiles Files, Func<bool> AreMerged)> MergingAsync()
    {
        TendedStore store = new() { Merging = new MergeThresholds(PacksMin: 1_000) };
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await log.FillAsync(Entries, TendedStore.Length);
        await engine.DisposeAsync().Soon();
        SimFileSystem before = store.Disk.Kill();
        int packs = store.Packs.Count;

        store.Merging = new MergeThresholds(PacksMin: 2);
        engine = store.Open();
        await TendedStore.UntilAsync(() => store.Packs.Count < packs / 2, "packs are merged");
        await engine.DisposeAsync().Soon();
        SimFileSystem after = store.Disk.Kill();

        MovingFiles files = new(before);
        HashSet<string> opened = [];
        files.BeforeOpen = path => files.Disk = !opened.Add(path) && path.EndsWith(".pack", StringComparison.Ordinal) ? after : files.Disk;
        return (files, () => ReferenceEquals(files.Disk, after));
    }
}
