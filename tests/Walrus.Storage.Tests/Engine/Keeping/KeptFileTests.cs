using Walrus.Storage.Files;
using Walrus.Storage.Format;
using Walrus.Storage.Inspection;
using Walrus.Storage.Journal;
using Walrus.Storage.Packing;
using Walrus.Storage.Packing.Merging;
using Walrus.Storage.Packs;
using Walrus.Storage.Repair;
using Walrus.Storage.Tests.Compression;
using Walrus.Storage.Tests.Engine.Merging;
using Walrus.Storage.Tests.Format;
using Walrus.Testing;
using Walrus.Testing.Disks;

namespace Walrus.Storage.Tests.Engine.Keeping;

/// <summary>
/// Journal files that become history as they are. That nothing is lost at any step of it is what the seeds of
/// <see cref="Crash.CrashTests"/> show.
/// </summary>
public sealed class KeptFileTests
{
    private const int Count = 150;
    private static readonly ArchiveThresholds All = new(StretchBytesMin: 1, BatchBytesMin: 1);

    [Fact]
    public async Task FullFile_OfAFastWriter_IsHistoryWithoutBeingWrittenAgain()
    {
        TendedStore store = Store();
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await log.FillAsync(Count, TendedStore.Length);
        await TendedStore.UntilAsync(() => Kept(store).Count >= 3, "full files are kept");
        log.ShouldHold(Count, TendedStore.Length);
        log.Statistics.Entries.ShouldBe(Count);
        Kept(store).Keys.Sum(name => SizeOf(store.Disk, $"packs/{name}"))
            .ShouldBeLessThan(Kept(store).Count * 5_000, "their packs have indexes only");
        await engine.DisposeAsync().Soon();

        await using LogEngine again = store.Open();
        again.Topics[0].Partitions[0].ShouldHold(Count, TendedStore.Length);
    }

    /// <summary>In a ring of three, a file made so early would have packing count as late for ever.</summary>
    [Theory]
    [InlineData(4, 1)]
    [InlineData(3, 0)]
    public async Task NextFile_WhileFilesAreKept_IsMadeAsSoonAsTheCurrentOneIsBegun(int filesMax, int ahead)
    {
        TendedStore store = Store();
        store.FilesMax = filesMax;
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await using LogEngine held = engine;
        List<int> prepared = [];
        for (int kept = 1; kept <= 6; kept++)
        {
            await log.FillAsync(1, OpenBatchBuffer.JournalOpenBatchBytesMax / 3);
            Walrus.Storage.Journal.JournalFile filling = log.Index.Layout.Journaled[^1].File;
            while (log.Index.Layout.Journaled[^1].File == filling)
            {
                await log.FillAsync(1, OpenBatchBuffer.JournalOpenBatchBytesMax / 3);
            }

            await TendedStore.UntilAsync(() => Kept(store).Count == kept, "the full file is kept");
            prepared.Add(JournalFiles(store.Disk) - kept - 1);
        }

        // An archiver that runs during a switch of files can prepare one early, so only the minimum is exact.
        // The first round does not count, because no file had been kept before it.
        prepared.Skip(1).Min().ShouldBe(ahead);
        prepared.Max().ShouldBeLessThanOrEqualTo(1);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task FullFile_WhereEachSmallAppendIsFlushedOrTheStoreIsOfTheFirstLevel_IsPacked(int which)
    {
        TendedStore store = which == 0
            ? new() { Keeping = All with { BulkFileBytesMin = 0 } }
            : new() { Keeping = All, Fsync = FsyncSchedule.NoFsync, Level = FormatLevel.First };
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await log.FillAsync(Count, TendedStore.Length);
        await engine.DisposeAsync().Soon();
        store.Packs.ShouldNotBeEmpty();
        Kept(store).ShouldBeEmpty();
        store.Disk.List(TendedStore.Root + "/journal").Count(name => name.EndsWith(".wal", StringComparison.Ordinal))
            .ShouldBeLessThanOrEqualTo(store.FilesMax);
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData(0.5, false)]
    [InlineData(2.0, true)]
    public async Task KeptFile_ByTheTimeSinceTheLastRead_LeavesThePageCacheOrStays(double? secondsSinceRead, bool leaves)
    {
        TendedStore store = Store();
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await log.FillAsync(1, TendedStore.Length);
        if (secondsSinceRead is { } seconds)
        {
            log.ShouldHold(1, TendedStore.Length);
            store.Time.Advance(TimeSpan.FromSeconds(seconds));
        }

        await log.FillAsync(Count, TendedStore.Length);
        await TendedStore.UntilAsync(() => Kept(store).Count >= 3, "full files are kept");
        await engine.DisposeAsync().Soon();

        store.Disk.LeftCache.Select(Path.GetFileName).ShouldBe(leaves ? Kept(store).Values : [], ignoreOrder: true);
    }

    [Fact]
    public async Task KeptFile_AfterAPowerCut_HasNoGap()
    {
        TendedStore store = Store();
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await log.FillAsync(Count, TendedStore.Length);
        await TendedStore.UntilAsync(() => Kept(store).Count >= 3, "full files are kept");
        TendedStore after = Store(store.Disk.CrashLosingUnflushed());
        await engine.DisposeAsync().Soon();

        await using LogEngine left = after.Open();
        PartitionLog rest = left.Topics[0].Partitions[0];
        rest.End.Value.ShouldBeGreaterThanOrEqualTo(3 * 15, "three files of 64 KiB had reached the disk");
        rest.ShouldHold((int)rest.End.Value, TendedStore.Length);
    }

    [Fact]
    public async Task KeptFile_OfInterleavedPartitions_GivesEachItsOwn()
    {
        TendedStore store = Store();
        LogEngine engine = store.Open();
        IReadOnlyList<PartitionLog> logs = (await engine.CreateTopicAsync(TestStore.Topic, 4).Soon()).Partitions;
        for (int i = 0; i < 1_200; i++)
        {
            _ = await logs[i * i % 7 % 4].AppendAsync(TestLog.Value(i, 100 + (i % 300))).Soon();
        }

        await TendedStore.UntilAsync(() => Kept(store).Count >= 3, "full files are kept");
        foreach (int bytesMax in (int[])[1, 700, 5_000, 1_000_000])
        {
            foreach (PartitionLog log in logs)
            {
                int[] expected = [.. Enumerable.Range(0, 1_200).Where(i => i * i % 7 % 4 == log.Number)];
                log.ReadAll(bytesMax: bytesMax).Select(value => BitConverter.ToInt32(value)).ShouldBe(expected);
                for (int at = 0; at < expected.Length; at += 17)
                {
                    BitConverter.ToInt32(log.ReadEntry(new Offset(at), Visibility.Written)!.Value.Span).ShouldBe(expected[at]);
                }
            }
        }

        await engine.DisposeAsync().Soon();
        StoreInspection found = RandomInspection(store.Disk);
        found.Damages.ShouldBeEmpty();
        found.Opening.Refusal.ShouldBeNull();
        found.Journal.Count(file => file.State == JournalFileState.Kept).ShouldBe(Kept(store).Count);
        found.Packs.Sum(pack => pack.ValidEntries).ShouldBe(1_200);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(700)]
    [InlineData(5_000)]
    [InlineData(1_000_000)]
    public async Task KeptFile_OfInterleavedCompressedBatches_IsReadToItsEnd(int bytesMax)
    {
        const int Batches = 400;
        TendedStore store = Store();
        await using LogEngine engine = store.Open();
        IReadOnlyList<PartitionLog> logs = (await engine.CreateTopicAsync(TestStore.Topic, 3).Soon()).Partitions;
        using BatchIntake intake = new();
        for (int i = 0; i < Batches * logs.Count; i++)
        {
            _ = await logs[i % logs.Count].AppendAsync(intake.Take(StoredAsTheyCameTests.Golden("gzip"), new IntakeRules()).Batch).Soon();
        }

        await TendedStore.UntilAsync(() => Kept(store).Count >= 3, "full files are kept");

        byte[][] expected = [.. Enumerable.Range(0, Batches).SelectMany(_ => Samples.GoldenEntries.Select(entry => entry.Value.ToArray()))];
        logs[1].ReadAll(bytesMax: bytesMax).ShouldBe(expected);
    }

    [Fact]
    public async Task KeptFile_WhoseEntriesAreGone_GoesWithItsPack()
    {
        TendedStore store = Store();
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await log.FillAsync(Count, TendedStore.Length);
        await TendedStore.UntilAsync(() => Kept(store).Count >= 3, "full files are kept");
        await log.TrimAsync(log.End).Soon();
        await TendedStore.UntilAsync(() => Kept(store).Count == 0, "their packs go");
        await TendedStore.UntilAsync(() => JournalFiles(store.Disk) <= store.FilesMax + 1, "and the files with them");
        await log.FillAsync(Count, TendedStore.Length, first: Count);
        log.ReadAll(from: Count).Count.ShouldBe(Count);
        await engine.DisposeAsync().Soon();
        engine.Failure.ShouldBeNull();
        store.Disk.OpenFiles.ShouldBe(0);
    }

    [Fact]
    public async Task KeptFile_WithATrimmedTopicInShortExtents_LosesOnlyThatTopicsBytes()
    {
        const int Length = 20_000;
        TendedStore store = Store();
        store.FileBytes = 512 * 1024;
        store.Merging = new MergeThresholds(PacksMin: 1_000);
        await using LogEngine engine = store.Open();
        PartitionLog kept = (await engine.CreateTopicAsync(TestStore.Topic).Soon()).Partitions[0];
        PartitionLog trimmed = (await engine.CreateTopicAsync(new TopicName("trimmed")).Soon()).Partitions[0];
        byte[] marked = [.. Enumerable.Repeat((byte)0xAB, Length)];
        for (int i = 0; i < 60; i++)
        {
            await kept.FillAsync(2, Length, first: 2 * i);
            _ = await trimmed.AppendAsync(marked).Soon();
        }

        await TendedStore.UntilAsync(() => Kept(store).Count >= 5, "full files are kept");
        string oldest = Path.GetFullPath($"{TendedStore.Root}/journal/{Kept(store).Values.Min()}");
        HasMarkedBytes().ShouldBeTrue();

        await trimmed.TrimAsync(trimmed.End).Soon();

        await TendedStore.UntilAsync(() => !HasMarkedBytes(), "the trimmed extents are punched");
        kept.ShouldHold(120, Length);

        bool HasMarkedBytes() => Inspection.RandomStore.Bytes(store.Disk, oldest).AsSpan().IndexOf(marked.AsSpan(0, 100)) >= 0;
    }

    [Fact]
    public async Task KeptFiles_OfShortStretches_AreMergedIntoAPack()
    {
        TendedStore store = Store();
        LogEngine engine = store.Open();
        IReadOnlyList<PartitionLog> logs = (await engine.CreateTopicAsync(TestStore.Topic, 2).Soon()).Partitions;
        for (int i = 0; i < 2 * Count; i++)
        {
            _ = await logs[i % 2].AppendAsync(TestLog.Value(i / 2, 1_500)).Soon();
        }

        await TendedStore.UntilAsync(() => Kept(store).Count >= 3, "full files are kept");
        await engine.DisposeAsync().Soon();
        store.Merging = new MergeThresholds(PacksMin: 2);
        engine = store.Open();
        await TendedStore.UntilAsync(() => store.Packs.Count == 1 && Kept(store).Count == 0, "one pack has it all");
        foreach (PartitionLog log in engine.Topics[0].Partitions)
        {
            log.ShouldHold(Count, 1_500);
        }

        await engine.DisposeAsync().Soon();
        engine.Failure.ShouldBeNull();
        JournalFiles(store.Disk).ShouldBeLessThanOrEqualTo(store.FilesMax + 1);
    }

    [Fact]
    public async Task KeptFile_DamagedOrWithoutItsPack_IsNamedAndSavedAsFarAsItGoes()
    {
        TendedStore store = Store();
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await log.FillAsync(Count, TendedStore.Length);
        await TendedStore.UntilAsync(() => Kept(store).Count >= 3, "full files are kept");
        await engine.DisposeAsync().Soon();

        (string pack, string file) = Kept(store).First();
        SimFileSystem disk = store.Disk.Kill();
        disk.Corrupt($"{TendedStore.Root}/journal/{file}", 30_000, 1);
        StoreInspection found = RandomInspection(disk);
        found.Damages.ShouldContain(damage => damage.Path.EndsWith(file, StringComparison.Ordinal));
        await using (LogEngine damaged = Store(disk).Open())
        {
            Should.Throw<StoreCorruptException>(() => damaged.Topics[0].Partitions[0].ReadAll()).Path.ShouldEndWith(file);
        }

        disk = store.Disk.Kill();
        disk.Delete($"{TendedStore.Root}/packs/{pack}");
        RandomInspection(disk).Damages.ShouldHaveSingleItem().Path.ShouldEndWith(pack);
        RepairReport report = new StoreRepair(
            disk,
            new RepairOptions { Directory = TendedStore.Root, To = "/new" },
            TestStore.CreateStoreIdentity,
            TimeProvider.System).Run(default);
        report.Entries.ShouldBe(Count, "the journal file has them all");
    }

    private static TendedStore Store(SimFileSystem? disk = null) =>
        new(disk) { Keeping = All, Fsync = FsyncSchedule.NoFsync, Merging = new MergeThresholds(PacksMin: 1_000, HoleBytesMin: 1) };

    private static StoreInspection RandomInspection(SimFileSystem disk) =>
        new StoreInspector(disk, new InspectionOptions { Directory = TendedStore.Root, Verify = true }).Run(isInUse: false, null, default);

    private static int JournalFiles(SimFileSystem disk) =>
        disk.List(TendedStore.Root + "/journal").Count(name => name.EndsWith(".wal", StringComparison.Ordinal));

    private static long SizeOf(SimFileSystem disk, string name)
    {
        using IFile file = disk.Open($"{TendedStore.Root}/{name}", FileOpening.ExistingReadOnly);
        return file.Length;
    }

    /// <summary>Packs that keep a journal file, and the names of these.</summary>
    private static Dictionary<string, string> Kept(TendedStore store)
    {
        Dictionary<string, string> kept = new(StringComparer.Ordinal);
        byte[] block = new byte[PackHeader.Bytes];
        foreach (string name in store.Packs)
        {
            try
            {
                using IFile pack = store.Disk.Open($"{TendedStore.Root}/packs/{name}", FileOpening.ExistingReadOnly);
                _ = pack.Read(0, block);
                if (PackHeader.TryRead(block, out PackHeader header) == HeaderCheck.Good && header.RetainedFile is { } number)
                {
                    kept[name] = Walrus.Storage.Journal.JournalFileName.Of(number);
                }
            }
            catch (FileAccessException)
            {
                // Given up between the two looks.
            }
        }

        return kept;
    }
}
