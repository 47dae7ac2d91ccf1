using Walrus.Cli.Bench.Latency;

namespace Walrus.Cli.Bench.Run;

/// <summary>
/// Schedules operations: immediately in a closed loop, or at a fixed rate in an open loop. Latency counts from the scheduled start, which
/// avoids coordinated omission. Thread-safe.
/// </summary>
internal sealed class Pace
{
    private readonly TimeProvider _time;
    private readonly BenchWindow _window;
    private readonly OpenLoopSchedule? _schedule;
    private long _next;

    /// <summary>
    /// Schedules <paramref name="perSecond"/> operations per second. If it is null, operations start as soon as a worker is free.
    /// </summary>
    public Pace(TimeProvider time, BenchWindow window, int? perSecond)
    {
        _time = time;
        _window = window;
        _schedule = perSecond is { } rate ? new OpenLoopSchedule(window.Starts, rate, time.TimestampFrequency) : null;
    }

    /// <summary>The local timer's wake-up delay, which is included in open-loop latencies.</summary>
    public LatencyHistogram Lateness { get; } = new(LatencyHistogram.PreciseBits);

    /// <summary>The number of scheduled operations that never started because all workers were busy.</summary>
    public long Unsent => _schedule is { } schedule ? Math.Max(0, schedule.CountBefore(_window.Ends) - Volatile.Read(ref _next)) : 0;

    /// <summary>
    /// Waits until the next operation is due, and returns its scheduled timestamp. Returns null when the measurement has ended.
    /// </summary>
    public ValueTask<long?> NextAsync(CancellationToken stop)
    {
        var now = _time.GetTimestamp();
        if (_schedule is not { } schedule)
        {
            return new ValueTask<long?>(now < _window.Ends && !stop.IsCancellationRequested ? now : null);
        }

        if (stop.IsCancellationRequested || _window.IsDrained(now) || schedule.DueAt(Volatile.Read(ref _next)) >= _window.Ends)
        {
            return new ValueTask<long?>((long?)null);
        }

        var due = schedule.DueAt(Interlocked.Increment(ref _next) - 1);
        return due <= now ? new ValueTask<long?>(due) : WaitAsync(due, now, stop);
    }

    private async ValueTask<long?> WaitAsync(long due, long now, CancellationToken stop)
    {
        try
        {
            // Timers have millisecond resolution. Round up so that no operation starts early.
            await Task.Delay(TimeSpan.FromMilliseconds(Math.Ceiling(_time.GetElapsedTime(now, due).TotalMilliseconds)), _time, stop);
        }
        catch (OperationCanceledException)
        {
            return null;
        }

        if (due >= _window.Ends)
        {
            return null;
        }

        if (_window.Contains(due))
        {
            Lateness.Record(_time.GetElapsedTime(due, _time.GetTimestamp()));
        }

        return due;
    }
}
