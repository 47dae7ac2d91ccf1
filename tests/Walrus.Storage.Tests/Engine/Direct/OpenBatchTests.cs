using Walrus.Storage.Files;
using Walrus.Storage.Journal;
using Walrus.Storage.Tests.Engine.Places;
using Walrus.Testing;
using Walrus.Testing.Disks;

namespace Walrus.Storage.Tests.Engine.Direct;

/// <summary>Single appends in a row share a batch that stays open between the calls. Readers, flushes and a kill must not notice.</summary>
public sealed class OpenBatchTests
{
    private const int FileBytes = 8 * 1024 * 1024;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Append_SinglesInARow_TakeHardlyMoreThanTheirBytes(bool hasKey)
    {
        using TestStore store = new(PlaceKind.Simulated) { Fsync = FsyncSchedule.NoFsync, FileBytes = FileBytes };
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await using LogEngine held = engine;
        for (int i = 0; i < 2_000; i++)
        {
            (hasKey ? log.Append("k"u8, TestLog.Value(i, 750)) : log.Append(TestLog.Value(i, 750))).First.Value.ShouldBe(i);
        }

        log.Statistics.Entries.ShouldBe(2_000);
        (log.Statistics.Bytes / (2_000.0 * 750)).ShouldBeLessThan(1.03);
        log.ShouldHold(2_000, 750);
    }

    /// <summary>The release before would take nothing from a note.</summary>
    [Fact]
    public async Task Append_AtTheFirstLevel_LeavesNoBatchOpen()
    {
        SimFileSystem disk = new();
        LogOptions options = new()
        {
            Directory = "/store",
            Fsync = FsyncSchedule.NoFsync,
            JournalFileBytes = FileBytes,
            Level = FormatLevel.First,
            Time = new ManualTime(),
        };
        await using LogEngine engine = new EngineOpener(options, disk, EngineOpener.CreateStoreIdentity).Open();
        PartitionLog log = engine.CreateTopic(new TopicName("t")).Partitions[0];
        AppendSingles(log, 100);
        CountBatches(log).ShouldBe(100);
    }

    /// <summary>Nothing reads before the kill, so the last batch is open. Its entries come back with their own times and keys.</summary>
    [Theory]
    [EveryPlace]
    public async Task Reopen_AfterAKillWithABatchOpen_HoldsEveryEntryAsItWas(PlaceKind kind)
    {
        using TestStore store = new(kind) { Fsync = FsyncSchedule.NoFsync, FileBytes = FileBytes };
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await using LogEngine held = engine;
        List<(long Time, string Key, string Value)> appended = [];
        foreach (int upTo in (int[])[2, 3, 9, 150, 9_000])
        {
            while (appended.Count < upTo)
            {
                store.Time.Stall(TimeSpan.FromMilliseconds(appended.Count % 3));
                byte[] key = TestLog.Value(appended.Count, 4);
                byte[] value = TestLog.Value(appended.Count, 4 + (appended.Count % 300));
                _ = log.Append(key, value);
                appended.Add((store.Time.GetUtcNow().ToUnixTimeMilliseconds(), Convert.ToHexString(key), Convert.ToHexString(value)));
            }

            using TestStore killed = store.AfterKill();
            (LogEngine recovered, PartitionLog found) = await killed.OpenLogAsync();
            await using LogEngine heldRecovered = recovered;
            Enumerable.Range(0, (int)found.End.Value)
                .Select(at => found.ReadEntry(new Offset(at), Visibility.Written)!)
                .Select(entry =>
                    (entry.Timestamp.UnixMilliseconds, Convert.ToHexString(entry.Key!.Value.Span), Convert.ToHexString(entry.Value.Span)))
                .SequenceEqual(appended).ShouldBeTrue($"{found.End} of {upTo}");
            found.FindTime(new EntryTimestamp(appended[^1].Time)).Value
                .ShouldBe(appended.FindIndex(entry => entry.Time == appended[^1].Time));
        }
    }

    /// <summary>After a power cut the pages of a note may be of different ages.</summary>
    [Fact]
    public Task Reopen_WithAnyByteOfTheNoteChanged_ServesNoWrongEntry() => Seeds.RunAsync(20, async seed =>
    {
        SimFileSystem disk = new();
        using TestStore store = new(Place.New(PlaceKind.Simulated), disk) { Fsync = FsyncSchedule.NoFsync };
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        AppendSingles(log, 10);
        SimFileSystem left = disk.Kill();
        await engine.DisposeAsync().Soon();
        using (IFile stage = left.Open(Path.Combine(store.Place.Root, "journal", "stage"), FileOpening.Existing))
        {
            byte[] bytes = new byte[JournalStage.FileBytes];
            _ = stage.Read(0, bytes);
            int at = bytes.AsSpan().LastIndexOf(TestLog.Value(9, 100)) + 99 - new Random(seed).Next(500);
            stage.Write(at, [(byte)~bytes[at]]);
        }

        using TestStore cut = new(Place.New(PlaceKind.Simulated), left) { Fsync = FsyncSchedule.NoFsync };
        (LogEngine recovered, PartitionLog found) = await cut.OpenLogAsync();
        await using LogEngine held = recovered;
        found.End.Value.ShouldBeInRange(1, 9);
        found.ShouldHold((int)found.End.Value, 100);
    });

    [Fact]
    public async Task WaitFor_AnEntryThatJoinsAnOpenBatch_Ends()
    {
        using TestStore store = new(PlaceKind.Simulated) { Fsync = FsyncSchedule.NoFsync };
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await using LogEngine held = engine;
        Task wait = log.WaitForAsync(new Offset(19), Visibility.Written).AsTask();
        AppendSingles(log, 20);
        await wait.Soon();
    }

    [Fact]
    public async Task Flush_ByTheClockWithABatchOpen_MakesItsEntriesDurable()
    {
        using TestStore store = new(PlaceKind.Simulated) { Fsync = FsyncSchedule.Every(TimeSpan.FromMilliseconds(200)) };
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await using LogEngine held = engine;
        Task durable = log.WaitForAsync(new Offset(19), Visibility.Durable).AsTask();
        AppendSingles(log, 20);
        store.Time.Advance(TimeSpan.FromMilliseconds(200));
        await durable.Soon();
    }

    [Fact]
    public async Task Cut_ThroughAnOpenBatch_LeavesWhatLiesBefore()
    {
        using TestStore store = new(PlaceKind.Simulated) { Fsync = FsyncSchedule.NoFsync };
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await using LogEngine held = engine;
        AppendSingles(log, 20);
        log.Cut(new Offset(15)).ShouldBe(new CutResult(new Offset(15), 5));
        log.Append(TestLog.Value(15, 100)).First.Value.ShouldBe(15);
        log.ShouldHold(16, 100);
    }

    private static void AppendSingles(PartitionLog log, int count)
    {
        for (int i = 0; i < count; i++)
        {
            _ = log.Append(TestLog.Value(i, 100));
        }
    }

    private static int CountBatches(PartitionLog log)
    {
        using BatchReadResult read = log.ReadBatches(Offset.Zero, FileBytes, Visibility.Written);
        int count = 0;
        for (ReadOnlySpan<byte> rest = read.Batches.Span; RecordBatches.TryTake(ref rest, out _);)
        {
            count++;
        }

        return count;
    }
}
