using System.Collections.Concurrent;
using System.Diagnostics.Metrics;

namespace Walrus.Broker.Telemetry;

/// <summary>
/// Tracks all counters, so that unused ones can be exported as 0. OpenTelemetry omits them, and Prometheus's increase() would then miss the
/// first event.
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

    public IEnumerable<Instrument> All => _counters;

    public void Dispose() => _listener.Dispose();
}
