using Walrus.Storage.Journal;
using Walrus.Storage.Workers;
using Walrus.Testing.Disks;

namespace Walrus.Storage.Tests.Engine.Cuts;

/// <summary>
/// A cut is in force before it is durable. The journal file that it empties must not be used again before: a power cut would bring back
/// entries that are nowhere.
/// </summary>
public sealed class CutReclaimTests
{
    private const int Length = 3_000;

    [Fact]
    public async Task PowerCut_WhileTheCutIsWrittenThatEmptiesAJournalFile_LeavesItsEntries()
    {
        SimFileSystem disk = new();
        HeldKeeper keeper = new();
        await using LogEngine engine = new EngineOpener(Options(), disk, TestStore.CreateStoreIdentity, workers: keeper).Open();
        PartitionLog log = (await engine.CreateTopicAsync(TestStore.Topic).Soon()).Partitions[0];
        int count = await FillTwoFilesAsync(log, keeper);

        TaskCompletionSource isBusy = new();
        TaskCompletionSource goesOn = new();
        log.Add(new Step(() =>
        {
            isBusy.SetResult();
            goesOn.Task.Wait(TestStore.Patience).ShouldBeTrue("nobody let the journal go on");
        }));
        log.Kick(mayRunHere: false);
        await isBusy.Task.Soon();

        // Both wait for the same group.
        Task<CutResult> cut = log.CutAsync(Offset.Zero).AsTask();
        SimFileSystem? left = null;
        Task? round = null;
        log.Add(new Step(() =>
        {
            round = keeper.RunAsync();
            keeper.WaitForCall();
            left = disk.CrashLosingUnflushed();
        }));
        goesOn.SetResult();
        (await cut.Soon()).Removed.ShouldBe(count);
        await round!.Soon();

        await using LogEngine reopened = new EngineOpener(Options(), left!, TestStore.CreateStoreIdentity).Open();
        reopened.Topics[0].Partitions[0].ShouldHold(count, Length);
    }

    private static LogOptions Options() => new()
    {
        Directory = "/store",
        JournalFileBytes = LogOptions.JournalFileBytesMin,
        JournalFilesMax = 2,
        Time = new Walrus.Testing.ManualTime(),
    };

    /// <summary>One is full, and the other so far that the next is wanted. Returns the number of entries.</summary>
    private static async Task<int> FillTwoFilesAsync(PartitionLog log, HeldKeeper keeper)
    {
        const int Quarter = 6;
        await log.FillAsync(Quarter, Length);
        await keeper.RunAsync().Soon();
        int count = Quarter;
        for (; log.Index.Layout.Journaled.Length < 2; count++)
        {
            await log.FillAsync(1, Length, first: count);
        }

        await log.FillAsync(Quarter, Length, first: count);
        return count + Quarter;
    }

    /// <summary>Something done under the committer's role, in its turn.</summary>
    private sealed class Step(Action action) : JournalCommand<bool>
    {
        public override bool NeedsFlush => false;

        protected override bool Outcome => true;

        public override bool TryWrite(JournalWriter writer)
        {
            action();
            return true;
        }
    }

    /// <summary>Threads, but for the keeper of the ring, which works when the test says so.</summary>
    private sealed class HeldKeeper : EngineWorkers
    {
        private readonly ThreadWorkers _threads = new();
        private TaskCompletionSource _called = new();
        private Func<bool>? _round;
        private int _thread;

        public override EngineWorker Create(string name, Func<bool> round)
        {
            bool isKeeper = name == "walrus-keeper";
            _round = isKeeper ? round : _round;
            return new Worker(this, isKeeper ? null : _threads.Create(name, round), isCommitter: name == "walrus-commit");
        }

        public Task RunAsync()
        {
            _called = new TaskCompletionSource();
            return Task.Run(() =>
            {
                Volatile.Write(ref _thread, Environment.CurrentManagedThreadId);
                _ = _round!();
                Volatile.Write(ref _thread, 0);
            });
        }

        /// <summary>
        /// Returns when the keeper has called for the committer, which it does when it waits for it, and when the next file is ready.
        /// </summary>
        public void WaitForCall() => _called.Task.Wait(TestStore.Patience).ShouldBeTrue("the keeper does not call for the committer");

        private sealed class Worker(HeldKeeper all, EngineWorker? thread, bool isCommitter) : EngineWorker
        {
            public override void Start() => thread?.Start();

            public override void Wake(bool isAwaited = false)
            {
                thread?.Wake(isAwaited);
                if (isCommitter && Environment.CurrentManagedThreadId == Volatile.Read(ref all._thread))
                {
                    _ = all._called.TrySetResult();
                }
            }

            public override void Stop() => thread?.Stop();

            public override void Join() => thread?.Join();

            public override bool Pause(TimeSpan time) => thread?.Pause(time) ?? false;

            public override void Dispose() => thread?.Dispose();
        }
    }
}
