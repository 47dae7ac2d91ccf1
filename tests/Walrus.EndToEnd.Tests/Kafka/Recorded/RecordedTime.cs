namespace Walrus.EndToEnd.Tests.Kafka.Recorded;

/// <summary>
/// Cases speak of November 2023 (1700000000000). On the wire that is an hour ago: records of then would be gone by their age, elsewhere.
/// </summary>
internal static class RecordedTime
{
    private const long Moved = 1_000_000_000_000;
    private static readonly long Shift = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds() - 3_600_000 - 1_700_000_000_000;

    public static long Sent(long time) => time >= Moved ? time + Shift : time;

    public static long Seen(long time) => time - Shift >= Moved ? time - Shift : time;
}
