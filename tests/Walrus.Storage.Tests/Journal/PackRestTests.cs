using Walrus.Storage.Packing;
using Walrus.Storage.Packs;
using Walrus.Storage.Tests.Engine;
using Walrus.Storage.Workers;
using Walrus.Testing;
using Walrus.Testing.Disks;

namespace Walrus.Storage.Tests.Journal;

/// <summary>A pack is written with rests when there is time, so that the journal's flushes do not wait behind it.</summary>
public sealed class PackRestTests
{
    private const int Pieces = 4;

    [Fact]
    public async Task Pack_OfAFileThatFilledSlowly_RestsAfterEachPiece() =>
        (await RestsAsync(fillTime: JournalArchiver.PackRest * (Pieces + 1))).ShouldBeInRange(Pieces - 1, Pieces);

    [Fact]
    public async Task Pack_OfAFileThatFilledFast_IsWrittenAtOnce() => (await RestsAsync(fillTime: JournalArchiver.PackRest)).ShouldBe(0);

    [Fact]
    public async Task Close_WhileAPackRests_EndsTheRests()
    {
        ManualTime time = new();
        using SteppedWorkers workers = new();
        LogEngine engine = new EngineOpener(Options(time), new SimFileSystem(), TestStore.CreateStoreIdentity, workers: workers).Open();
        PartitionLog log = (await engine.CreateTopicAsync(TestStore.Topic).Soon()).Partitions[0];
        time.Advance(JournalArchiver.PackRest * (Pieces + 1));
        await FillFileAsync(log);
        await workers.NextRestAsync();
        await engine.DisposeAsync().Soon();
        engine.Failure.ShouldBeNull();
    }

    private static LogOptions Options(ManualTime time) =>
        new() { Directory = "/store", JournalFileBytes = Pieces * PackOutput.WriteBytes, JournalFilesMax = 4, Time = time };

    private static Task FillFileAsync(PartitionLog log) => log.FillAsync((Pieces * PackOutput.WriteBytes / 50_000) + 2, 50_000);

    /// <summary>How often the keeper rested while it packed one file that took <paramref name="fillTime"/> to fill.</summary>
    private static async Task<int> RestsAsync(TimeSpan fillTime)
    {
        ManualTime time = new();
        CountingWorkers workers = new();
        await using LogEngine engine =
            new EngineOpener(Options(time), new SimFileSystem(), TestStore.CreateStoreIdentity, workers: workers).Open();
        await using IAsyncEnumerator<EngineEvent> events = engine.WatchAsync().GetAsyncEnumerator();
        (await events.MoveNextAsync().AsTask().Soon()).ShouldBeTrue(); // It watches from its first step on.
        PartitionLog log = (await engine.CreateTopicAsync(TestStore.Topic).Soon()).Partitions[0];
        time.Advance(fillTime);
        await FillFileAsync(log);
        do
        {
            (await events.MoveNextAsync().AsTask().Soon()).ShouldBeTrue();
        }
        while (events.Current is not EngineEvent.PackPublished);

        return workers.Rests;
    }

    /// <summary>Threads whose pauses are counted and take no time.</summary>
    private sealed class CountingWorkers : EngineWorkers
    {
        private readonly ThreadWorkers _threads = new();
        private int _rests;

        public int Rests => Volatile.Read(ref _rests);

        public override EngineWorker Create(string name, Func<bool> round) => new Worker(this, _threads.Create(name, round));

        private sealed class Worker(CountingWorkers all, EngineWorker thread) : EngineWorker
        {
            public override void Start() => thread.Start();

            public override void Wake(bool isAwaited = false) => thread.Wake(isAwaited);

            public override void Stop() => thread.Stop();

            public override void Join() => thread.Join();

            public override bool Pause(TimeSpan time)
            {
                _ = time == JournalArchiver.PackRest ? Interlocked.Increment(ref all._rests) : 0;
                return false;
            }

            public override void Dispose() => thread.Dispose();
        }
    }
}
