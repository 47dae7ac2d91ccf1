using Walrus.Storage.Files;
using Walrus.Storage.Inspection;
using Walrus.Storage.Packing;
using Walrus.Storage.Packing.Merging;
using Walrus.Testing;
using Walrus.Testing.Disks;

namespace Walrus.Storage.Tests.Engine.Crash;

/// <summary>
/// With SyncEach, a light load, a bulk load and a light load again. The journal changes from recycling to retaining files and back, and
/// then zero-fills the files that it had only preallocated.
/// </summary>
public sealed class LoadChangeTests
{
    private const string Root = "/store";
    private const int BulkFrom = 20;
    private const int BulkTo = 60;
    private const int Count = 160;

    private readonly ManualTime _time = new();

    [Fact]
    public async Task Journal_AsTheLoadChanges_RetainsFilesOnlyDuringTheBulkLoad()
    {
        SimFileSystem disk = new();
        List<string> trace = [];

        (await AppendUntilCutAsync(new PowerCutFileSystem(disk, new Random(0), trace))).ShouldBe(Count);

        // The files in which the load changes may go either way.
        CountRetained(disk).ShouldBeInRange(4, 7);
        trace.Count(line => line.StartsWith("reserve ", StringComparison.Ordinal)).ShouldBeGreaterThanOrEqualTo(4);
        int refills = trace.Count(line => line.StartsWith($"write 0+{OsFile.ZeroBytes} journal", StringComparison.Ordinal));
        refills.ShouldBeInRange(1, 3, "each file that stays in the ring is zero-filled at most once");
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    public async Task Journal_WithLargeFlushes_RetainsFilesOnlyAtAHighRate(int secondsBetween, bool retains)
    {
        SimFileSystem disk = new();
        await using (LogEngine engine = Open(disk))
        {
            PartitionLog log = (await engine.CreateTopicAsync(TestStore.Topic).Soon()).Partitions[0];
            for (int i = 0; i < 40; i++)
            {
                await log.FillAsync(1, LengthOf(BulkFrom), first: i);
                _time.Advance(TimeSpan.FromSeconds(secondsBetween));
            }
        }

        (CountRetained(disk) > 0).ShouldBe(retains);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Reopen_AfterACrashAtAnyCall_HoldsWhatWasAcknowledged(bool isKill, bool linksFlush)
    {
        int acknowledged = 0;
        for (int call = 1; acknowledged < Count; call += Seeds.SweepStride)
        {
            SimFileSystem disk = new() { LinksFlush = linksFlush };
            List<string> trace = [];
            PowerCutFileSystem power = new(disk, new Random(call), trace);
            power.CutIn(call);
            acknowledged = await AppendUntilCutAsync(power);
            try
            {
                await ShouldRecoverAsync(isKill ? disk.Kill() : disk.Crash(new Random(call)), acknowledged, new Random(call));
            }
            catch (Exception fault)
            {
                throw new InvalidOperationException($"Call {call}: {fault.Message}\n{string.Join('\n', trace.TakeLast(30))}", fault);
            }
        }
    }

    private static int LengthOf(int number) => number is >= BulkFrom and < BulkTo ? 8_000 : 3_000;

    private static StoreInspection Inspect(SimFileSystem disk) =>
        new StoreInspector(disk, new InspectionOptions { Directory = Root, Verify = true }).Run(isInUse: false, null, default);

    private static int CountRetained(SimFileSystem disk) => Inspect(disk).Journal.Count(file => file.State == JournalFileState.Kept);

    private static int ShouldHoldAtLeast(PartitionLog log, int count)
    {
        List<byte[]> values = log.ReadAll();
        values.Count.ShouldBeInRange(count, count + 1);
        for (int i = 0; i < values.Count; i++)
        {
            values[i].AsSpan().SequenceEqual(TestLog.Value(i, LengthOf(i))).ShouldBeTrue($"record {i}");
        }

        return values.Count;
    }

    /// <summary>Also writes several more files and loses power, because a wrongly recycled file loses its records only then.</summary>
    private async Task ShouldRecoverAsync(SimFileSystem disk, int acknowledged, Random random)
    {
        SimFileSystem after;
        int count;
        await using (LogEngine engine = Open(disk))
        {
            Topic topic = engine.FindTopic(TestStore.Topic) ?? await engine.CreateTopicAsync(TestStore.Topic).Soon();
            count = ShouldHoldAtLeast(topic.Partitions[0], acknowledged);
            for (int end = count + 60; count < end; count++)
            {
                await topic.Partitions[0].FillAsync(1, LengthOf(count), first: count);
            }

            after = disk.Crash(random);
        }

        await using (LogEngine engine = Open(after))
        {
            _ = ShouldHoldAtLeast(engine.Topics[0].Partitions[0], count);
        }

        Inspect(after).Damages.ShouldBeEmpty();
    }

    /// <summary>Returns the number of acknowledged records.</summary>
    private async Task<int> AppendUntilCutAsync(PowerCutFileSystem power)
    {
        int acknowledged = 0;
        try
        {
            await using LogEngine engine = Open(power);
            PartitionLog log = (await engine.CreateTopicAsync(TestStore.Topic).Soon()).Partitions[0];
            for (; acknowledged < Count; acknowledged++)
            {
                await log.FillAsync(1, LengthOf(acknowledged), first: acknowledged);
            }
        }
        catch (StorageException fault) when (fault is not StoreCorruptException && power.IsOff)
        {
            // The caller checks what is left.
        }

        return acknowledged;
    }

    private LogEngine Open(IFileSystem files)
    {
        LogOptions options = new()
        {
            Directory = Root,
            JournalFileBytes = LogOptions.JournalFileBytesMin,
            JournalFilesMax = 3,
            Keeping = new ArchiveThresholds(StretchBytesMin: 1) { BulkFileBytesMin = 0, BulkFlushBytesMin = 4_096 },
            Merging = new MergeThresholds(PacksMin: 1_000),
            Time = _time,
        };
        return new EngineOpener(options, files, TestStore.CreateStoreIdentity).Open();
    }
}
