using System.Collections.Concurrent;

namespace Walrus.Broker.Frontends.Kafka.Topics;

/// <summary>
/// Keeps an unreachable node in the broker list for a grace period. Clients discard all state for a broker that leaves the list, which
/// stalls librdkafka for a second. A listed broker that leads no partition costs them nothing. Thread-safe.
/// </summary>
internal sealed class RecentNodes(TimeProvider time)
{
    /// <summary>The grace period, equal to Kafka's default <c>broker.session.timeout.ms</c>.</summary>
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(9);

    private readonly ConcurrentDictionary<NodeId, long> _silentSince = new();

    /// <summary>Whether to list the node, given its current liveness.</summary>
    public bool Has(NodeId node, bool isLive)
    {
        if (isLive)
        {
            _ = _silentSince.TryRemove(node, out _);
            return true;
        }

        return time.GetElapsedTime(_silentSince.GetOrAdd(node, time.GetTimestamp())) < SilenceMax;
    }
}
