namespace Walrus.Client;

/// <summary>
/// Limits the prefetch to what the handlers finish soon, so that a slow consumer does not lock records that others could process. It grows
/// from zero, so that a record that crashes the process fails few others after the restart. Not thread-safe.
/// </summary>
internal sealed class PrefetchWindow(int concurrency, int max)
{
    private const int SamplesMax = 64;
    private static readonly TimeSpan Horizon = TimeSpan.FromMilliseconds(100);

    private double _meanTicks;
    private int _samples;
    private int _prefetch;

    /// <summary>The number of records that the consumer may hold.</summary>
    public int Size => concurrency + _prefetch;

    public void Observe(TimeSpan handlerTime)
    {
        _samples = Math.Min(_samples + 1, SamplesMax);
        _meanTicks += (handlerTime.Ticks - _meanTicks) / _samples;
        _prefetch = (int)Math.Min(Math.Min(_prefetch + 1, max), concurrency * Horizon.Ticks / Math.Max(_meanTicks, 1));
    }

    /// <summary>Stops the prefetch, and forgets the handlers' earlier speed.</summary>
    public void Reset()
    {
        _prefetch = 0;
        _samples = 0;
    }
}
