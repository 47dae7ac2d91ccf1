using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>Tracks whether Kafka clients may still be waiting to reconnect to a node that has restarted. Not thread-safe.</summary>
internal sealed class RecentRestarts
{
    /// <summary>librdkafka's default <c>reconnect.backoff.max.ms</c> of 10 s, plus the end of the node's startup.</summary>
    private static readonly TimeSpan ReconnectTime = TimeSpan.FromSeconds(12);

    private Dictionary<NodeId, NodeIncarnation> _known = [];
    private TimeSpan _reconnectedAt = TimeSpan.MinValue;

    /// <summary>Records the current incarnations. Returns true for <see cref="ReconnectTime"/> after a known node's has changed.</summary>
    public bool Observe(IEnumerable<NodeIncarnation> nodes, TimeSpan now)
    {
        Dictionary<NodeId, NodeIncarnation> current = nodes.ToDictionary(static incarnation => incarnation.Node);
        if (_known.Values.Any(known => current.GetValueOrDefault(known.Node, known) != known))
        {
            _reconnectedAt = now + ReconnectTime;
        }

        _known = current;
        return now < _reconnectedAt;
    }
}
