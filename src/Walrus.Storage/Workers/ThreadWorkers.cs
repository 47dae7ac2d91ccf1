namespace Walrus.Storage.Workers;

/// <summary>Runs each background worker on a dedicated thread.</summary>
internal sealed class ThreadWorkers : EngineWorkers
{
    public override EngineWorker Create(string name, Func<bool> round) => new ThreadWorker(name, round);

    private sealed class ThreadWorker : EngineWorker, IThreadPoolWorkItem
    {
        /// <summary>Each yield can cost a time slice, and further ones save no flushes.</summary>
        private const int YieldsMax = 2;

        private readonly ManualResetEventSlim _wake = new(initialState: false, spinCount: 0);
        private readonly ManualResetEventSlim _stop = new(initialState: false, spinCount: 0);
        private readonly Func<bool> _round;
        private readonly Thread _thread;
        private Action? _step;
        private volatile bool _isStarted;

        public ThreadWorker(string name, Func<bool> round)
        {
            _round = round;
            _thread = new Thread(Run) { IsBackground = true, Name = name };
        }

        public override void Start()
        {
            _isStarted = true;
            _thread.Start();
        }

        public override void Wake(bool isAwaited = false) => _wake.Set();

        public override bool TryBorrowCaller(Action step)
        {
            _step ??= step;
            return RunQueue.TryPostLast(this);
        }

        public override void YieldToQueuedWork()
        {
            for (int yields = 0; yields < YieldsMax && ThreadPool.PendingWorkItemCount > 0; yields++)
            {
                _ = Thread.Yield();
            }
        }

        /// <summary>A spilled step must not block a thread of the pool.</summary>
        public void Execute()
        {
            if (RunQueue.IsRunning)
            {
                _step!();
            }
            else
            {
                Wake();
            }
        }

        public override void Stop()
        {
            _stop.Set();
            _wake.Set();
        }

        public override void Join()
        {
            if (_isStarted)
            {
                _thread.Join();
            }
        }

        public override bool Pause(TimeSpan time) => _stop.Wait(time);

        public override void Dispose()
        {
            _wake.Dispose();
            _stop.Dispose();
        }

        private void Run()
        {
            do
            {
                _wake.Wait();
                _wake.Reset();
            }
            while (_round());
        }
    }
}
