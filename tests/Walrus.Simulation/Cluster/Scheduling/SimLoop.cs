using System.Runtime.ExceptionServices;

namespace Walrus.Simulation.Cluster;

/// <summary>
/// The simulation's only thread and its clock. The seed selects the next task. If no task is runnable, time advances to the next timer. The
/// loop is a work item of the thread pool, which must have one thread (<see cref="SinglePoolThread"/>). Work that .NET posts to the pool,
/// such as a cancellation or a pipe's callback, therefore runs between two steps, always in the same order.
/// </summary>
internal sealed class SimLoop : IThreadPoolWorkItem, IDisposable
{
    /// <summary>Each step advances the clock, so that a busy loop cannot stop time.</summary>
    private const long StepTicks = 2 * TimeSpan.TicksPerMicrosecond;

    private readonly PriorityQueue<SimTimer, (long Due, long Order)> _timers = new();
    private readonly List<SimScheduler> _ready = [];
    private readonly ManualResetEventSlim _ended = new();
    private readonly long _stepsMax;
    private long _orders;
    private ulong _hash = 14695981039346656037;
    private Func<bool> _isOver = () => true;
    private Exception? _fault;

    public SimLoop(SimRandom random, long stepsMax)
    {
        Random = random;
        _stepsMax = stepsMax;
    }

    /// <summary>The source of all scheduling choices, which depend only on the seed.</summary>
    public SimRandom Random { get; }

    /// <summary>Ticks since the start of the run.</summary>
    public long Now { get; private set; }

    /// <summary>The number of steps so far.</summary>
    public long Steps { get; private set; }

    /// <summary>A hash of the time and the scheduler of every step. Two runs with the same hash had the same schedule.</summary>
    public ulong Hash => _hash;

    /// <summary>Runs on the pool's thread until <paramref name="isOver"/> returns true. Blocks the caller meanwhile.</summary>
    public void Run(Func<bool> isOver)
    {
        _isOver = isOver;
        _ = ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        _ended.Wait();
        if (_fault is { } fault)
        {
            ExceptionDispatchInfo.Throw(fault);
        }
    }

    /// <summary>Advances all clocks at once. Each timer that was due meanwhile fires once.</summary>
    public void Skip(TimeSpan time) => Now += time.Ticks;

    /// <summary>Fails the run. No further step runs.</summary>
    public void Fail(Exception fault) => _fault ??= fault;

    /// <summary>Runs <paramref name="action"/> on <paramref name="owner"/> after a delay, unless that scheduler has ended.</summary>
    public void After(TimeSpan delay, SimScheduler owner, Action action) =>
        new SimTimer(this, owner, static todo => ((Action)todo!)(), action).Change(delay, Timeout.InfiniteTimeSpan);

    /// <inheritdoc/>
    public void Execute()
    {
        try
        {
            while (_fault is null && !_isOver())
            {
                if (ThreadPool.PendingWorkItemCount > 0)
                {
                    _ = ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false); // Runs after the work that the last step posted.
                    return;
                }

                Step();
            }
        }
        catch (Exception fault)
        {
            Fail(fault);
        }

        _ended.Set();
    }

    /// <inheritdoc/>
    public void Dispose() => _ended.Dispose();

    internal void Ready(SimScheduler scheduler) => _ready.Add(scheduler);

    internal void NotReady(SimScheduler scheduler) => _ = _ready.Remove(scheduler);

    internal void Arm(SimTimer timer, TimeSpan delay) =>
        _timers.Enqueue(timer, (timer.Due = Now + Math.Max(0, delay.Ticks), timer.Order = ++_orders));

    internal void Note(ulong what) => _hash = (_hash ^ what) * 1099511628211;

    private void Step()
    {
        if (++Steps > _stepsMax)
        {
            throw new SimulationStuckException($"The run exceeded {_stepsMax} steps at {TimeSpan.FromTicks(Now)}.");
        }

        Now += StepTicks;
        FireDue();
        if (_ready.Count == 0)
        {
            if (!_timers.TryPeek(out _, out (long Due, long Order) next))
            {
                throw new SimulationStuckException("Deadlock: no task is runnable, and no timer is pending.");
            }

            Now = Math.Max(Now, next.Due);
            FireDue();
            return;
        }

        SimScheduler chosen = _ready.Count == 1 ? _ready[0] : _ready[Random.Below(_ready.Count)];
        Note(((ulong)Now << 8) ^ (ulong)chosen.Number);
        chosen.RunOne();
    }

    private void FireDue()
    {
        while (_timers.TryPeek(out SimTimer? timer, out (long Due, long Order) at) && at.Due <= Now)
        {
            _ = _timers.Dequeue();
            if (timer.IsArmedAs(at))
            {
                timer.Fire();
            }
        }
    }
}
