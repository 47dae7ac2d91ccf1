using Walrus.Storage.Inspection;
using Walrus.Storage.Packing.Merging;
using Walrus.Storage.Repair;
using Walrus.Storage.Tests.Engine.Merging;
using Walrus.Storage.Tests.Format;
using Walrus.Testing;
using Walrus.Testing.Disks;

namespace Walrus.Storage.Tests.Engine.Holes;

/// <summary>
/// Random holes, in batches and between them: written, packed, merged, cut, trimmed, recovered after kills, copied to another store and
/// repaired, the log gives just the entries that are there, in order, by offset, by time and by cursor.
/// </summary>
public sealed class HolePropertyTests
{
    private static readonly ReplicaOrigin Later = new() { MayLeaveOut = true };

    [Fact]
    public Task Log_WithRandomHoles_GivesJustTheEntriesThatAreThere() => Seeds.RunSideBySideAsync(Seeds.Count(12, all: 60), async seed =>
    {
        Random random = new(seed);
        SortedDictionary<long, string> entries = [];
        TendedStore store = new()
        {
            Merging = new MergeThresholds(PacksMin: 2, HoleBytesMin: 1),
            Fsync = seed % 3 == 0 ? FsyncSchedule.NoFsync : FsyncSchedule.SyncEach,
        };
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        for (int step = 0; step < 120; step++)
        {
            switch (random.Next(20))
            {
                case 0:
                    await engine.DisposeAsync().Soon();
                    (engine, log) = await store.OpenLogAsync();
                    break;
                case 1:
                    TendedStore killed = new(store.Disk.Kill()) { Merging = store.Merging, Fsync = store.Fsync };
                    await engine.DisposeAsync().Soon();
                    store = killed;
                    (engine, log) = await store.OpenLogAsync();
                    break;
                case 2 when entries.Count > 0:
                    Offset start = log.Start + random.NextInt64(log.End - log.Start + 1);
                    _ = await log.TrimAsync(start).Soon();
                    Keep(entries, offset => offset >= start.Value);
                    break;
                case 3 when entries.Count > 1:
                    Offset end = new Offset(entries.Keys.ElementAt(random.Next(entries.Count))).Next;
                    _ = await log.CutAsync(end).Soon();
                    Keep(entries, offset => offset < end.Value);
                    break;
                case < 8:
                    byte[] value = TestLog.Value(random.Next(1 << 20), random.Next(4, 900));
                    entries.Add((await log.AppendAsync(value).Soon()).First.Value, Name(value));
                    break;
                default:
                    await AppendAsync(random, log, entries);
                    break;
            }
        }

        await CheckAsync(random, log, entries);
        await CopyAsync(random, log, entries);
        await engine.FlushAsync().Soon();
        SimFileSystem left = store.Disk.Kill();
        await engine.DisposeAsync().Soon();
        await RepairAsync(random, left, entries, log.Start, log.End);
        (engine, log) = await store.OpenLogAsync();
        await CheckAsync(random, log, entries);
        await engine.DisposeAsync().Soon();
    });

    private static void Keep(SortedDictionary<long, string> entries, Func<long, bool> isKept)
    {
        foreach (long gone in entries.Keys.Where(offset => !isKept(offset)).ToArray())
        {
            _ = entries.Remove(gone);
        }
    }

    private static async Task AppendAsync(Random random, PartitionLog log, SortedDictionary<long, string> entries)
    {
        long next = log.End.Value;
        List<byte> batches = [];
        for (int batch = random.Next(1, 4); batch > 0; batch--)
        {
            List<(long Offset, NewEntry Entry)> added = [];
            for (int i = random.Next(1, 6); i > 0; i--)
            {
                next += random.Next(3) == 0 ? random.Next(1, 30) : 0;
                byte[] value = TestLog.Value(random.Next(1 << 20), random.Next(4, 900));
                added.Add((next, new NewEntry(value) { Timestamp = TimeOf(next) }));
                entries.Add(next++, Name(value));
            }

            batches.AddRange(HoleBatches.Of([.. added]));
        }

        ReplicaAppendResult result = await log.AppendReplicaAsync(log.End, batches.ToArray(), Later).Soon();
        (result.Outcome, result.End.Value).ShouldBe((ReplicaAppendOutcome.Appended, next));
    }

    /// <summary>Short, for messages.</summary>
    private static string Name(ReadOnlySpan<byte> value) => $"{Crc32C.Compute(value):x8}";

    private static EntryTimestamp TimeOf(long offset) => new(Samples.Time + offset);

    private static async Task CheckAsync(Random random, PartitionLog log, SortedDictionary<long, string> entries)
    {
        ReadFrom(log, log.Start, random.Next(1, 20_000)).ShouldBe(entries);
        for (int i = 0; i < 10 && entries.Count > 0; i++)
        {
            Offset from = log.Start + random.NextInt64(log.End - log.Start);
            ReadFrom(log, from, random.Next(1, 5_000)).ShouldBe(entries.Where(entry => entry.Key >= from.Value));
            (log.ReadEntry(from, Visibility.Written) is not null).ShouldBe(entries.ContainsKey(from.Value), $"entry {from}");
        }

        Cursor cursor = log.GetCursor(new CursorName($"c{random.Next()}"));
        List<long> read = [];
        while (await cursor.ReadNextAsync().Soon() is { } entry)
        {
            read.Add(entry.Offset.Value);
        }

        read.ShouldBe(entries.Keys);
        (await log.DeleteCursorAsync(cursor.Name).Soon()).ShouldBeTrue();
    }

    private static SortedDictionary<long, string> ReadFrom(PartitionLog log, Offset from, int bytesMax)
    {
        SortedDictionary<long, string> read = [];
        while (from < log.End)
        {
            using ReadResult result = log.Read(from, bytesMax, Visibility.Written);
            result.Outcome.ShouldBe(ReadOutcome.Entries);
            Entry[] entries = result.ToEntries();
            entries.ShouldNotBeEmpty();
            foreach (Entry entry in entries)
            {
                read.Add(entry.Offset.Value, Name(entry.Value.Span));
            }

            result.Next.ShouldBeGreaterThan(from);
            from = result.Next;
        }

        return read;
    }

    private static async Task CopyAsync(Random random, PartitionLog log, SortedDictionary<long, string> entries)
    {
        using var target = new TestStore(Places.PlaceKind.Simulated);
        LogEngine engine = target.Open();
        PartitionLog copy = (await engine.CreateTopicAsync(TestStore.Topic, log.Start).Soon()).Partitions[0];
        while (copy.End < log.End)
        {
            using BatchReadResult read = log.ReadBatches(copy.End, random.Next(1, 20_000), Visibility.Written);
            ReplicaAppendResult result = await copy.AppendReplicaAsync(read.From, read.Batches.Span, Later).Soon();
            (result.Outcome, result.End).ShouldBe((ReplicaAppendOutcome.Appended, read.Next));
        }

        copy.End.ShouldBe(log.End);
        ReadFrom(copy, copy.Start, 10_000).ShouldBe(entries);
        await engine.DisposeAsync().Soon();
    }

    private static async Task RepairAsync(
        Random random, SimFileSystem disk, SortedDictionary<long, string> entries, Offset start, Offset end)
    {
        foreach (bool isDeep in (bool[])[false, true])
        {
            StoreInspection found = new StoreInspector(disk, new InspectionOptions { Directory = TendedStore.Root, Verify = isDeep })
                .Run(isInUse: false, null, default);
            found.Damages.ShouldBeEmpty();
            PartitionInspection partition = found.Topics.Single().Partitions.Single();
            (partition.Start, partition.End, partition.Missing.Count).ShouldBe((start, end, 0));
        }

        RepairReport report = new StoreRepair(
            disk,
            new RepairOptions { Directory = TendedStore.Root, To = "/new" },
            TestStore.CreateStoreIdentity,
            TimeProvider.System).Run(default);
        report.EntriesLost.ShouldBe(0);
        LogEngine engine = new EngineOpener(
            new LogOptions { Directory = "/new", JournalFileBytes = LogOptions.JournalFileBytesMin, JournalFilesMax = 3 },
            disk,
            TestStore.CreateStoreIdentity).Open();
        PartitionLog log = engine.Topics.Single().Partitions[0];
        (log.Start, log.End).ShouldBe((start, end));
        await CheckAsync(random, log, entries);
        await engine.DisposeAsync().Soon();
    }
}
