using System.Numerics;

namespace Walrus.Cli.Bench.Latency;

/// <summary>
/// A fixed-size, HdrHistogram-style latency histogram with 2^bits buckets per power of two. Quantiles are rounded up, with a relative error
/// below 2^-bits. Recording is thread-safe and does not allocate.
/// </summary>
internal sealed class LatencyHistogram
{
    /// <summary>Highest latency that the histogram resolves.</summary>
    public static readonly TimeSpan LatencyMax = TimeSpan.FromMinutes(2);

    /// <summary>
    /// The histogram precision for reported percentiles. Values are overestimated by less than 0.8 %, and a histogram takes 30 KB.
    /// </summary>
    public const int PreciseBits = 7;

    /// <summary>
    /// The histogram precision for each time interval of a latency plot. Values are overestimated by less than 7 %, and a histogram takes 4
    /// KB.
    /// </summary>
    public const int CoarseBits = 4;

    private readonly int _bits;
    private readonly long[] _counts;
    private long _max;

    public LatencyHistogram(int bits)
    {
        _bits = bits;
        _counts = new long[IndexOf(LatencyMax.Ticks) + 1];
    }

    public long Count => _counts.Sum();

    /// <summary>The exact maximum, or zero if empty.</summary>
    public TimeSpan Max => TimeSpan.FromTicks(Volatile.Read(ref _max));

    /// <summary>
    /// Records a latency. Values outside the range from zero to <see cref="LatencyMax"/> count in the first or last bucket.
    /// </summary>
    public void Record(TimeSpan latency)
    {
        var ticks = Math.Max(0, latency.Ticks);
        Interlocked.Increment(ref _counts[IndexOf(Math.Min(ticks, LatencyMax.Ticks))]);
        var max = Volatile.Read(ref _max);
        while (ticks > max)
        {
            var seen = Interlocked.CompareExchange(ref _max, ticks, max);
            if (seen == max)
            {
                break;
            }

            max = seen;
        }
    }

    /// <summary>Returns the latency at quantile <paramref name="share"/> (0 to 1), or zero if the histogram is empty.</summary>
    public TimeSpan AtQuantile(double share)
    {
        var left = Math.Max(1, (long)Math.Ceiling(Count * share));
        for (var index = 0; index < _counts.Length; index++)
        {
            left -= _counts[index];
            if (left <= 0)
            {
                return TimeSpan.FromTicks(Math.Min(HighestOf(index), Volatile.Read(ref _max)));
            }
        }

        return Max;
    }

    // The most significant bits select the bucket. Values below 2^(bits+1) are exact.
    private int IndexOf(long ticks)
    {
        var shift = Math.Max(0, BitOperations.Log2((ulong)ticks) - _bits);
        return (shift << _bits) + (int)(ticks >> shift);
    }

    private long HighestOf(int index)
    {
        var shift = Math.Max(0, (index >> _bits) - 1);
        return ((index - ((long)shift << _bits) + 1) << shift) - 1;
    }
}
