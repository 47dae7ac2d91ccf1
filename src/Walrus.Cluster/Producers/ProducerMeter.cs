using System.Diagnostics.Metrics;

namespace Walrus.Cluster.Producers;

/// <summary>What is counted about producers, in the meter <see cref="FailoverLog.MeterName"/>.</summary>
internal sealed class ProducerMeter : IDisposable
{
    private readonly Meter _meter;
    private readonly Counter<long> _forgotten;

    public ProducerMeter(NodeId node)
    {
        _meter = Meters.Of(FailoverLog.MeterName, node);
        _forgotten = _meter.CreateCounter<long>(
            "walrus.producers.forgotten", "{producer}", "Producers that this node evicted within 15 minutes of their last batch, because the partition had too many.");
    }

    public void Forgotten(int producers) => _forgotten.Add(producers);

    public void Dispose() => _meter.Dispose();
}
