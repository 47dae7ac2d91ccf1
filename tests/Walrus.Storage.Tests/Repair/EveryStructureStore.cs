using Walrus.Storage.Packing;
using Walrus.Storage.Packing.Merging;
using Walrus.Storage.Tests.Engine;
using Walrus.Storage.Tests.Engine.Merging;
using Walrus.Storage.Tests.Format;
using Walrus.Storage.Tests.Inspection;
using Walrus.Testing;
using Walrus.Testing.Disks;

namespace Walrus.Storage.Tests.Repair;

/// <summary>A record's identity. Its value starts with a number that no other record has.</summary>
internal readonly record struct StoredRecord(TopicName Topic, long Offset, int Number);

/// <summary>
/// A killed store with every kind of file and structure: a merged pack, plain packs, retained journal files with their indexes, a live
/// journal and a stage. They hold interleaved partitions, compressed batches, offset gaps, truncations, holes and a deleted topic.
/// </summary>
internal sealed class EveryStructureStore
{
    private const int FileBytes = 128 * 1024;

    private static readonly string[] Names = ["first", "trimmed", "gaps", "deleted", "truncated", "last"];

    private readonly SimFileSystem _disk = new();
    private readonly Random _random;
    private int _numbers;

    private EveryStructureStore(int seed) => _random = new Random(seed);

    /// <summary>The records that are neither deleted nor truncated.</summary>
    public HashSet<StoredRecord> Live { get; } = [];

    public SimFileSystem Disk { get; private set; } = new();

    public static async Task<EveryStructureStore> MakeAsync(int seed)
    {
        EveryStructureStore store = new(seed);
        await store.AddPacksAsync(merges: true);
        await store.AddPacksAsync(merges: false);
        await store.AddRetainedFilesAsync();
        return store;
    }

    private static PartitionLog Log(LogEngine engine, string name) => engine.FindTopic(new TopicName(name))!.Partitions[0];

    private LogEngine Open(bool merges, bool retains)
    {
        LogOptions options = RandomStore.Options() with
        {
            JournalFileBytes = FileBytes,
            Fsync = retains ? FsyncSchedule.NoFsync : FsyncSchedule.SyncEach,
            Keeping = new ArchiveThresholds(StretchBytesMin: 1, BatchBytesMin: 1),
            Merging = new MergeThresholds(PacksMin: merges ? 2 : 1_000, HoleBytesMin: 1) { WastedPercentMax = 100 },
        };
        return new EngineOpener(options, _disk, TestStore.CreateStoreIdentity).Open();
    }

    private async Task AddPacksAsync(bool merges)
    {
        await using LogEngine engine = Open(merges, retains: false);
        foreach (string name in Names)
        {
            _ = await engine.CreateTopicAsync(new TopicName(name)).Soon();
        }

        await WriteAsync(engine, rounds: merges ? 30 : 12);
        PartitionLog first = Log(engine, "first");
        await TendedStore.UntilAsync(() => !merges || first.Index.Layout.Packed is [{ Pack.Source.Value: > 1 }, ..], "packs are merged");
        await TruncateAsync(Log(engine, "truncated"));
    }

    private async Task AddRetainedFilesAsync()
    {
        await using LogEngine engine = Open(merges: false, retains: true);
        await TruncateAsync(Log(engine, "truncated"));
        PartitionLog trimmed = Log(engine, "trimmed");
        while (trimmed.Index.Layout.Packed.Count(run => run.Pack.IsIndexOnly) < 3)
        {
            await WriteAsync(engine, rounds: 20);
            await TendedStore.UntilAsync(() => trimmed.Index.Layout is { Journaled.Length: <= 1 }, "the full files are retained");
        }

        Offset start = trimmed.Index.Layout.Packed.Where(run => run.Pack.IsIndexOnly).Skip(1).First().First + 12;
        _ = await trimmed.TrimAsync(start).Soon();
        _ = await engine.DeleteTopicAsync(new TopicName("deleted")).Soon();
        _ = Live.RemoveWhere(record => record.Topic.Value == "deleted" || (record.Topic == trimmed.Topic && record.Offset < start.Value));
        await Log(engine, "first").GetCursor(new CursorName("reader")).MoveAsync(new Offset(3)).Soon();
        string oldest = trimmed.Index.Layout.Packed[0].Pack.BatchesPath;
        await TendedStore.UntilAsync(() => HasHole(oldest), "holes are punched");

        // Corruption of the last flushed write is a torn write, so the last blocks hold no record.
        for (int value = 0; value < 4; value++)
        {
            await engine.SetValueAsync(new ValueName("filler"), TestLog.Value(value, 4_000)).Soon();
            await engine.FlushAsync().Soon();
        }

        await TendedStore.UntilAsync(() => trimmed.Index.Layout is { Journaled.Length: <= 1 }, "the journal is archived");
        Disk = _disk.Kill();
    }

    private bool HasHole(string path) => RandomStore.Bytes(_disk, path).AsSpan(8192, FileBytes / 2).IndexOf(new byte[400]) >= 0;

    private async Task TruncateAsync(PartitionLog log)
    {
        Offset end = log.End + -5;
        _ = await log.CutAsync(end).Soon();
        _ = Live.RemoveWhere(record => record.Topic == log.Topic && record.Offset >= end.Value);
    }

    private async Task WriteAsync(LogEngine engine, int rounds)
    {
        for (int round = 0; round < rounds; round++)
        {
            foreach (string name in Names)
            {
                await AppendAsync(Log(engine, name), gap: name == "gaps" ? _random.Next(1, 9) : 0);
            }
        }
    }

    private async Task AppendAsync(PartitionLog log, int gap)
    {
        Offset first = log.End + gap;
        NewEntry[] entries = new NewEntry[_random.Next(2, 7)];
        for (int index = 0; index < entries.Length; index++)
        {
            entries[index] = new NewEntry(TestLog.Value(++_numbers, _random.Next(200, 900)));
            _ = Live.Add(new StoredRecord(log.Topic, first.Value + index, _numbers));
        }

        byte[] batch = Samples.Batch(first, entries);
        bool compresses = _random.Next(5) == 0 && log.Topic.Value is "first" or "gaps";
        ReplicaOrigin origin = new() { MayLeaveOut = true };
        ReplicaAppendResult result = await log.AppendReplicaAsync(log.End, compresses ? Samples.Gzipped(batch) : batch, origin).Soon();
        result.End.ShouldBe(first + entries.Length);
    }
}
