namespace Walrus.Cli.Bench.Run;

/// <summary>The measurement interval after the warm-up, in clock timestamps. Thread-safe.</summary>
internal sealed class BenchWindow
{
    /// <summary>How long to wait for outstanding responses after a run. Later responses count as missing.</summary>
    public static readonly TimeSpan DrainMax = TimeSpan.FromSeconds(10);

    private readonly TimeProvider _time;
    private long _ends;

    public BenchWindow(TimeProvider time, TimeSpan warmUp, TimeSpan measured)
    {
        _time = time;
        Starts = time.GetTimestamp();
        Begins = Starts + TicksOf(warmUp);
        _ends = Begins + TicksOf(measured);
    }

    /// <summary>The start of the warm-up.</summary>
    public long Starts { get; }

    /// <summary>The start of the measurement (inclusive).</summary>
    public long Begins { get; }

    /// <summary>The end of the measurement (exclusive). <see cref="Close"/> can make it earlier.</summary>
    public long Ends => Volatile.Read(ref _ends);

    public TimeSpan Length => Ends <= Begins ? TimeSpan.Zero : _time.GetElapsedTime(Begins, Ends);

    /// <summary>Whether a timestamp is within the measurement.</summary>
    public bool Contains(long timestamp) => timestamp >= Begins && timestamp < Ends;

    /// <summary>Whether the grace period has ended in which in-flight operations may complete after the measurement.</summary>
    public bool IsDrained(long now) => now > Ends + TicksOf(DrainMax);

    /// <summary>Ends the measurement early.</summary>
    public void Close() => Interlocked.Exchange(ref _ends, Math.Min(Ends, _time.GetTimestamp()));

    private long TicksOf(TimeSpan time) => (long)(time.TotalSeconds * _time.TimestampFrequency);
}
