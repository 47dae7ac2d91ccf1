using Walrus.Storage.Workers;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// Runs an engine's workers on the node's scheduler. A round is one step, some time after the worker was woken. A caller that waits for the
/// journal writer, which is the engine's first worker, runs that round itself. The other workers always do so.
/// </summary>
internal sealed class SimWorkers(SimLoop loop, SimScheduler owner, Func<TimeSpan> diskDelay) : EngineWorkers
{
    private static readonly TimeSpan DelayMax = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan StallPoll = TimeSpan.FromMilliseconds(100);

    private readonly List<SimWorker> _workers = [];
    private SimWorker? _atWork;

    /// <summary>Whether commits also run in the two steps of a socket thread, with other work and faults in between.</summary>
    public bool LendsCallers { get; init; }

    /// <inheritdoc/>
    public override EngineWorker Create(string name, Func<bool> round)
    {
        SimWorker worker = new(this, round) { IsMaintenance = name == "walrus-tend" };
        _workers.Add(worker);
        return worker;
    }

    private sealed class SimWorker(SimWorkers all, Func<bool> round) : EngineWorker
    {
        private bool _isStarted;
        private bool _isWoken;
        private bool _isScheduled;
        private bool _isStopping;
        private bool _hasEnded;
        private bool _isRunning;

        public bool IsMaintenance { get; init; }

        public override void Start()
        {
            _isStarted = true;
            Schedule();
        }

        public override void Wake(bool isAwaited = false)
        {
            _isWoken = true;
            bool isForOthersRound = all._atWork is not null && all._workers[0] == this;
            if (_isStarted && (isAwaited || isForOthersRound) && !_isRunning)
            {
                Run(); // The caller will wait for this round, and there is no other thread.
                if (all._atWork is { IsMaintenance: true } waiting)
                {
                    // With a full journal, the commit also needs the archiver, which has its own thread in production.
                    _ = waiting.Pause(TimeSpan.Zero);
                }
            }
            else
            {
                Schedule();
            }
        }

        public override bool TryBorrowCaller(Action step) => all.TryLend(step);

        public override void Stop()
        {
            _isStopping = true;
            Wake();
        }

        public override void Join()
        {
            while (_isStarted && !_hasEnded)
            {
                _isWoken = true;
                Run();
            }
        }

        public override bool Pause(TimeSpan time)
        {
            foreach (SimWorker other in all._workers)
            {
                if (other != this && other._isWoken && other._isStarted)
                {
                    other.Run();
                }
            }

            return _isStopping;
        }

        public override void Dispose()
        {
            // A worker has no resources.
        }

        private void Schedule()
        {
            if (_isStarted && _isWoken && !_isScheduled && !_hasEnded)
            {
                _isScheduled = true;
                all.Later(() =>
                {
                    _isScheduled = false;
                    Run();
                });
            }
        }

        private void Run()
        {
            if (!_isWoken || _hasEnded || _isRunning)
            {
                return;
            }

            _isWoken = false;
            SimWorker? before = all._atWork;
            all._atWork = this;
            _isRunning = true;
            try
            {
                _hasEnded = !round();
            }
            finally
            {
                all._atWork = before;
                _isRunning = false;
            }

            Schedule();
        }
    }

    /// <summary>The engine's own threads are never borrowed. A slow disk would delay both steps instead of one.</summary>
    private bool TryLend(Action step)
    {
        bool lends = LendsCallers && _atWork is null && diskDelay() == TimeSpan.Zero && loop.Random.Below(4) > 0;
        if (lends)
        {
            Later(step);
        }

        return lends;
    }

    private void Later(Action round) => After(TimeSpan.FromTicks(loop.Random.Below((int)DelayMax.Ticks)), loop.Now, round);

    private void After(TimeSpan delay, long wokenAt, Action round) => loop.After(delay, owner, () =>
    {
        if (loop.Now - wokenAt < diskDelay().Ticks)
        {
            After(StallPoll, wokenAt, round);
        }
        else
        {
            round();
        }
    });
}
