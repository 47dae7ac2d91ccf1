using Walrus.Storage.Packing;
using Walrus.Storage.Packing.Merging;
using Walrus.Storage.Tests.Inspection;
using Walrus.Testing;
using Walrus.Testing.Disks;
using Walrus.Testing.Faults;

namespace Walrus.Storage.Tests.Engine.Merging;

/// <summary>Deleted records free their space, whatever lies beside them.</summary>
public sealed class DeadSpaceTests
{
    private const int MiB = 1024 * 1024;
    private const int Rounds = 300;

    [Fact]
    public async Task Topic_InExtentsTooSmallForHoles_FreesItsSpaceWhenItExpires()
    {
        TendedStore store = Store();
        await using LogEngine engine = store.Open();
        (PartitionLog kept, PartitionLog expiring) = await InterleaveAsync(engine, expiringBytes: 12_000);
        long before = store.Disk.FreeBytes(TendedStore.Root);

        _ = await expiring.TrimAsync(expiring.End).Soon();

        await TendedStore.UntilAsync(() => store.Disk.FreeBytes(TendedStore.Root) - before > Rounds * 12_000 * 6 / 10, "most is freed");
        kept.ShouldHold(Rounds, 30_000);
    }

    [Fact]
    public async Task File_ThatCannotBePunched_DoesNotKeepTheSpaceOfLaterFiles()
    {
        TendedStore store = Store();
        store.Merging = store.Merging with { WastedPercentMax = 100 };
        await using LogEngine engine = store.Open();
        (PartitionLog kept, PartitionLog expiring) = await InterleaveAsync(engine, expiringBytes: 20_000);
        await LeaveReplayWindowAsync(store, engine);
        string oldest = kept.Index.Layout.Packed[0].Pack.BatchesPath;
        store.Files.Fail(
            new FaultPlan(InjectedFault.InputOutput, 1, Persistent: true, call => call.Kind == IoKind.PunchHole && call.Path == oldest));
        long before = store.Disk.FreeBytes(TendedStore.Root);

        _ = await expiring.TrimAsync(expiring.End).Soon();

        await TendedStore.UntilAsync(() => store.Disk.FreeBytes(TendedStore.Root) - before > Rounds * 20_000 / 2, "later files are freed");
        store.Files.Failed.ShouldNotBeEmpty();
        kept.ShouldHold(Rounds, 30_000);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Start_ThatMovesWithinAFile_FreesTheRecordsBeforeItWithoutARewrite(bool isRetained)
    {
        TendedStore store = Store();
        store.Fsync = isRetained ? FsyncSchedule.NoFsync : FsyncSchedule.SyncEach;
        await using (LogEngine engine = store.Open())
        {
            PartitionLog log = (await engine.CreateTopicAsync(TestStore.Topic).Soon()).Partitions[0];
            await log.FillAsync(200, 20_000);
            await TendedStore.UntilAsync(() => log.Index.Layout.Packed.Length >= 3, "full files are archived");
            string oldest = log.Index.Layout.Packed[0].Pack.BatchesPath;
            foreach (int start in (int[])[9, 22])
            {
                _ = await log.TrimAsync(new Offset(start)).Soon();

                byte[] deleted = TestLog.Value(start - 5, 20_000);
                await TendedStore.UntilAsync(() => RandomStore.Bytes(store.Disk, oldest).AsSpan().IndexOf(deleted) < 0, "a hole");
                log.ReadAll(from: start).ShouldBe(Enumerable.Range(start, 200 - start).Select(number => TestLog.Value(number, 20_000)));
            }
        }

        RandomStore.Inspect(store.Disk).Damages.ShouldBeEmpty();
    }

    private static TendedStore Store() => new(new SimFileSystem(sectorBytes: 4096) { FreesHoles = true })
    {
        FileBytes = MiB,
        Fsync = FsyncSchedule.NoFsync,
        Keeping = new ArchiveThresholds(StretchBytesMin: 1, BatchBytesMin: 1),
        Merging = new MergeThresholds(PacksMin: 1_000),
    };

    /// <summary>Files that recovery may replay get no holes. Their number depends on the lag of archiving.</summary>
    private static async Task LeaveReplayWindowAsync(TendedStore store, LogEngine engine)
    {
        PartitionLog filler = (await engine.CreateTopicAsync(new TopicName("filler")).Soon()).Partitions[0];
        await filler.FillAsync((store.FilesMax + 2) * 10, MiB / 10);
        await TendedStore.UntilAsync(() => filler.Index.Layout.Journaled.Length <= 1, "full files are retained");
    }

    private static async Task<(PartitionLog Kept, PartitionLog Expiring)> InterleaveAsync(LogEngine engine, int expiringBytes)
    {
        PartitionLog kept = (await engine.CreateTopicAsync(TestStore.Topic).Soon()).Partitions[0];
        PartitionLog expiring = (await engine.CreateTopicAsync(new TopicName("clicks")).Soon()).Partitions[0];
        for (int round = 0; round < Rounds; round++)
        {
            await kept.FillAsync(1, 30_000, first: round);
            await expiring.FillAsync(1, expiringBytes, first: round);
        }

        await TendedStore.UntilAsync(() => kept.Index.Layout.Journaled.Length <= 1, "full files are retained");
        return (kept, expiring);
    }
}
