using Walrus.Storage;
using Walrus.Storage.Inspection;
using Walrus.Storage.Recovery;
using Walrus.Storage.Repair;
using Walrus.Testing;
using Walrus.Testing.Disks;

namespace Walrus.Fuzz;

/// <summary>Journal files and packs, as the engine opens them and as the CLI inspects, exports and repairs them.</summary>
internal static class StoreParsers
{
    /// <summary>The read buffers have fixed sizes, and a batch may decompress to the maximum batch size.</summary>
    private const long BufferBytes = 8L * BatchLimits.BytesMax;

    private static readonly Lazy<byte[][]> Images = new(static () => Task.Run(GenerateAsync).GetAwaiter().GetResult());

    public static Parser[] All =>
    [
        Create("store-open", Open),
        Create("store-inspect", Inspect),
        Create("store-repair", Repair),
    ];

    private static Parser Create(string name, Func<SimFileSystem, bool> read)
    {
        return new Parser(name, Accepts, static () => Images.Value) { BaseBytes = BufferBytes };

        bool Accepts(byte[] image)
        {
            try
            {
                return read(StoreImage.Decode(image));
            }
            catch (StorageException rejection) when (rejection is not InternalFaultException)
            {
                return false;
            }
        }
    }

    private static LogOptions OptionsFor(string directory) =>
        new() { Directory = directory, JournalFileBytes = LogOptions.JournalFileBytesMin, JournalFilesMax = 3 };

    private static bool Open(SimFileSystem files)
    {
        LogEngine engine = new EngineOpener(OptionsFor(StoreImage.Root), files, EngineOpener.CreateStoreIdentity).Open();
        try
        {
            foreach (PartitionLog log in engine.Topics.SelectMany(static topic => topic.Partitions))
            {
                _ = log.FindTime(new EntryTimestamp(1));
                _ = log.FindYounger(TimeSpan.FromHours(1));
                _ = log.AgesOf(log.Start, log.End);
                for (Offset at = log.Start; at < log.End;)
                {
                    using ReadResult read = log.Read(at, 1 << 20, Visibility.Written);
                    _ = read.ToEntries();
                    read.Next.ShouldBeGreaterThan(at, "A read below the end must advance.");
                    at = read.Next;
                }
            }

            return true;
        }
        finally
        {
            engine.DisposeAsync().AsTask().GetAwaiter().GetResult();
        }
    }

    private static bool Inspect(SimFileSystem files)
    {
        InspectionOptions options = new() { Directory = StoreImage.Root, Verify = true };
        StoreInspection inspection = new StoreInspector(files, options).Run(isInUse: false, holder: null, default);
        _ = new BatchListing(files, new StoreFolders(StoreImage.Root), only: null).Run(default).ToList();
        _ = new EntryListing(files, new StoreFolders(StoreImage.Root), only: null).Run(default).ToList();
        return inspection.IsIntact;
    }

    private static bool Repair(SimFileSystem files)
    {
        RepairOptions options = new() { Directory = StoreImage.Root, To = Path.GetFullPath("/repaired") };
        return new StoreRepair(files, options, EngineOpener.CreateStoreIdentity, TimeProvider.System).Run(default).Damages.Count == 0;
    }

    /// <summary>Stores with each kind of journal record: one without packs, and one each with plain and compressed packs.</summary>
    private static async Task<byte[][]> GenerateAsync() =>
    [
        await GenerateAsync(rounds: 1, "none"), await GenerateAsync(rounds: 4, "none"), await GenerateAsync(rounds: 4, "lz4"),
    ];

    private static async Task<byte[]> GenerateAsync(int rounds, string codec)
    {
        using TempDirectory directory = new();
        PackCompression.TryParse(codec, out PackCompression compression).ShouldBeTrue();
        await using (LogEngine engine = await LogEngine.OpenAsync(OptionsFor(directory.Path) with { PackCompression = compression }))
        {
            Topic topic = await engine.CreateTopicAsync(new TopicName("orders"), partitions: 2);
            PartitionLog log = topic.Partitions[0];
            for (int round = 0; round < rounds; round++)
            {
                await log.AppendAsync("value"u8);
                await topic.Partitions[1].AppendAsync(new byte[30_000]);
            }

            await engine.SetValueAsync(new ValueName("name"), "value"u8.ToArray());
            await engine.CreateTopicAsync(new TopicName("deleted"));
            await engine.DeleteTopicAsync(new TopicName("deleted"));
            await log.SealSegmentAsync(new SegmentNumber(1));
            await log.AppendAsync("kept"u8);
            await log.AppendAsync("truncated"u8);
            await log.CutAsync(new Offset(log.End.Value - 1));
            await log.GetCursor(new CursorName("billing")).MoveAsync(new Offset(1));
            await log.TrimAsync(new Offset(1));
        }

        return StoreImage.Encode(directory.Path);
    }
}
