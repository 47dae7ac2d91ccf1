using System.Collections.Concurrent;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Node.Clustering;

/// <summary>
/// Keeps an unreachable node in Kafka's broker list for a grace period. Clients discard all state for a broker that leaves the list, which
/// stalls librdkafka for a second. A listed broker that leads no partition costs them nothing. Thread-safe.
/// </summary>
internal sealed class RecentNodes(TimeProvider time)
{
    /// <summary>The grace period, equal to Kafka's default <c>broker.session.timeout.ms</c>.</summary>
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(9);

    /// <summary>The grace period of a node that needed no failover, as after a controlled shutdown.</summary>
    private static readonly TimeSpan HandedOverSilenceMax = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<NodeId, Silence> _silences = new();

    /// <summary>Starts or ends each node's grace period. Call it when a peer connects or disconnects. Does not block.</summary>
    public void Observe(ClusterMetadata state, Func<NodeId, bool> isLive)
    {
        foreach (NodeId node in state.Nodes.Keys)
        {
            _ = Track(node, isLive(node), state);
        }
    }

    /// <summary>Whether to list the node, given its current liveness.</summary>
    public bool Has(NodeId node, bool isLive, ClusterMetadata state)
    {
        if (Track(node, isLive, state) is not { } silence)
        {
            return true;
        }

        TimeSpan elapsed = time.GetElapsedTime(silence.Since);
        return elapsed < HandedOverSilenceMax || (elapsed < SilenceMax && NeededFailover(node, silence.State, state));
    }

    /// <summary>
    /// Whether the node left a partition without a leader. The last rollovers of a controlled shutdown can reach this node's metadata after
    /// the disconnect, so <paramref name="before"/> alone does not tell.
    /// </summary>
    private static bool NeededFailover(NodeId node, ClusterMetadata before, ClusterMetadata now) => before.Partitions().Any(led =>
        led.Partition.Last is var last && last.Leader.Node == node
        && now.FindPartition(led.Id)?.Find(last.Number) is { } segment && (!segment.IsSealed || segment.Epoch != last.Epoch));

    private Silence? Track(NodeId node, bool isLive, ClusterMetadata state)
    {
        if (isLive)
        {
            _ = _silences.TryRemove(node, out _);
            return null;
        }

        Silence silence = _silences.GetOrAdd(node, new Silence(time.GetTimestamp(), state));
        if (!ReferenceEquals(silence.State, ClusterMetadata.Empty) && time.GetElapsedTime(silence.Since) >= SilenceMax)
        {
            _ = _silences.TryUpdate(node, silence with { State = ClusterMetadata.Empty }, silence); // Releases the old metadata.
        }

        return silence;
    }

    private sealed record Silence(long Since, ClusterMetadata State);
}
