using System.Globalization;

namespace Walrus.Protocol;

/// <summary>The topic configs and record headers of scheduled delivery.</summary>
internal static class ScheduleNames
{
    /// <summary>The largest value of each config that is a duration.</summary>
    public const long DurationMsMax = 366 * TimeSpan.MillisecondsPerDay;

    /// <summary>The config that makes a topic a schedule topic. It names the topic that due records are appended to.</summary>
    public const string Target = "walrus.schedule.target";

    /// <summary>The config for how long after its timestamp a record without <see cref="DeliverAtHeader"/> is due.</summary>
    public const string Delay = "walrus.schedule.delay.ms";

    /// <summary>The config for how far ahead a record may be due.</summary>
    public const string DelayMax = "walrus.schedule.delay.max.ms";

    /// <summary>The config that keeps due records pending.</summary>
    public const string Paused = "walrus.schedule.paused";

    /// <summary>The config for how long a schedule topic keeps a record after its delivery.</summary>
    public const string Retention = "walrus.schedule.retention.ms";

    /// <summary>The header with a record's due time: Unix milliseconds as decimal text.</summary>
    public const string DeliverAtHeader = "walrus-deliver-at";

    /// <summary>The header that identifies a delivered record: <c>TOPIC-ID/PARTITION/OFFSET</c> in its schedule topic.</summary>
    public const string ScheduledFromHeader = "walrus-scheduled-from";

    /// <summary>The header of the records in which the broker stores a schedule topic's progress.</summary>
    public const string CheckpointHeader = "walrus-schedule-checkpoint";

    /// <summary>March 1973. A lower number in the header is a delay, or a time in seconds.</summary>
    internal const long TimeMin = 100_000_000_000;

    /// <summary>Returns the default name of a topic's schedule topic.</summary>
    public static string TopicFor(string target) => $"{target}.later";

    /// <summary>Returns the text of <see cref="DeliverAtHeader"/>. It rounds up, so that the record is never early.</summary>
    public static string FormatTime(DateTimeOffset due) =>
        Math.Max(TimeMin, due.ToUnixTimeMilliseconds() + Math.Sign(due.UtcTicks % TimeSpan.TicksPerMillisecond))
            .ToString(CultureInfo.InvariantCulture);
}
