using Walrus.Storage.Tests.Engine;
using Walrus.Storage.Tests.Engine.Merging;
using Walrus.Storage.Tests.Engine.Places;
using Walrus.Testing.Disks;
using Walrus.Testing.Faults;

namespace Walrus.Storage.Tests.Journal;

/// <summary>A burst that asks for no flush is flushed all the same, long before its journal file is full.</summary>
public sealed class BackgroundFlushTests
{
    private const int Length = 256 * 1024;
    private const int EntriesOfBound = (int)(FsyncSchedule.UnflushedBytesMax / Length);

    [Theory]
    [EveryPlace]
    public async Task Burst_OfHalfTheBound_BeginsToBeDurableUnasked(PlaceKind kind)
    {
        using TestStore store = new(kind) { Fsync = FsyncSchedule.NoFsync, FileBytes = LogOptions.JournalFileBytesDefault };
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await using LogEngine held = engine;
        await log.FillAsync((EntriesOfBound / 2) + 1, Length);
        await log.WaitForAsync(Offset.Zero, Visibility.Durable).Soon();
        log.ReadEntry(Offset.Zero, Visibility.Durable).ShouldNotBeNull();
    }

    [Fact]
    public async Task AppendAsync_AtTheBoundWhileAFlushHangs_IsNotAcknowledgedAndLeavesItsThreadFree()
    {
        GateFileSystem gate = new(new SimFileSystem(4096));
        using TestStore store =
            new(Place.New(PlaceKind.Simulated), gate) { Fsync = FsyncSchedule.NoFsync, FileBytes = LogOptions.JournalFileBytesDefault };
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await using LogEngine held = engine;
        gate.Hold();
        await log.FillAsync(EntriesOfBound, Length);

        Task<AppendResult> beyond = log.AppendAsync(TestLog.Value(EntriesOfBound, Length)).AsTask();
        await gate.WaitForFlushAsync();
        beyond.IsCompleted.ShouldBeFalse();
        gate.Release();
        (await beyond.Soon()).First.Value.ShouldBe(EntriesOfBound);
    }

    [Fact]
    public async Task Burst_WhoseFlushFails_EndsTheEngineWithinTheBound()
    {
        TendedStore store = new(new SimFileSystem(4096)) { Fsync = FsyncSchedule.NoFsync, FileBytes = LogOptions.JournalFileBytesDefault };
        (LogEngine engine, PartitionLog log) = await store.OpenLogAsync();
        await using LogEngine held = engine;
        store.Files.Fail(new FaultPlan(InjectedFault.FlushFailure, 1, Only: call => call.Path.EndsWith(".wal", StringComparison.Ordinal)));

        await Should.ThrowAsync<StorageException>(() => log.FillAsync(EntriesOfBound + 1, Length));
        engine.Failure.ShouldBeOfType<FlushFailedException>();
        log.DurableEnd.ShouldBe(Offset.Zero);
    }
}
