using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Frontends.Kafka.Fetching;

/// <summary>
/// Prevents redirect loops on one connection. A consumer that returns after a redirect could not use the preferred replica, so this node
/// serves it for a while. Thread-safe.
/// </summary>
internal sealed class RecentRedirects
{
    /// <summary>The interval at which all redirects are forgotten.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private readonly Dictionary<PartitionId, (NodeId Target, int ClientEpoch)> _sent = [];
    private long _clearedAt;

    /// <summary>
    /// Records a redirect, or returns false if it repeats the last one. A new leader epoch of the client allows a repeat, because the Java
    /// consumer ignores a replica that its metadata does not list yet.
    /// </summary>
    public bool TryAdd(PartitionId partition, NodeId target, int clientEpoch, TimeProvider time)
    {
        lock (_gate)
        {
            if (_sent.Count == 0 || time.GetElapsedTime(_clearedAt) >= Interval)
            {
                _sent.Clear();
                _clearedAt = time.GetTimestamp();
            }

            bool isNew = _sent.GetValueOrDefault(partition) != (target, clientEpoch);
            _sent[partition] = (target, clientEpoch);
            return isNew;
        }
    }
}
