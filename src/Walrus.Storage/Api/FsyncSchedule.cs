using System.Globalization;

namespace Walrus.Storage;

/// <summary>Controls when appends are flushed to disk. With every schedule, acknowledged appends survive a process crash.</summary>
public sealed record FsyncSchedule
{
    /// <summary>Maximum bytes written to the journal but not yet flushed, if the fsync policy does not flush every append.</summary>
    internal const long UnflushedBytesMax = 32L * 1024 * 1024;

    /// <summary>Minimum fsync interval. Flushing every append is cheaper than a shorter interval.</summary>
    internal static readonly TimeSpan IntervalMin = TimeSpan.FromMilliseconds(1);

    /// <summary>Maximum fsync interval.</summary>
    internal static readonly TimeSpan IntervalMax = TimeSpan.FromHours(1);

    private FsyncSchedule(bool isEach, TimeSpan? interval)
    {
        IsEach = isEach;
        Interval = interval;
    }

    /// <summary>Acknowledges an append after fsync, so it survives power loss. Concurrent appends share one flush (group commit).</summary>
    public static FsyncSchedule SyncEach { get; } = new(true, null);

    /// <summary>
    /// Flushes only on shutdown, on request, and before the unflushed data reaches 32 MiB. An OS
    /// crash or power loss may lose unflushed appends.
    /// </summary>
    public static FsyncSchedule NoFsync { get; } = new(false, null);

    /// <summary>True for <see cref="SyncEach"/>.</summary>
    public bool IsEach { get; }

    /// <summary>The flush interval if the schedule was created with <see cref="Every"/>, otherwise null.</summary>
    public TimeSpan? Interval { get; }

    /// <summary>Flushes every <paramref name="interval"/>. A power loss may lose the appends of about the last interval.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The interval is not between 1 ms and 1 hour.</exception>
    public static FsyncSchedule Every(TimeSpan interval)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(interval, IntervalMin);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(interval, IntervalMax);
        return new FsyncSchedule(false, interval);
    }

    /// <summary>Parses <c>each</c>, <c>none</c>, or an interval such as <c>200ms</c> or <c>2s</c>.</summary>
    public static bool TryParse(string? text, out FsyncSchedule schedule)
    {
        FsyncSchedule? parsed = text switch
        {
            "each" => SyncEach,
            "none" => NoFsync,
            [.. var number, 'm', 's'] => EveryOrNull(number, TimeSpan.FromMilliseconds(1)),
            [.. var number, 's'] => EveryOrNull(number, TimeSpan.FromSeconds(1)),
            _ => null,
        };
        schedule = parsed ?? SyncEach;
        return parsed is not null;
    }

    /// <summary>Formats the schedule as text that <see cref="TryParse"/> accepts.</summary>
    public override string ToString() => Interval is { } interval
        ? string.Create(CultureInfo.InvariantCulture, $"{(long)interval.TotalMilliseconds}ms")
        : IsEach ? "each" : "none";

    private static FsyncSchedule? EveryOrNull(string number, TimeSpan unit) =>
        int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out int units)
            && unit * units >= IntervalMin
            && unit * units <= IntervalMax
            ? Every(unit * units)
            : null;
}
