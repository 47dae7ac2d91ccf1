using System.Collections.Concurrent;

namespace Walrus.Broker.Frontends.Kafka.Topics;

/// <summary>
/// Which nodes Kafka's clients are told of: those that answer, and those that have only just fallen silent. A client gives up all that it has with a broker
/// that is not in the list any more, and librdkafka stands still for a second then; one that merely does not answer costs it nothing, because its partitions
/// are named with another node. Thread-safe.
/// </summary>
internal sealed class RecentNodes(TimeProvider time)
{
    /// <summary>How long a silent node stays in the list: Kafka's <c>broker.session.timeout.ms</c>.</summary>
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(9);

    private readonly ConcurrentDictionary<NodeId, long> _silentSince = new();

    /// <summary>Whether a node is in the list, given whether it answers now.</summary>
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
