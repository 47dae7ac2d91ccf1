using Walrus.Storage.Files;
using Walrus.Storage.Journal;
using Walrus.Storage.Packing;
using Walrus.Storage.Packing.Merging;
using Walrus.Storage.Tests.Engine.Merging;
using Walrus.Testing.Disks;

namespace Walrus.Storage.Tests.Engine.Faults;

/// <summary>Entries leave a part of the disk free, so that a store that they have filled can still be opened, and topics deleted.</summary>
public sealed class DiskReserveTests
{
    private const int FilesMax = 3;
    private const int Length = TendedStore.Length;

    [Fact]
    public async Task Appends_WhileOnlyTheReserveIsFree_AreRefusedButForWhatIsNeededToFreeSpace()
    {
        TendedStore store = Small();
        store.Merging = new MergeThresholds(PacksMin: 1_000); // A merge would make room at any moment.
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await using LogEngine open = engine;
        PartitionLog essential = (await engine.CreateTopicAsync(new TopicName("essential")).Soon()).Partitions[0];
        essential.UsesDiskReserve = true;

        _ = await FillUntilRefusedAsync(log);

        Should.Throw<DiskFullException>(() => log.AppendReplica(log.End, default)).Message.ShouldContain("No space left");
        await essential.FillAsync(20, Length);
        essential.ShouldHold(20, Length);
        (await engine.DeleteTopicAsync(TestStore.Topic).Soon()).ShouldBeTrue();
        await UntilTakenAsync(store, (await engine.CreateTopicAsync(new TopicName("next")).Soon()).Partitions[0]);
        const int SpaceAvailableEvent = 10;
        await TendedStore.UntilAsync(() => store.Log.Events.Any(logged => logged.Id == SpaceAvailableEvent), "the log says so");
    }

    [Fact]
    public void Look_TellsOnlyOfChanges()
    {
        SimFileSystem disk = new(512, capacityBytes: 1000);
        disk.CreateDirectory("/store");
        long toCome = 400;
        DiskReserve reserve = new(disk, "/store", bytes: 600, () => toCome);
        reserve.Look().ShouldBeFalse("there is room");
        reserve.SpareBytes.ShouldBe(0, "the ring will take it, and entries would be refused then");
        reserve.SpareBytesToFreeMore.ShouldBe(300);
        toCome = 0;
        reserve.SpareBytes.ShouldBe(400);
        using (IFile file = disk.Open("/store/file", FileOpening.New))
        {
            file.Allocate(401);
        }

        (reserve.Look(), reserve.Rejection is not null).ShouldBe((true, true));
        reserve.Look().ShouldBeFalse("it is told already");
        toCome = -100;
        (reserve.SpareBytes, reserve.SpareBytesToFreeMore).ShouldBe((0, 399));
        reserve.Met(new DiskFullException("/store/pack")).ShouldBeFalse("that, too");
        Should.Throw<DiskFullException>(reserve.ThrowIfShort).Path.ShouldBe("/store/pack");
        disk.Delete("/store/file");
        toCome = 400;
        (reserve.Look(), reserve.Rejection is null).ShouldBe((true, true));
        toCome = 401;
        reserve.Look().ShouldBeTrue("the ring will take it");
    }

    /// <summary>What is dead in a pack goes only when the pack is written again, which needs room first.</summary>
    [Fact]
    public async Task Appends_AfterMostOfAPackWasTrimmedOnAFullDisk_AreTakenAgain()
    {
        const int Count = 100;
        TendedStore store = new(new SimFileSystem(512, 100 * LogOptions.JournalFileBytesMin))
        {
            FileBytes = 8 * LogOptions.JournalFileBytesMin,
            FilesMax = FilesMax,
        };
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await log.FillAsync(Count, Length);
        await engine.DisposeAsync().Soon();
        store.Packs.Count.ShouldBe(1);

        // Somebody else takes so much that a little is missing.
        long toCome = (FilesMax - store.Disk.List(TendedStore.Root + "/journal").Count) * store.FileBytes;
        using (IFile other = store.Disk.Open("/other", FileOpening.New))
        {
            other.Allocate(store.Disk.FreeBytes("/") - toCome - DiskReserve.BytesFor(store.FileBytes, FilesMax) + (10 * Length));
        }

        await using LogEngine full = store.Open();
        log = full.Topics[0].Partitions[0];
        Should.Throw<DiskFullException>(() => log.Append(new byte[Length]));
        await log.TrimAsync(new Offset(Count - 10)).Soon();
        await UntilTakenAsync(store, log);
    }

    /// <summary>
    /// Each opening takes a journal file more, until what is in the others is packed: the reserve is not for a keeper that never gets a
    /// turn.
    /// </summary>
    [Fact]
    public async Task Store_ThatEntriesHaveFilled_OpensAgainAndAgain()
    {
        TendedStore store = Small();
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        int count = await FillUntilRefusedAsync(log);
        for (int round = 0; round < 2 * FilesMax; round++)
        {
            TendedStore next = new(store.Disk.Kill());
            await engine.DisposeAsync().Soon();
            store = next;
            engine = store.Open();
            log = engine.Topics[0].Partitions[0];
            log.ShouldHold(count, Length);
            await TendedStore.UntilAsync(
                () =>
                {
                    next.Time.Advance(JournalArchiver.RoomRetryDelay);

                    // The spare is no file of the ring. The store makes one when packing has left room for it.
                    return next.Disk.List(TendedStore.Root + "/journal").Count(name => JournalFileName.TryParse(name, out _)) <= FilesMax;
                },
                "the file more is given back");
        }

        (await engine.DeleteTopicAsync(TestStore.Topic).Soon()).ShouldBeTrue();
        await engine.DisposeAsync().Soon();
        engine.Failure.ShouldBeNull();
    }

    private static TendedStore Small() => new(new SimFileSystem(512, 20 * LogOptions.JournalFileBytesMin)) { FilesMax = FilesMax };

    private static async Task<int> FillUntilRefusedAsync(PartitionLog log)
    {
        for (int count = 0; ; count++)
        {
            count.ShouldBeLessThan(5_000, "the disk is small");
            try
            {
                _ = await log.AppendAsync(TestLog.Value(count, Length)).Soon();
            }
            catch (DiskFullException)
            {
                return count;
            }
        }
    }

    private static Task UntilTakenAsync(TendedStore store, PartitionLog log) => TendedStore.UntilAsync(
        () =>
        {
            store.Time.Advance(JournalArchiver.RoomRetryDelay);
            try
            {
                _ = log.Append(new byte[Length]);
                return true;
            }
            catch (DiskFullException)
            {
                return false;
            }
        },
        "there is room again");
}
