using Walrus.Storage.Topics;
using Walrus.Storage.Workers;

namespace Walrus.Storage.Packing;

/// <summary>
/// Has one background worker leave the disk to a flush of the journal that a caller waits for. A flush goes to the disk and back several times, and would queue
/// behind a piece of a pack each time.
/// </summary>
/// <param name="awaitedFlush">The number of that flush; null when there is none.</param>
/// <param name="pause">As <see cref="EngineWorker.Pause"/>.</param>
/// <param name="time">The clock.</param>
internal sealed class FlushPriority(Func<int?> awaitedFlush, Func<TimeSpan, bool> pause, TimeProvider time)
{
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(2);

    private long? _wentOnAt;

    /// <summary>Where each append is flushed, a flush is nearly always awaited, and the worker does not pause for it.</summary>
    public static FlushPriority Over(EngineWorker worker, EngineContext context) =>
        new(() => context.FlushesEach ? null : context.Committer.AwaitedFlush, worker.Pause, context.Time);

    /// <summary>Between two pieces: pauses until the flush that is awaited now is done, for <see cref="Limits.FlushPriorityMax"/> at most.</summary>
    public void GiveWay()
    {
        if (awaitedFlush() is not { } flush || (_wentOnAt is { } since && time.GetElapsedTime(since) < Limits.FlushPriorityBreak))
        {
            return;
        }

        TimeSpan paused = TimeSpan.Zero;
        while (awaitedFlush() == flush && paused < Limits.FlushPriorityMax && !pause(LookInterval))
        {
            paused += LookInterval;
        }

        _wentOnAt = time.GetTimestamp();
    }
}
