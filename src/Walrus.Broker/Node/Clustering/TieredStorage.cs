using Microsoft.Extensions.Logging;
using Walrus.Cluster;

namespace Walrus.Broker.Node.Clustering;

/// <summary>A node's access to its object store, which reads and the <see cref="TierController"/> share.</summary>
internal sealed class TieredStorage : IDisposable
{
    public TieredStorage(TierOptions options, IClusterView view, NodeDependencies context)
    {
        Options = options;
        Log = new TierLog(context.Logging.CreateLogger<TierController>(), view.Meters);
        Reader = new RemoteSegmentReader(view, options, Log, context.Time);
        Log.Meter.CreateObservableGauge(
            "walrus.tier.cache", () => Reader.CachedBytes, "By", "Memory used to cache segments read from tiered storage.");
    }

    public TierOptions Options { get; }

    public TierLog Log { get; }

    public RemoteSegmentReader Reader { get; }

    public void Dispose()
    {
        Reader.Dispose();
        Log.Dispose();
    }
}
