namespace Walrus.Storage.Workers;

/// <summary>Creates the engine's background workers for committing, flushing, archiving and maintenance.</summary>
internal abstract class EngineWorkers
{
    /// <summary>Creates a worker that runs <paramref name="round"/> on each wake-up until it returns false.</summary>
    public abstract EngineWorker Create(string name, Func<bool> round);
}

/// <summary>A background worker that runs one iteration per wake-up, never concurrently.</summary>
internal abstract class EngineWorker : IDisposable
{
    /// <summary>Starts the worker. Earlier wake-ups are not lost.</summary>
    public abstract void Start();

    /// <summary>
    /// Schedules an iteration of the worker, which will see all changes made before this call. Never throws. <paramref name="isAwaited"/>
    /// is true if the caller will block until that iteration has done its work.
    /// </summary>
    public abstract void Wake(bool isAwaited = false);

    /// <summary>
    /// Schedules <paramref name="step"/> on the calling thread, for when that thread is idle and holds no lock. If it stays busy, the
    /// worker is woken instead. Returns false if the thread cannot be borrowed. Every call must pass the same step.
    /// </summary>
    public virtual bool TryBorrowCaller(Action step) => false;

    /// <summary>Briefly gives up the CPU if other work of this process waits for one. Call on the worker's own thread.</summary>
    public virtual void YieldToQueuedWork()
    {
    }

    /// <summary>Wakes the worker and makes <see cref="Pause"/> return immediately from now on.</summary>
    public abstract void Stop();

    /// <summary>Waits for the worker to exit. Returns immediately if it was never started.</summary>
    public abstract void Join();

    /// <summary>Sleeps within an iteration. Returns true if the worker is stopping.</summary>
    public abstract bool Pause(TimeSpan time);

    /// <inheritdoc/>
    public abstract void Dispose();
}
