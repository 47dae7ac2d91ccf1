namespace Walrus.Peers;

internal enum LivenessAction
{
    None,

    Ping,

    /// <summary>The idle timeout has expired: close the connection.</summary>
    GiveUp,
}

/// <summary>
/// Decides when to send a keep-alive ping and when a connection has timed out. Only time spent waiting in a read counts as idle. Each side
/// sends its own pings, which get no response. If the network fails in one direction, the side that stops receiving detects it.
/// </summary>
internal readonly record struct Liveness(TimeSpan KeepAlive, TimeSpan Idle)
{
    /// <summary>Multiplier for the keep-alive interval and idle timeout of lower-priority peer connections.</summary>
    public const int QuietLaneFactor = 4;

    /// <summary>The timestamp value that means that no read is pending.</summary>
    public const long NotWaiting = long.MinValue;

    /// <summary>
    /// How long before it is due a keep-alive ping may be sent. This lets the periodic timeout check send the pings, so they need no timer
    /// of their own.
    /// </summary>
    public TimeSpan Early { get; init; }

    public static Liveness Of(PeerOptions options, PeerLane lane)
    {
        int factor = lane == PeerLane.Urgent ? 1 : QuietLaneFactor;
        return new Liveness(options.KeepAlive * factor, options.IdleTimeout * factor) { Early = PeerOptions.SweepIntervalMax / 2 };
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

    /// <summary>Returns the timestamp at which the idle timeout expires, or <see cref="long.MaxValue"/> if no read is pending.</summary>
    public long Deadline(long waitingSince, TimeProvider time) =>
        waitingSince == NotWaiting ? long.MaxValue : After(waitingSince, Idle, time);
}
