using System.Runtime.CompilerServices;
using Walrus.Storage.Packing.Merging;
using Walrus.Testing.Disks;
using Walrus.Testing.Faults;

namespace Walrus.Storage.Tests.Engine.Merging;

public sealed class MergeTests
{
    [Fact]
    public async Task Packs_Many_BecomeFewAndHoldEverything()
    {
        TendedStore store = new();
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await log.FillAsync(300, TendedStore.Length);
        await TendedStore.UntilAsync(() => store.Packs.Count <= 5, "packs are merged");
        log.ShouldHold(300, TendedStore.Length);
        await engine.DisposeAsync().Soon();
        engine.Failure.ShouldBeNull();
        store.Disk.OpenFiles.ShouldBe(0);

        await using LogEngine again = store.Open();
        again.Recovery.PacksDeleted.ShouldBe(0);
        again.Topics[0].Partitions[0].ShouldHold(300, TendedStore.Length);
    }

    [Fact]
    public async Task DeadPacks_OfATopicThatWasDeleted_AreDeleted()
    {
        TendedStore store = new() { Merging = new MergeThresholds() };
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await log.FillAsync(150, TendedStore.Length);
        (await engine.DeleteTopicAsync(TestStore.Topic).Soon()).ShouldBeTrue();
        await TendedStore.UntilAsync(() => store.Packs.Count == 0, "dead packs go");
        await engine.DisposeAsync().Soon();
        engine.Failure.ShouldBeNull();
        store.Disk.OpenFiles.ShouldBe(0);
    }

    /// <summary>The journal calls those packs dead: were they merged again, it would contradict itself.</summary>
    [Fact]
    public async Task Replaced_FilesThatCanNotBeDeleted_AreNeverReplacedTwiceAndGoAtTheNextOpen()
    {
        TendedStore store = new();
        store.Files.Fail(new FaultPlan(
            InjectedFault.InputOutput,
            1,
            Persistent: true,
            call => call.Kind == IoKind.Delete && call.Path.EndsWith(".pack", StringComparison.Ordinal)));
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await log.FillAsync(200, TendedStore.Length);
        await TendedStore.UntilAsync(() => store.Files.Failed.Count > 6, "packs are merged");
        log.ShouldHold(200, TendedStore.Length);
        await engine.DisposeAsync().Soon();
        engine.Failure.ShouldBeNull();

        store.Files.Heal();
        await using LogEngine again = store.Open();
        again.Recovery.PacksDeleted.ShouldBeGreaterThan(5);
        again.Topics[0].Partitions[0].ShouldHold(200, TendedStore.Length);
    }

    [Fact]
    public async Task Merge_OfAPackThatCanNotBeRead_IsLoggedAndOthersAreMerged()
    {
        TendedStore store = new() { Merging = new MergeThresholds(PacksMin: 1_000) };
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await log.FillAsync(200, TendedStore.Length);
        await engine.DisposeAsync().Soon();
        string damaged = store.Packs[4];
        int packs = store.Packs.Count;
        packs.ShouldBeGreaterThan(8);
        store.Disk.Corrupt($"{TendedStore.Root}/packs/{damaged}", 8_000, 0x10);

        store.Merging = new MergeThresholds(PacksMin: 2);
        engine = store.Open();
        log = engine.Topics[0].Partitions[0];
        await TendedStore.UntilAsync(() => store.Packs.Count < 6, "the others are merged");

        // How many packs these leave depends on when each merge begins.
        await log.FillAsync(100, TendedStore.Length, first: 200);
        store.Packs.ShouldContain(damaged);
        await TendedStore.UntilAsync(() => store.Log.Lines.Any(line => line.Contains(damaged, StringComparison.Ordinal)), "it is logged");
        engine.State.ShouldBe(EngineState.Open);
        Should.Throw<StoreCorruptException>(() => log.ReadAll()).Path.ShouldEndWith(damaged);
        log.ReadAll(from: 200).Count.ShouldBe(100);

        // When all of it is dead nobody needs to read it.
        _ = await log.TrimAsync(new Offset(200)).Soon();
        await TendedStore.UntilAsync(() => !store.Packs.Contains(damaged), "a dead pack goes unread");
        await engine.DisposeAsync().Soon();
        engine.Failure.ShouldBeNull();
    }

    [Fact]
    public async Task Merge_ReadErrorOnce_LosesNothingAndAppendsGoOn()
    {
        TendedStore store = new() { Merging = new MergeThresholds(PacksMin: 1_000) };
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await log.FillAsync(200, TendedStore.Length);
        await engine.DisposeAsync().Soon();

        store.Merging = new MergeThresholds(PacksMin: 2);
        store.Files.Fail(new FaultPlan(
            InjectedFault.InputOutput,
            1,
            Persistent: true,
            call => call.Kind == IoKind.Read
                && call.Path.EndsWith(".pack", StringComparison.Ordinal)
                && Thread.CurrentThread.Name == "walrus-tend"));
        engine = store.Open();
        log = engine.Topics[0].Partitions[0];
        await TendedStore.UntilAsync(() => store.Files.Failed.Count > 0, "a merge reads");
        await TendedStore.UntilAsync(
            () => store.Log.Lines.Any(line => line.Contains("input/output", StringComparison.Ordinal)), "it is logged");
        store.Files.Heal();
        await log.FillAsync(100, TendedStore.Length, first: 200);
        engine.State.ShouldBe(EngineState.Open);
        log.ShouldHold(300, TendedStore.Length);
        await engine.DisposeAsync().Soon();
        engine.Failure.ShouldBeNull();
        store.Disk.OpenFiles.ShouldBe(0);
    }

    /// <summary>The packs that it was to replace are still there: nothing is lost, and what is dead must go on being freed.</summary>
    [Fact]
    public async Task Merge_FlushOfItsPackFails_IsLoggedAndDeadPacksStillGo()
    {
        TendedStore store = new();
        store.Files.Fail(new FaultPlan(
            InjectedFault.FlushFailure,
            1,
            Only: call => call.Path.EndsWith(".pack", StringComparison.Ordinal) && Thread.CurrentThread.Name == "walrus-tend"));
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await log.FillAsync(150, TendedStore.Length);
        await TendedStore.UntilAsync(
            () => store.Log.Lines.Any(line => line.Contains("Flushing", StringComparison.Ordinal)), "it is logged");
        log.ShouldHold(150, TendedStore.Length);
        (await engine.DeleteTopicAsync(TestStore.Topic).Soon()).ShouldBeTrue();
        await TendedStore.UntilAsync(() => store.Packs.Count == 0, "dead packs go");
        await engine.DisposeAsync().Soon();
        engine.Failure.ShouldBeNull();
        store.Disk.OpenFiles.ShouldBe(0);
    }

    [Fact]
    public async Task Rewrite_OfAPackThatOnlySeemsDead_DoesNotGoOnForEver()
    {
        TendedStore store = new() { Merging = new MergeThresholds(PacksMin: 1_000, HoleBytesMin: 1) };
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        NewEntry[] batch = [.. Enumerable.Range(0, 100).Select(i => new NewEntry(TestLog.Value(i, 200)))];
        _ = await log.AppendAsync(batch).Soon();
        await engine.DisposeAsync().Soon();
        engine = store.Open();
        log = engine.Topics[0].Partitions[0];
        IReadOnlyList<string> before = store.Packs;

        // One batch, which stays whole however little of it is alive. A second trim shows that the look after the first is over.
        _ = await log.TrimAsync(new Offset(90)).Soon();
        Topic other = await engine.CreateTopicAsync(new TopicName("other")).Soon();
        await other.Partitions[0].FillAsync(60, TendedStore.Length);
        await TendedStore.UntilAsync(() => store.Packs.Count > before.Count, "the journal is packed");
        store.Packs.ShouldContain(before[0]);
        log.ReadAll(from: 90).Count.ShouldBe(10);
        await engine.DisposeAsync().Soon();
        store.Packs.ShouldContain(before[0]);
        store.Files.Calls.Count(call => call.Kind == IoKind.Create && call.Path.EndsWith(".pack", StringComparison.Ordinal))
            .ShouldBeLessThan(10);
    }

    /// <summary>With a frozen clock a merge beyond one second's worth rests for ever: closing must not wait for it.</summary>
    [Fact]
    public async Task Close_WhileAMergeRests_ComesAtOnceAndLeavesNothing()
    {
        TendedStore store = new() { Merging = new MergeThresholds(PacksMin: 1_000) };
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await log.FillAsync(200, TendedStore.Length);
        await engine.DisposeAsync().Soon();
        IReadOnlyList<string> before = store.Packs;

        store.Merging = new MergeThresholds(PacksMin: 4);
        store.BytesPerSecond = EngineOpener.BackgroundBytesPerSecondMin;
        engine = store.Open();
        await TendedStore.UntilAsync(() => store.Packs.Count > before.Count, "a merge has begun");
        await engine.DisposeAsync().Soon();
        engine.Failure.ShouldBeNull();
        store.Disk.OpenFiles.ShouldBe(0);
        store.Packs.ShouldBe(before);
        store.BytesPerSecond = LogOptions.BackgroundBytesPerSecondDefault;
        await using LogEngine again = store.Open();
        again.Recovery.PacksDeleted.ShouldBe(0);
        again.Topics[0].Partitions[0].ShouldHold(200, TendedStore.Length);
    }

    /// <summary>
    /// The deletion stands in the journal and is not durable: were anything freed now, a power cut would bring back a topic with holes.
    /// </summary>
    [Fact]
    public async Task Deletion_ThatIsNotDurableYet_FreesNothing()
    {
        Places.GateFileSystem gate = new(new SimFileSystem());
        LogEngine engine = new EngineOpener(
            new LogOptions
            {
                Directory = TendedStore.Root,
                JournalFileBytes = LogOptions.JournalFileBytesMin,
                JournalFilesMax = 3,
                Merging = new MergeThresholds(2, 1),
                Time = new Walrus.Testing.ManualTime(),
            },
            gate,
            TestStore.CreateStoreIdentity).Open();
        Topic topic = await engine.CreateTopicAsync(TestStore.Topic).Soon();
        await topic.Partitions[0].FillAsync(150, TendedStore.Length);
        gate.Hold();
        Task<bool> deletion = engine.DeleteTopicAsync(TestStore.Topic).AsTask();
        await TendedStore.UntilAsync(() => engine.FindTopic(TestStore.Topic) is null, "the record is written");
        Should.Throw<TopicDeletedException>(() => topic.Partitions[0].Read(Offset.Zero, 1, Visibility.Written));
        deletion.IsCompleted.ShouldBeFalse();
        gate.List(TendedStore.Root + "/packs").ShouldNotBeEmpty();
        gate.Release();
        (await deletion.Soon()).ShouldBeTrue();
        await TendedStore.UntilAsync(() => gate.List(TendedStore.Root + "/packs").Count == 0, "dead packs go");
        await engine.DisposeAsync().Soon();
        engine.Failure.ShouldBeNull();
    }

    /// <summary>
    /// A pack's table has a row for every partition in it: were each reader to keep the last one that it read, they would be more memory
    /// than all that is alive.
    /// </summary>
    [Fact]
    public async Task Merge_OfAPackThatWasRead_LeavesNothingOfItInMemory()
    {
        TendedStore store = new();
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await log.FillAsync(30, TendedStore.Length);
        await TendedStore.UntilAsync(() => !log.Index.Layout.Packed.IsEmpty, "the first file is packed");
        WeakReference pack = ReadFirstPack(log);
        PartitionLog other = (await engine.CreateTopicAsync(new TopicName("other")).Soon()).Partitions[0];
        await other.FillAsync(200, TendedStore.Length);

        // Merges may leave it alone beside larger ones, as they happen to come; a pack that is mostly dead is always written again.
        _ = await log.TrimAsync(new Offset(29)).Soon();
        await TendedStore.UntilAsync(
            () =>
            {
                GC.Collect();
                return !pack.IsAlive;
            },
            "the merged pack is let go of");
        log.ReadAll(from: 29).Count.ShouldBe(1);
        await engine.DisposeAsync().Soon();
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference ReadFirstPack(PartitionLog log)
    {
        log.ReadEntry(Offset.Zero, Visibility.Written).ShouldNotBeNull();
        return new WeakReference(log.Index.Layout.Packed[0].Pack);
    }

    /// <summary>
    /// A store may have tens of thousands of partitions in a few packs: a large buffer for each would be gigabytes of garbage for every
    /// merge.
    /// </summary>
    [Fact]
    public async Task Merge_OfPacksWithManyPartitions_ReadsThemThroughOneBuffer()
    {
        const int Partitions = 200;
        TendedStore store = new() { Merging = new MergeThresholds(PacksMin: 1_000) };
        for (int round = 0; round < 3; round++)
        {
            await using LogEngine filling = store.Open();
            Topic topic = await filling.CreateTopicAsync(TestStore.Topic, Partitions).Soon();
            await Task.WhenAll(topic.Partitions.Select(log => log.FillAsync(1, 100, first: round))).Soon();
        }

        // What the thread that merges has allocated when it reads from a pack: the difference is what it took on the way. Others read, too,
        // and do other things between.
        long first = 0;
        long last = 0;
        store.Files.Fail(new FaultPlan(InjectedFault.InputOutput, 1, Persistent: true, call =>
        {
            if (call.Kind == IoKind.Read
                && call.Path.EndsWith(".pack", StringComparison.Ordinal)
                && Thread.CurrentThread.Name == "walrus-tend")
            {
                last = GC.GetAllocatedBytesForCurrentThread();
                first = first == 0 ? last : first;
            }

            return false;
        }));
        int packsBefore = store.Packs.Count;
        store.Merging = new MergeThresholds(PacksMin: 2);
        await using (LogEngine engine = store.Open())
        {
            await TendedStore.UntilAsync(() => store.Packs.Count < packsBefore, "packs are merged");
            engine.Topics[0].Partitions[^1].ShouldHold(3, 100);
        }

        (last - first).ShouldBeInRange(1, Partitions * 100_000);
    }
}
