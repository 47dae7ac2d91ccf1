using Walrus.Broker.Node.Clustering;

namespace Walrus.Broker.Node;

/// <summary>Where the node is between its start and its stop, for probes.</summary>
internal sealed class LifecycleState(NodeStore store, ClusterNodeHandle cluster)
{
    private volatile bool _isStopping;

    /// <summary>What the health endpoints answer now.</summary>
    public NodeHealth Health => NodeHealth.Of(
        store.Engine?.State, cluster.Part is not null, _isStopping, store.Engine?.Failure?.Message ?? cluster.Failure, cluster.Part?.Isolation);

    /// <summary>When the first of the certificates of its ports expires; null without one.</summary>
    public Func<DateTimeOffset?> CertificateExpires { get; set; } = static () => null;

    /// <summary>From here on the node is not ready.</summary>
    public void BeginStopping() => _isStopping = true;
}
