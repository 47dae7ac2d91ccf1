namespace Walrus;

/// <summary>Exponential backoff with jitter: each delay is shortened by up to half. Not thread-safe.</summary>
/// <param name="min">The initial delay.</param>
/// <param name="max">The maximum delay.</param>
/// <param name="random">Returns a number from 0 to 1.</param>
internal sealed class Backoff(TimeSpan min, TimeSpan max, Func<double> random)
{
    private TimeSpan? _next;

    /// <summary>Returns the next delay. Restarts at the minimum if the last connection <paramref name="wasStable"/>.</summary>
    public TimeSpan Next(bool wasStable = false)
    {
        TimeSpan step = wasStable ? min : _next ?? min;
        _next = step >= max / 2 ? max : step * 2;
        return step * (1 - (random() / 2));
    }

    /// <summary>Resets the delay to the minimum.</summary>
    public void Reset() => _next = null;
}
