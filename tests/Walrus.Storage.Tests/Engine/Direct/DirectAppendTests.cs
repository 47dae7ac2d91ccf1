using Walrus.Storage.Journal;
using Walrus.Storage.Tests.Engine.Places;
using Walrus.Testing.Disks;
using Walrus.Testing.Faults;

namespace Walrus.Storage.Tests.Engine.Direct;

/// <summary>Appends that need no queue, beside those that do: where a schedule does not flush each.</summary>
public sealed class DirectAppendTests
{
    [Theory]
    [EveryPlace]
    public async Task Append_WithoutFsync_IsDoneWhenTheCallReturns(PlaceKind kind)
    {
        using TestStore store = new(kind) { Fsync = FsyncSchedule.NoFsync };
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        int count = 0;
        await using (engine)
        {
            AppendResult one = await DoneAtOnceAsync(() => log.AppendAsync(TestLog.Value(count++, 50)));
            one.ShouldBe(new AppendResult(new Offset(count - 1), 1, Durability.Kernel));
            AppendResult batch = await DoneAtOnceAsync(() =>
                log.AppendAsync([new NewEntry(TestLog.Value(count++, 50)), new NewEntry(TestLog.Value(count++, 50))]));
            batch.ShouldBe(new AppendResult(new Offset(count - 2), 2, Durability.Kernel));
            log.ShouldHold(count, 50);
        }

        (engine, log) = await store.OpenLogAsync();
        await using LogEngine held = engine;
        log.ShouldHold(count, 50);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Append_ADayAfterTheLastOne_HasItsOwnAgeAlsoAfterAKill(bool hasKey)
    {
        using TestStore store = new(PlaceKind.Simulated) { Fsync = FsyncSchedule.NoFsync };
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await using LogEngine held = engine;
        _ = log.Append("old"u8);
        store.Time.Stall(TimeSpan.FromDays(1));
        _ = hasKey ? log.Append("key"u8, "young"u8) : log.Append("young"u8);

        using TestStore killed = store.AfterKill();
        killed.Time.Stall(TimeSpan.FromDays(1));
        (LogEngine again, PartitionLog found) = await killed.OpenLogAsync();
        await using LogEngine heldAgain = again;
        found.AgesOf(Offset.Zero, found.End).Select(age => (age.From.Value, Math.Round(age.Age.TotalHours))).ShouldBe([(0, 24), (1, 0)]);
    }

    /// <summary>
    /// Appends until one is done when its call returns. The committer may be on its way out of a group, or look whether there is one, and
    /// an append beside it queues, as it should.
    /// </summary>
    private static async Task<AppendResult> DoneAtOnceAsync(Func<ValueTask<AppendResult>> append)
    {
        for (int look = 0; look < 100_000; look++)
        {
            ValueTask<AppendResult> appended = append();
            bool isDone = appended.IsCompletedSuccessfully;
            AppendResult result = await appended.Soon();
            if (isDone)
            {
                return result;
            }
        }

        throw new InvalidOperationException("no append was ever done when its call returned");
    }

    /// <summary>
    /// While a group is held in its flush, appends queue; what comes after them must not overtake them, whoever is free by then.
    /// </summary>
    [Fact]
    public async Task Append_BesideAndAfterQueuedOnes_KeepsTheCallersOrder()
    {
        GateFileSystem gate = new(new SimFileSystem());
        using TestStore store = new(Place.New(PlaceKind.Simulated), gate) { Fsync = FsyncSchedule.NoFsync, FileBytes = 1024 * 1024 };
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await using LogEngine held = engine;
        int number = 0;
        List<Task<AppendResult>> appends = [];
        for (int round = 0; round < 5; round++)
        {
            Append(10);
            gate.Hold();
            Task flush = engine.FlushAsync().AsTask();
            await gate.WaitForFlushAsync();
            Append(10);
            appends[^1].IsCompleted.ShouldBeFalse("the role is taken: it had to queue");
            gate.Release();
            Append(10); // Perhaps before the queue was taken, perhaps after.
            await flush.Soon();
        }

        await Task.WhenAll(appends).Soon();
        log.ShouldHold(number, 40);
        appends.Select(append => append.Result.First.Value).ShouldBe(Enumerable.Range(0, number).Select(i => (long)i));

        void Append(int count)
        {
            for (int i = 0; i < count; i++)
            {
                appends.Add(log.AppendAsync(TestLog.Value(number++, 40)).AsTask());
            }
        }
    }

    [Fact]
    public async Task AppendAsync_BesideAWriterThatHangsOnTheDisk_ReturnsItsTaskAndLandsLater()
    {
        GateFileSystem gate = new(new SimFileSystem());
        using TestStore store = new(Place.New(PlaceKind.Simulated), gate) { Fsync = FsyncSchedule.NoFsync, FileBytes = 16 * 1024 * 1024 };
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await using LogEngine held = engine;
        TaskCompletionSource hangs = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using ManualResetEventSlim goesOn = new();
        gate.BeforeWrite = (path, position) =>
        {
            if (!path.EndsWith("stage", StringComparison.Ordinal))
            {
                _ = hangs.TrySetResult();
                goesOn.Wait(TestStore.Patience).ShouldBeTrue();
            }
        };
        // It goes to the file by itself, under the role.
        Task<AppendResult> large = Task.Run(() => log.Append(new byte[JournalStage.StagedRecordBytesMax]));
        await hangs.Task.Soon();

        Task<AppendResult> beside = log.AppendAsync("small"u8).AsTask();

        beside.IsCompleted.ShouldBeFalse();
        goesOn.Set();
        (await large.Soon()).First.Value.ShouldBe(0);
        (await beside.Soon()).First.Value.ShouldBe(1);
    }

    /// <summary>Many files of a small ring: each change of files, and each wait for room, goes through the queue and back.</summary>
    [Theory]
    [EveryPlace]
    public async Task Append_ThroughManyFilesOfTheRing_LosesNothing(PlaceKind kind)
    {
        using TestStore store = new(kind) { Fsync = FsyncSchedule.NoFsync, FileBytes = LogOptions.JournalFileBytesMin, FilesMax = 2 };
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await using (engine)
        {
            for (int i = 0; i < 1500; i++)
            {
                log.Append(TestLog.Value(i, 300)).First.Value.ShouldBe(i);
            }

            log.ShouldHold(1500, 300);
        }

        (engine, log) = await store.OpenLogAsync();
        await using LogEngine held = engine;
        log.ShouldHold(1500, 300);
    }

    [Fact]
    public async Task Append_AfterAFailedFlush_IsRefused()
    {
        FaultFileSystem files = new(new SimFileSystem());
        using TestStore store = new(Place.New(PlaceKind.Simulated), files) { Fsync = FsyncSchedule.NoFsync };
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await using LogEngine held = engine;
        await log.FillAsync(5, 100);
        files.Fail(FaultPlan.NextJournalFlush(files));
        await Should.ThrowAsync<FlushFailedException>(async () => await engine.FlushAsync().Soon());
        Should.Throw<EngineFailedException>(() => log.Append(new byte[5]));
        log.ShouldHold(5, 100);
    }

    [Theory]
    [EveryPlace]
    public async Task Append_WhileTheEngineCloses_IsThereOrWasRefused(PlaceKind kind)
    {
        using TestStore store = new(kind) { Fsync = FsyncSchedule.NoFsync, FileBytes = 1024 * 1024 };
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        using var started = new ManualResetEventSlim();
        Task<int> writer = Task.Run(() =>
        {
            for (int i = 0; ; i++)
            {
                try
                {
                    _ = log.Append(TestLog.Value(i, 200));
                }
                catch (Exception fault) when (fault is ObjectDisposedException or StorageException)
                {
                    return i;
                }

                started.Set();
            }
        });
        started.Wait(TestStore.Patience).ShouldBeTrue();
        await engine.DisposeAsync().Soon();
        int acknowledged = await writer.Soon();
        (engine, log) = await store.OpenLogAsync();
        await using LogEngine held = engine;
        log.ShouldHold(acknowledged, 200);
    }

    [Theory]
    [EveryPlace]
    public async Task Read_BesideAppendsThatGoRoundTheStage_SeesWholeEntriesInOrder(PlaceKind kind)
    {
        const int entries = 10_000;
        using TestStore store = new(kind) { Fsync = FsyncSchedule.NoFsync, FileBytes = 2 * 1024 * 1024 };
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await using LogEngine held = engine;
        Task[] readers = [.. Enumerable.Range(0, 2).Select(_ => Task.Run(async () =>
        {
            for (Offset at = Offset.Zero; at.Value < entries;)
            {
                await log.WaitForAsync(at, Visibility.Written);
                using ReadResult read = log.Read(at, 20_000, Visibility.Written);
                foreach (EntryView entry in read.Entries)
                {
                    if (!entry.Value.SequenceEqual(TestLog.Value((int)entry.Offset.Value, 300)))
                    {
                        throw new InvalidOperationException($"entry {entry.Offset} is not what was appended");
                    }
                }

                at = read.Next;
            }
        }))];
        for (int i = 0; i < entries; i++)
        {
            _ = log.Append(TestLog.Value(i, 300));
        }

        await Task.WhenAll(readers).Soon();
    }

    /// <summary>
    /// Writers that meet at the role: each one's entries are in its own order, none is lost. Two of them block for every other entry, which
    /// may sleep on the role.
    /// </summary>
    [Theory]
    [EveryPlace]
    public async Task Append_ManyThreadsOnOnePartition_KeepsEachOnesOrder(PlaceKind kind)
    {
        const int writers = 4;
        const int each = 1000;
        using TestStore store = new(kind) { Fsync = FsyncSchedule.NoFsync, FileBytes = 1024 * 1024 };
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await using LogEngine held = engine;
        await Task.WhenAll(Enumerable.Range(0, writers).Select(writer => Task.Run(async () =>
        {
            Task<AppendResult>? last = null;
            for (int i = 0; i < each; i++)
            {
                byte[] value = TestLog.Value((writer * each) + i, 60);
                last = writer % 2 == 1 && i % 2 == 1 ? Task.FromResult(log.Append(value)) : log.AppendAsync(value).AsTask();
            }

            _ = await last!;
        }))).Soon();
        await engine.FlushAsync().Soon();
        List<int> seen = [.. log.ReadAll().Select(value => BitConverter.ToInt32(value))];
        seen.Count.ShouldBe(writers * each);
        for (int writer = 0; writer < writers; writer++)
        {
            seen.Where(number => number / each == writer).ShouldBe(Enumerable.Range(writer * each, each));
        }
    }

    /// <summary>Beyond the bound on unflushed bytes an append waits for a flush, directly or in the queue.</summary>
    [Fact]
    public async Task Append_WhileNothingIsFlushed_StopsAtTheBoundOnUnflushedBytes()
    {
        GateFileSystem gate = new(new SimFileSystem(4096));
        using TestStore store = new(Place.New(PlaceKind.Simulated), gate) { Fsync = FsyncSchedule.NoFsync, FileBytes = 64 * 1024 * 1024 };
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await using LogEngine held = engine;
        byte[] value = new byte[512 * 1024];
        int bound = (int)(FsyncSchedule.UnflushedBytesMax / value.Length);
        int done = 0;
        gate.Hold();
        Thread? writer = null;
        Task writing = Task.Factory.StartNew(Write, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        await gate.WaitForFlushAsync();

        // The bytes of the flush that hangs count, too.
        SpinWait.SpinUntil(
            () => Volatile.Read(ref done) >= bound - 1 && writer!.ThreadState.HasFlag(ThreadState.WaitSleepJoin),
            TestStore.Patience).ShouldBeTrue();
        Volatile.Read(ref done).ShouldBeLessThanOrEqualTo(bound);
        gate.Release();
        await writing.Soon();
        done.ShouldBe(4 * bound);

        void Write()
        {
            writer = Thread.CurrentThread;
            for (int i = 0; i < 4 * bound; i++)
            {
                _ = log.Append(value);
                Volatile.Write(ref done, i + 1);
            }
        }
    }
}
