using Walrus.Storage.Packing;
using Walrus.Storage.Tests.Engine;
using Walrus.Storage.Workers;

namespace Walrus.Storage.Tests.Journal;

/// <summary>Threads whose rests between the pieces of a pack last until the test ends them, or they are stopped.</summary>
internal sealed class SteppedWorkers : EngineWorkers, IDisposable
{
    private readonly ThreadWorkers _threads = new();
    private readonly SemaphoreSlim _rests = new(0);
    private readonly SemaphoreSlim _steps = new(0);
    private int _otherPauses;

    /// <summary>How often the keeper has paused for another reason than a rest.</summary>
    public int OtherPauses => Volatile.Read(ref _otherPauses);

    /// <summary>Completes when the keeper has begun one more rest.</summary>
    public async Task NextRestAsync() => (await _rests.WaitAsync(TestStore.Patience)).ShouldBeTrue("the keeper rests");

    /// <summary>Ends so many rests, the present one first.</summary>
    public void GoOn(int rests = 1) => _steps.Release(rests);

    public override EngineWorker Create(string name, Func<bool> round) =>
        name == "walrus-keeper" ? new Keeper(this, _threads.Create(name, round)) : _threads.Create(name, round);

    public void Dispose()
    {
        _rests.Dispose();
        _steps.Dispose();
    }

    private sealed class Keeper(SteppedWorkers all, EngineWorker thread) : EngineWorker
    {
        public override void Start() => thread.Start();

        public override void Wake(bool isAwaited = false) => thread.Wake(isAwaited);

        public override void Stop()
        {
            thread.Stop();
            all.GoOn();
        }

        public override void Join() => thread.Join();

        public override bool Pause(TimeSpan time)
        {
            if (time != JournalArchiver.PackRest)
            {
                _ = Interlocked.Increment(ref all._otherPauses);
                return thread.Pause(time);
            }

            _ = all._rests.Release();
            _ = thread.Pause(TimeSpan.Zero) || all._steps.Wait(TestStore.Patience * 2);
            return thread.Pause(TimeSpan.Zero);
        }

        public override void Dispose() => thread.Dispose();
    }
}
