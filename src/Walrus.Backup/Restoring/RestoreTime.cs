namespace Walrus.Backup;

/// <summary>Interprets the argument of <c>restore --at</c>.</summary>
internal static class RestoreTime
{
    /// <summary>Returns the latest time that a <see cref="TimeText"/> covers, so a date means the end of that day.</summary>
    public static DateTimeOffset? Parse(string text)
    {
        if (TimeText.Parse(text.Trim()) is not { } time)
        {
            return null;
        }

        long rest = time switch
        {
            { Nanoseconds: { } fraction } => fraction / TimeSpan.NanosecondsPerTick,
            { HasTime: true } => TimeSpan.TicksPerSecond - 1,
            _ => TimeSpan.TicksPerDay - 1,
        };
        return new DateTimeOffset(time.Whole.UtcTicks + rest, TimeSpan.Zero);
    }
}
