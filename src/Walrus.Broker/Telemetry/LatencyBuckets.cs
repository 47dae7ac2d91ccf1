using System.Numerics;

namespace Walrus.Broker.Telemetry;

/// <summary>Counts durations in buckets that divide each power of two of microseconds into four. Thread-safe.</summary>
internal sealed class LatencyBuckets
{
    public const int Count = 96;

    private const int MicrosecondsMax = (1 << 26) - 1;

    private readonly long[] _counts = new long[Count];

    /// <summary>Returns the upper bound of the quantile's bucket in milliseconds, or null if all buckets are empty.</summary>
    public static double? QuantileOf(long[] counts, double quantile)
    {
        long rest = (long)Math.Ceiling(counts.Sum() * quantile);
        int bucket = rest == 0 ? -1 : Array.FindIndex(counts, count => (rest -= count) <= 0);
        return bucket < 0 ? null : ((5L + (bucket % 4)) << (bucket / 4)) / 1_000.0;
    }

    public void Add(TimeSpan duration)
    {
        uint microseconds = (uint)Math.Clamp(duration.Ticks / TimeSpan.TicksPerMicrosecond, 4, MicrosecondsMax);
        int shift = BitOperations.Log2(microseconds) - 2;
        _ = Interlocked.Increment(ref _counts[(4 * shift) + ((microseconds >> shift) % 4)]);
    }

    public long[] Snapshot() => [.. _counts];
}
