using Walrus.Storage.Workers;

namespace Walrus.Storage.Tests.Engine.Crash;

/// <summary>Runs two of three borrowed commit steps on the thread pool, where they race with the commit thread and each other.</summary>
internal sealed class LendingWorkers : EngineWorkers
{
    public override EngineWorker Create(string name, Func<bool> round) => new Worker(new ThreadWorkers().Create(name, round));

    private sealed class Worker(EngineWorker thread) : EngineWorker
    {
        private int _calls;

        public override bool TryBorrowCaller(Action step) =>
            Interlocked.Increment(ref _calls) % 3 != 0 && ThreadPool.QueueUserWorkItem(_ => step());

        public override void Start() => thread.Start();

        public override void Wake(bool isAwaited = false) => thread.Wake(isAwaited);

        public override void Stop() => thread.Stop();

        public override void Join() => thread.Join();

        public override bool Pause(TimeSpan time) => thread.Pause(time);

        public override void Dispose() => thread.Dispose();
    }
}
