using Walrus.Storage.Journal;
using Walrus.Storage.Packing;
using Walrus.Storage.Packs;
using Walrus.Storage.Tests.Engine;
using Walrus.Storage.Tests.Engine.Merging;
using Walrus.Storage.Tests.Engine.Places;
using Walrus.Testing;
using Walrus.Testing.Disks;

namespace Walrus.Storage.Tests.Journal;

/// <summary>Appends that outrun a pack. Each test begins with the first file's pack at rest behind its first piece.</summary>
public sealed class SlowPackTests : IAsyncLifetime
{
    private const int FileBytes = 4 * PackOutput.WriteBytes;
    private const int Length = 50_000;
    private const int EntriesOfFile = FileBytes / Length;
    private static readonly ValueName State = new("state");

    private readonly ManualTime _time = new();
    private readonly SimFileSystem _disk = new();
    private readonly SteppedWorkers _workers = new();
    private readonly GateFileSystem _gate;
    private readonly LogEngine _engine;
    private readonly PartitionLog _log;
    private int _count;

    public SlowPackTests()
    {
        _gate = new GateFileSystem(_disk);
        _engine = new EngineOpener(Options, _gate, TestStore.CreateStoreIdentity, _workers).Open();
        _log = _engine.CreateTopic(TestStore.Topic).Partitions[0];
    }

    private LogOptions Options => new()
    {
        Directory = "/store",
        JournalFileBytes = FileBytes,
        Fsync = FsyncSchedule.NoFsync,
        Keeping = new ArchiveThresholds { LivePercentMin = 101 },
        Time = _time,
    };

    public async ValueTask InitializeAsync()
    {
        _time.Advance(TimeSpan.FromSeconds(1));
        _count = EntriesOfFile + 1;
        await _log.FillAsync(_count, Length);
        await _workers.NextRestAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _engine.DisposeAsync().Soon();
        _workers.Dispose();
    }

    [Fact]
    public async Task DurableValue_WhileAServersAppendsWaitForThePack_IsWritten()
    {
        Task room = await AppendUntilHeldAsync();

        await _engine.SetValueAsync(State, new byte[1]).Soon();

        room.IsCompleted.ShouldBeFalse();
    }

    [Fact]
    public async Task DurableValue_WhileABlockingAppendWaitsForThePack_IsWritten()
    {
        Task room = await AppendUntilHeldAsync();
        Thread? writer = null;
        Task writing = Task.Factory.StartNew(
            () =>
            {
                Volatile.Write(ref writer, Thread.CurrentThread);
                for (int i = 0; i < EntriesOfFile; i++)
                {
                    _ = _log.Append(TestLog.Value(_count + i, Length));
                }
            },
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        await TendedStore.UntilAsync(
            () => Volatile.Read(ref writer)?.ThreadState.HasFlag(ThreadState.WaitSleepJoin) == true, "the writer waits");

        await _engine.SetValueAsync(State, new byte[1]).Soon();

        _log.End.Value.ShouldBe(_count);
        _workers.GoOn(rests: 100);
        await room.Soon();
        await writing.Soon();
        _log.ShouldHold(_count + EntriesOfFile, Length);
    }

    [Fact]
    public async Task Appends_WhileTheRingHasAnotherFile_GoOnBeforeThePackEndsAndOutliveAPowerCut()
    {
        Task room = await AppendUntilHeldAsync();

        _workers.GoOn();
        await _workers.NextRestAsync();

        await room.Soon();
        await _log.FillAsync(EntriesOfFile / 2, Length, first: _count);
        await _engine.FlushAsync().Soon();
        foreach (SimFileSystem left in Enumerable.Range(1, 3).Select(seed => _disk.Crash(new Random(seed)))
            .Append(_disk.CrashLosingUnflushed()))
        {
            await using LogEngine again =
                new EngineOpener(Options with { Time = new ManualTime() }, left, TestStore.CreateStoreIdentity).Open();
            again.Topics[0].Partitions[0].ShouldHold(_count + (EntriesOfFile / 2), Length);
        }
    }

    [Fact]
    public async Task WaitForRoom_TheEngineIsClosed_Ends()
    {
        Task room = await AppendUntilHeldAsync();

        await _engine.DisposeAsync().Soon();

        await room.Soon();
        _engine.Failure.ShouldBeNull();
    }

    [Fact]
    public async Task Pack_WhileAFlushIsAwaited_Pauses()
    {
        _workers.OtherPauses.ShouldBe(0);
        _gate.Hold();
        Task value = _engine.SetValueAsync(State, new byte[1]).AsTask();
        await _gate.WaitForFlushAsync();

        _workers.GoOn();
        await _workers.NextRestAsync();

        int pauses = _workers.OtherPauses;
        _gate.Release();
        await value.Soon();
        pauses.ShouldBeGreaterThan(0);
    }

    [Fact]
    public void Ring_WhoseLastFileIsReadyForUse_IsLate()
    {
        _disk.CreateDirectory("/ring");
        using JournalRing ring = new(_disk, "/ring", LogOptions.JournalFileBytesMin, filesMax: 3, found: [], nextNumber: 0);
        ring.TryPrepare().ShouldBeTrue();
        ring.AddFull(new JournalFile(ring.TakePrepared()!, default, end: 0));
        ring.TryPrepare().ShouldBeTrue();
        ring.TakePrepared().ShouldNotBeNull();
        ring.IsLate.ShouldBeFalse();

        ring.TryPrepare().ShouldBeTrue();

        ring.IsLate.ShouldBeTrue();
    }

    /// <summary>Appends as a server does, until it is told to wait. Returns that wait.</summary>
    private async Task<Task> AppendUntilHeldAsync()
    {
        while (true)
        {
            Task room = _engine.WaitForRoomAsync().AsTask();
            if (!room.IsCompleted)
            {
                return room;
            }

            await _log.FillAsync(1, Length, first: _count++);
        }
    }
}
