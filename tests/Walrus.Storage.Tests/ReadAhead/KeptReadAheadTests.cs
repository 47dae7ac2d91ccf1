using Walrus.Storage.Packing;
using Walrus.Storage.Packing.Merging;
using Walrus.Storage.Packs;
using Walrus.Storage.Tests.Engine;
using Walrus.Storage.Tests.Engine.Merging;
using Walrus.Storage.Topics;
using Walrus.Storage.Tests.Inspection;
using Walrus.Testing;

namespace Walrus.Storage.Tests.ReadAhead;

/// <summary>A sequential reader of one of four partitions that take turns in kept journal files.</summary>
public sealed class KeptReadAheadTests
{
    private const int Partitions = 4;
    private const int FileBytes = 2 * 1024 * 1024;
    private const int StoredBytes = 4 * FileBytes;

    [Fact]
    public async Task Read_WhereOthersTakeWholePages_AsksOnceForItsOwnBytesOnly()
    {
        const int EntryBytes = 20_000;
        TendedStore store = await FillAsync(EntryBytes);
        await using LogEngine engine = store.Open();

        _ = engine.Topics[0].Partitions[1].ReadAll(bytesMax: 1);

        (string Path, long Position, long Bytes)[] asked =
            [.. store.Disk.AskedAhead.Where(range => range.Path.EndsWith(".wal", StringComparison.Ordinal))];
        asked.Distinct().Count().ShouldBe(asked.Length);
        asked.Sum(range => range.Bytes).ShouldBeGreaterThan(StoredBytes / Partitions * 8 / 10, "all but what the first two reads took");
        foreach ((string path, long position, long bytes) in asked)
        {
            bytes.ShouldBeInRange(EntryBytes, EntryBytes + 200);
            RandomStore.Bytes(store.Disk, path)[position + (bytes / 2)].ShouldBe((byte)1, "the partition's number fills its entries");
        }
    }

    [Fact]
    public async Task Read_WhereItHasAPartOfEveryPage_AsksForEachFileInOnePiece()
    {
        TendedStore store = await FillAsync(entryBytes: 600);
        await using LogEngine engine = store.Open();

        _ = engine.Topics[0].Partitions[1].ReadAll(bytesMax: 1);

        store.Disk.AskedAhead.Select(range => range.Path).ShouldBeUnique();
        store.Disk.AskedAhead.Sum(range => range.Bytes).ShouldBeGreaterThan(StoredBytes * 8 / 10);
    }

    [Fact]
    public async Task Read_BeforeARunWhoseIndexAndBatchAreDamaged_GivesAllEntriesUpToIt()
    {
        const int EntryBytes = 20_000;
        TendedStore store = await FillAsync(EntryBytes);
        string second = Path.GetFullPath($"{TendedStore.Root}/packs/{store.Packs[1]}");
        store.Disk.Corrupt(second, PackHeader.Bytes, 1);
        await using LogEngine engine = store.Open();
        PackedRun run = engine.Topics[0].Partitions[0].Index.Layout.Packed[1];
        store.Disk.Corrupt(run.Pack.BatchesPath, run.Run.Position + 1_000, 1);

        StoreCorruptException damage = Should.Throw<StoreCorruptException>(() => engine.Topics[0].Partitions[0].ReadAll(bytesMax: 1));

        damage.Path.ShouldBe(second);
        damage.Offset.ShouldNotBeNull()
            .Value.ShouldBeGreaterThanOrEqualTo((FileBytes / Partitions / EntryBytes) - 1, "the first file is intact");
    }

    private static async Task<TendedStore> FillAsync(int entryBytes)
    {
        TendedStore store = new()
        {
            Fsync = FsyncSchedule.NoFsync,
            FileBytes = FileBytes,
            Keeping = new ArchiveThresholds(StretchBytesMin: 1, BatchBytesMin: 1),
            Merging = new MergeThresholds(PacksMin: 1_000),
        };
        await using LogEngine engine = store.Open();
        IReadOnlyList<PartitionLog> logs = (await engine.CreateTopicAsync(TestStore.Topic, Partitions).Soon()).Partitions;
        byte[] entry = new byte[entryBytes];
        for (int i = 0; i < StoredBytes / entryBytes; i++)
        {
            Array.Fill(entry, (byte)(i % Partitions));
            _ = await logs[i % Partitions].AppendAsync(entry).Soon();
        }

        await TendedStore.UntilAsync(() => store.Packs.Count >= StoredBytes / FileBytes, "full files are kept");
        return store;
    }
}
