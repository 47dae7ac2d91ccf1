using Walrus.Storage.Topics;
using Walrus.Storage.Workers;

namespace Walrus.Storage.Packing;

/// <summary>Pauses background I/O while callers wait for a journal flush, so that the flush does not queue behind pack writes.</summary>
internal sealed class FlushPriority(Func<int?> awaitedFlush, Func<TimeSpan, bool> pause, TimeProvider time)
{
    /// <summary>
    /// The longest time for which background archiving and file merging pause, to give priority to a journal flush that callers wait for.
    /// </summary>
    public static readonly TimeSpan PriorityMax = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// Minimum time that background archiving and file merging run after pausing for a journal flush. Prevents starvation.
    /// </summary>
    public static readonly TimeSpan PriorityBreak = TimeSpan.FromMilliseconds(25);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(2);

    private long? _resumedAt;

    /// <summary>
    /// Creates a <see cref="FlushPriority"/> that pauses <paramref name="worker"/> while callers wait for a journal flush. If the engine
    /// flushes every append, the worker never pauses, because a flush is then almost always pending.
    /// </summary>
    public static FlushPriority Over(EngineWorker worker, EngineContext context) =>
        new(() => context.FlushesEach ? null : context.Committer.AwaitedFlush, worker.Pause, context.Time);

    /// <summary>Waits for the pending flush, for at most <see cref="PriorityMax"/>.</summary>
    public void YieldToFlush()
    {
        if (awaitedFlush() is not { } flush || (_resumedAt is { } since && time.GetElapsedTime(since) < PriorityBreak))
        {
            return;
        }

        TimeSpan paused = TimeSpan.Zero;
        while (awaitedFlush() == flush && paused < PriorityMax && !pause(PollInterval))
        {
            paused += PollInterval;
        }

        _resumedAt = time.GetTimestamp();
    }
}
