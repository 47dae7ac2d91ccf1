using Walrus.Storage.Packing;
using Walrus.Storage.Packing.Merging;
using Walrus.Storage.Packs;
using Walrus.Storage.Tests.Engine.Merging;
using Walrus.Storage.Tests.Inspection;
using Walrus.Testing;
using Walrus.Testing.Disks;

namespace Walrus.Storage.Tests.Engine.Corruption;

/// <summary>What a running store does about a corrupt index, and about a corrupt batch that is still in the journal.</summary>
public sealed class OneBitTests
{
    private const int Count = 150;

    [Theory]
    [InlineData(true, 20)]
    [InlineData(true, PackHeader.Bytes + 3)]
    [InlineData(true, -60)]
    [InlineData(true, null)]
    [InlineData(false, 20)]
    [InlineData(false, -(PackTrailer.Bytes + PackFooter.HeadBytes + PackRun.RowBytes + 3))]
    [InlineData(false, -60)]
    public async Task Index_ThatIsCorruptOrMissing_IsRebuiltAndItsFileReplaced(bool isRetained, int? position)
    {
        TendedStore store = Store(new SimFileSystem(), isRetained);
        (LogEngine first, PartitionLog written) = await store.OpenLogAsync();
        await written.FillAsync(Count, TendedStore.Length);
        await first.DisposeAsync().Soon();
        string name = store.Packs[1];
        string path = $"{TendedStore.Root}/packs/{name}";
        if (position is { } at)
        {
            store.Disk.Corrupt(path, at >= 0 ? at : RandomStore.Bytes(store.Disk, path).Length + at, 1);
        }
        else
        {
            store.Disk.Delete(path);
        }

        await using (LogEngine engine = store.Open())
        {
            PartitionLog log = engine.Topics[0].Partitions[0];
            for (int offset = Count - 1; offset >= 0; offset--)
            {
                log.ReadEntry(new Offset(offset), Visibility.Written)!.Value.ToArray().ShouldBe(TestLog.Value(offset, TendedStore.Length));
            }

            store.Log.Lines.Single(line => line.Contains("rebuilt", StringComparison.Ordinal)).ShouldContain(name);
            await TendedStore.UntilAsync(() => log.Index.Layout.Packed.All(run => Path.GetFileName(run.Pack.Path) != name), "a rewrite");
            log.ShouldHold(Count, TendedStore.Length);
        }

        RandomStore.Inspect(store.Disk).Damages.ShouldBeEmpty();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Batch_ThatIsCorruptInTheJournal_FailsOnlyItsOwnReads(bool restarts)
    {
        TendedStore store = Store(new SimFileSystem(), isRetained: false);
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await log.FillAsync(5, TendedStore.Length);
        string journal = log.Index.Layout.Journaled[0].File.File.Path;
        store.Disk.Corrupt(journal, RandomStore.Bytes(store.Disk, journal).AsSpan().IndexOf(TestLog.Value(2, TendedStore.Length)) + 9, 4);
        if (restarts)
        {
            TendedStore killed = Store(store.Disk.Kill(), isRetained: false);
            await engine.DisposeAsync().Soon();
            store = killed;
            (engine, log) = await store.OpenLogAsync();
        }

        PartitionLog other = (await engine.CreateTopicAsync(new TopicName("other")).Soon()).Partitions[0];
        await other.FillAsync(Count, TendedStore.Length);
        await TendedStore.UntilAsync(() => log.Index.Layout.Journaled.IsEmpty, "the corrupt file is archived");

        engine.Failure.ShouldBeNull();
        other.ShouldHold(Count, TendedStore.Length);
        log.ReadEntry(new Offset(1), Visibility.Written)!.Value.ToArray().ShouldBe(TestLog.Value(1, TendedStore.Length));
        Should.Throw<StoreCorruptException>(() => log.ReadAll()).Offset.ShouldBe(new Offset(2));
        store.Log.Lines.ShouldContain(line => line.Contains("corrupt batch", StringComparison.Ordinal));
        await engine.DisposeAsync().Soon();
        RandomStore.Inspect(store.Disk).Topics.Single(topic => topic.Name == TestStore.Topic).Partitions[0].Missing
            .ShouldBe([new OffsetRange(new Offset(2), new Offset(3))]);
    }

    private static TendedStore Store(SimFileSystem disk, bool isRetained) => new(disk)
    {
        Keeping = new ArchiveThresholds(StretchBytesMin: 1, BatchBytesMin: 1),
        Fsync = isRetained ? FsyncSchedule.NoFsync : FsyncSchedule.SyncEach,
        Merging = new MergeThresholds(PacksMin: 1_000),
    };
}
