using System.Diagnostics.Metrics;

namespace Walrus.Cluster.Producers;

internal sealed class ProducerMeter(NodeId node) : IDisposable
{
    private readonly Counter<long> _forgotten = Meters.Of(FailoverLog.MeterName, node).CreateCounter<long>(
        "walrus.producers.forgotten",
        "{producer}",
        "Producers that this node evicted within 15 minutes of their last batch, because the partition had too many.");

    public void Forgotten(int producers) => _forgotten.Add(producers);

    public void Dispose() => _forgotten.Meter.Dispose();
}
