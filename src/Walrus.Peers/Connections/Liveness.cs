namespace Walrus.Peers;

internal enum LivenessAction
{
    None,

    Ping,

    /// <summary>The idle timeout has expired: close the connection.</summary>
    GiveUp,
}

/// <summary>
/// The keep-alive and idle timeout policy. Only time spent waiting in a read counts as idle. Each side pings independently and pings have
/// no response, so the receiving side detects a one-way network failure.
/// </summary>
internal readonly record struct Liveness(TimeSpan KeepAlive, TimeSpan Idle)
{
    /// <summary>The timestamp value that means that no read is pending.</summary>
    public const long NotWaiting = long.MinValue;

    /// <summary>
    /// How early a keep-alive ping may be sent, so that the periodic timeout check can send pings and they need no timer of their own.
    /// </summary>
    public TimeSpan Early { get; init; }

    public static Liveness Of(PeerOptions options, PeerLane lane)
    {
        int factor = lane == PeerLane.Urgent ? 1 : Limits.PeerQuietLaneFactor;
        return new Liveness(options.KeepAlive * factor, options.IdleTimeout * factor) { Early = Limits.PeerSweepIntervalMax / 2 };
    }

    /// <summary>Adds a duration to a <see cref="TimeProvider"/> timestamp.</summary>
    public static long After(long timestamp, TimeSpan by, TimeProvider time) =>
        timestamp + (long)(by.TotalSeconds * time.TimestampFrequency);

    public LivenessAction Judge(long waitingSince, long sentAt, long now, TimeProvider time)
    {
        if (waitingSince != NotWaiting && time.GetElapsedTime(waitingSince, now) >= Idle)
        {
            return LivenessAction.GiveUp;
        }

        return time.GetElapsedTime(sentAt, now) >= KeepAlive - Early ? LivenessAction.Ping : LivenessAction.None;
    }

    /// <summary>Returns the idle deadline, or the maximum value if no read is pending.</summary>
    public long Deadline(long waitingSince, TimeProvider time) =>
        waitingSince == NotWaiting ? long.MaxValue : After(waitingSince, Idle, time);
}
