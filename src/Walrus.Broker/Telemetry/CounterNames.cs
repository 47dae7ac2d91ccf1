using System.Collections.Concurrent;
using System.Diagnostics.Metrics;

namespace Walrus.Broker.Telemetry;

/// <summary>
/// The counters of our meters, also those that have counted nothing yet, of which OpenTelemetry does not tell. A counter that appears with its first event
/// hides that event: increase() needs a value before it.
/// </summary>
internal sealed class CounterNames : IDisposable
{
    private readonly ConcurrentQueue<Instrument> _counters = new();
    private readonly MeterListener _listener = new();

    public CounterNames(params IReadOnlyList<string> meters)
    {
        _listener.InstrumentPublished = (instrument, _) =>
        {
            if ((instrument is Counter<long> or Counter<double>) && meters.Contains(instrument.Meter.Name, StringComparer.Ordinal))
            {
                _counters.Enqueue(instrument);
            }
        };
        _listener.Start();
    }

    /// <summary>All that have been made so far.</summary>
    public IEnumerable<Instrument> All => _counters;

    public void Dispose() => _listener.Dispose();
}
