using Walrus.Storage.Batches;
using Walrus.Storage.Format;
using Walrus.Storage.Packs;
using Walrus.Storage.Repair;
using Walrus.Storage.Tests.Engine;
using Walrus.Storage.Tests.Inspection;
using Walrus.Testing;
using Walrus.Testing.Disks;

namespace Walrus.Storage.Tests.Repair;

/// <summary>Inspection, repair and a start after one flipped bit or one zeroed block, in each structure of each file.</summary>
public sealed class SingleFaultTests
{
    private const int BlockBytes = 4096;
    private const string Repaired = "/new";

    [Fact]
    public Task Store_WithOneFault_KeepsEveryIntactRecordAndReportsTheRealLosses() => Seeds.RunAsync(Seeds.Count(1, all: 12), async seed =>
    {
        EveryStructureStore store = await EveryStructureStore.MakeAsync(seed);
        StoreInspection intact = RandomStore.Inspect(store.Disk);
        intact.Damages.ShouldBeEmpty();
        intact.Journal.Count(file => file.State == JournalFileState.Kept).ShouldBeGreaterThan(2);
        intact.Packs.Count(pack => pack.Bytes > 16 * BlockBytes).ShouldBeGreaterThan(1);
        List<(BatchInspection Batch, StoredRecord[] Records)> batches = ListBatches(store.Disk);
        Random random = new(seed);
        int losses = 0;
        foreach (string path in RandomStore.Files(store.Disk))
        {
            // The stage would replace the corrupt records of the newest journal file.
            SimFileSystem source = store.Disk.Kill();
            if (path.EndsWith(".wal", StringComparison.Ordinal))
            {
                source.Delete($"{RandomStore.Root}/journal/stage");
            }

            foreach ((SimFileSystem disk, Damage damage) in Faults(source, path, intact, random))
            {
                Case fault = new(store.Live, disk, damage, batches, intact);
                StoreInspection found = CheckInspection(fault);
                await CheckRepairAsync(fault);
                await CheckStartAsync(fault, found);
                losses += fault.Lost.Count > 0 ? 1 : 0;
            }
        }

        losses.ShouldBeGreaterThan(10, "the faults reach records too");
    });

    private static StoreInspection CheckInspection(Case fault)
    {
        StoreInspection found = RandomStore.Inspect(fault.Disk);
        found.Damages.ShouldNotContain(damage => damage.Reason.Contains("out of order", StringComparison.Ordinal), fault.What);
        if (fault.Lost.Count > 0)
        {
            found.IsIntact.ShouldBeFalse(fault.What);
        }

        if (!fault.IsInJournal)
        {
            CheckLosses(fault, found.Topics.SelectMany(topic => topic.Partitions[0].Missing, (topic, range) => (topic.Name, range)));
        }

        return found;
    }

    private static async Task CheckRepairAsync(Case fault)
    {
        SimFileSystem disk = fault.Disk.Kill();
        RepairOptions options = new() { Directory = RandomStore.Root, To = Repaired };
        RepairReport report = new StoreRepair(disk, options, TestStore.CreateStoreIdentity, TimeProvider.System).Run(default);
        (TopicName, OffsetRange)[] reported =
            [.. report.Topics.SelectMany(topic => topic.Partitions[0].Lost, (one, lost) => (one.Name, lost))];
        await using LogEngine engine = RandomStore.Open(disk, Repaired);
        HashSet<(long, int)> held = [.. engine.Topics.SelectMany(topic => ReadAll(topic.Partitions[0])).Select(Nameless)];
        HashSet<(long, int)> survivors = [.. fault.Live.Except(fault.Lost).Select(Nameless)];

        survivors.Except(held).ShouldBeEmpty(fault.What);
        if (report.MayHaveLostMore)
        {
            fault.IsInJournal.ShouldBeTrue(fault.What);
            return;
        }

        held.Except(survivors).ShouldBeEmpty(fault.What);
        CheckLosses(fault, reported);
    }

    /// <summary>The reported ranges cover every lost record and no other. Each has at least one, but may include an offset gap.</summary>
    private static void CheckLosses(Case fault, IEnumerable<(TopicName Topic, OffsetRange Range)> reported)
    {
        List<StoredRecord> covered = [];
        foreach ((TopicName topic, OffsetRange range) in reported)
        {
            StoredRecord[] inside =
                [.. fault.Live.Where(one => one.Topic == topic && one.Offset >= range.From.Value && one.Offset < range.To.Value)];

            // An unreadable frame in the journal may have been any partition's batch, so the next offset gap cannot be told from a loss.
            (inside.Length > 0 || (fault.IsInJournal && topic.Value == "gaps")).ShouldBeTrue($"{fault.What}: {topic} {range}");
            covered.AddRange(inside);
        }

        covered.ShouldBe(fault.Lost, ignoreOrder: true, fault.What);
    }

    private static async Task CheckStartAsync(Case fault, StoreInspection found)
    {
        LogEngine engine;
        try
        {
            engine = RandomStore.Open(fault.Disk);
        }
        catch (StoreCorruptException refusal)
        {
            (fault.IsInJournal || fault.HidesTheLastBatch).ShouldBeTrue($"{fault.What}: {refusal.Message}");
            found.Opening.Opens.ShouldBeFalse(fault.What);
            return;
        }

        await using (engine)
        {
            found.Opening.Opens.ShouldBeTrue(fault.What);
            foreach (IGrouping<TopicName, StoredRecord> topic in fault.Live.GroupBy(record => record.Topic))
            {
                PartitionLog log = engine.FindTopic(topic.Key).ShouldNotBeNull(fault.What).Partitions[0];
                List<StoredRecord> read = ReadAll(log, skipsCorrupt: fault.HitTopics.Contains(topic.Key));
                IEnumerable<StoredRecord> expected = topic.OrderBy(record => record.Offset);
                read.Except(fault.Unreadable).ShouldBe(expected.Except(fault.Unreadable), ignoreOrder: false, fault.What);
            }

            engine.Failure.ShouldBeNull(fault.What);
        }
    }

    /// <summary>A repair may move records to a topic with another name.</summary>
    private static (long Offset, int Number) Nameless(StoredRecord record) => (record.Offset, record.Number);

    private static List<StoredRecord> ReadAll(PartitionLog log, bool skipsCorrupt = false)
    {
        List<StoredRecord> records = [];
        for (Offset at = log.Start; at < log.End;)
        {
            try
            {
                using ReadResult read = log.Read(at, 64 * 1024, Visibility.Written);
                records.AddRange(read.ToEntries().Select(entry => Identify(log.Topic, entry)));
                at = read.Next;
            }
            catch (StoreCorruptException corrupt) when (skipsCorrupt)
            {
                at = corrupt.Next.ShouldNotBeNull(corrupt.Message);
            }
        }

        return records;
    }

    private static StoredRecord Identify(TopicName topic, Entry entry) =>
        new(topic, entry.Offset.Value, BitConverter.ToInt32(entry.Value.Span));

    private static List<(BatchInspection Batch, StoredRecord[] Records)> ListBatches(SimFileSystem disk)
    {
        using Codecs codecs = new();
        BatchDecompressor decompressor = new(codecs);
        List<(BatchInspection, StoredRecord[])> batches = [];
        foreach (IGrouping<string, BatchInspection> file in RandomStore.Batches(disk).GroupBy(batch => batch.Path, StringComparer.Ordinal))
        {
            byte[] bytes = RandomStore.Bytes(disk, file.Key);
            foreach (BatchInspection batch in file)
            {
                using RecordBuffer room = new();
                TopicName topic = batch.Topic ?? new TopicName("deleted");
                ReadOnlySpan<byte> stored = bytes.AsSpan((int)batch.Position + RecordFrame.Bytes, batch.Bytes);
                BatchHeader.TryRead(stored, out BatchHeader header).ShouldBeTrue();
                ReadOnlySpan<byte> plain =
                    PackDecompression.Plain(decompressor, stored, header, room, new BatchLocation(file.Key, 0, topic));
                batches.Add((batch, [.. Format.Samples.ReadAll(plain).Select(entry => Identify(topic, entry))]));
            }
        }

        return batches;
    }

    /// <summary>Hits the header, the first record, the indexes, the footer, the trailer and some random places of a file.</summary>
    private static IEnumerable<(SimFileSystem Disk, Damage Damage)> Faults(
        SimFileSystem source, string path, StoreInspection intact, Random random)
    {
        byte[] bytes = RandomStore.Bytes(source, path);
        int used = bytes.AsSpan().LastIndexOfAnyExcept((byte)0) + 1;
        if (used <= BlockBytes)
        {
            yield break;
        }

        int indexes = IndexesAt(path, intact) ?? BlockBytes;
        int[] positions =
        [
            random.Next(52), BlockBytes + random.Next(24), indexes + random.Next(24), random.Next(indexes, used),
            used - 40 - random.Next(90), used - 1 - random.Next(32), random.Next(BlockBytes, used), random.Next(BlockBytes, used),
        ];
        foreach (int position in positions)
        {
            SimFileSystem disk = source.Kill();
            disk.Corrupt(path, position, (byte)(1 << random.Next(8)));
            yield return (disk, new Damage(path, position, position + 1));
        }

        foreach (int block in positions.Select(position => position / BlockBytes * BlockBytes).Distinct())
        {
            byte[] zeroed = [.. bytes];
            Span<byte> lost = zeroed.AsSpan(block, Math.Min(BlockBytes, bytes.Length - block));
            Damage damage = new(path, block + lost.IndexOfAnyExcept((byte)0), block + lost.LastIndexOfAnyExcept((byte)0) + 1);
            lost.Clear();
            SimFileSystem disk = source.Kill();
            RandomStore.Replace(disk, path, zeroed);
            yield return (disk, damage);
        }
    }

    /// <summary>Returns where the batches end in a pack that has its own, and otherwise null.</summary>
    private static int? IndexesAt(string path, StoreInspection intact)
    {
        PackInspection? pack = intact.Packs.FirstOrDefault(pack => pack.Path == path && pack.Runs.Count > 0);
        long? end = pack?.Runs.Max(run => run.Position + run.Bytes);
        return end < pack?.Bytes ? (int)end.Value : null;
    }

    /// <summary>One fault, and what it really destroys.</summary>
    private sealed class Case
    {
        public Case(
            HashSet<StoredRecord> live,
            SimFileSystem disk,
            Damage damage,
            List<(BatchInspection Batch, StoredRecord[] Records)> batches,
            StoreInspection intact)
        {
            Live = live;
            Disk = disk;
            What = damage.ToString();
            IsInJournal = intact.Journal.Any(file => file.Path == damage.Path && file.ChainPlace is not null);
            HidesTheLastBatch = IndexesAt(damage.Path, intact) is { } end && damage.From <= end + 8 && damage.To > end;

            // A journal file may hold a second copy of a record.
            Lost = [.. live.Except(batches.Where(one => !Hits(one.Batch, padding: 0)).SelectMany(one => one.Records))];
            Unreadable = [.. batches.Where(one => Hits(one.Batch, padding: 7)).SelectMany(one => one.Records)];
            HitTopics = [.. batches.Where(one => Hits(one.Batch, padding: 7)).Select(one => one.Batch.Topic).OfType<TopicName>()];

            bool Hits(BatchInspection batch, int padding) => batch.Path == damage.Path
                && damage.To > batch.Position
                && damage.From < batch.Position + RecordFrame.Bytes + batch.Bytes + padding;
        }

        public HashSet<StoredRecord> Live { get; }

        public SimFileSystem Disk { get; }

        public string What { get; }

        /// <summary>True for a file that recovery replays. Its metadata records have no second copy.</summary>
        public bool IsInJournal { get; }

        /// <summary>True if a pack has lost the end of its batches. Only the footer can then show that all are there.</summary>
        public bool HidesTheLastBatch { get; }

        public HashSet<StoredRecord> Lost { get; }

        /// <summary>A read also rejects a batch with corrupt padding, which a repair keeps.</summary>
        public HashSet<StoredRecord> Unreadable { get; }

        public HashSet<TopicName> HitTopics { get; }
    }
}
