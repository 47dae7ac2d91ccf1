using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Frontends.Kafka.Librdkafka;

/// <summary>
/// Works around a race in librdkafka, for one connection. A Fetch in flight can deliver records of the next epoch before the response to
/// OffsetForLeaderEpoch arrives. librdkafka then assumes a truncation and reads those records again. To prevent that, the first
/// OffsetForLeaderEpoch request is rejected. librdkafka starts no Fetch until its retry succeeds, so the retry uses its real position.
/// Needed only for an epoch that may be truncated. Thread-safe.
/// </summary>
internal sealed class EpochRequestGuard
{
    /// <summary>
    /// The maximum number of partitions for which a rejection is remembered. A limit is needed because an entry is left over if the
    /// consumer retries on another connection.
    /// </summary>
    private const int PartitionsMax = 10_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<PartitionId, int> _newestWhenRejected = [];

    /// <summary>
    /// Whether to reject an OffsetForLeaderEpoch request, which makes librdkafka retry. The first request for a partition is rejected. The
    /// retry is accepted, unless it names an epoch that began after the rejection.
    /// </summary>
    public bool Reject(PartitionId partition, int epoch, int newest)
    {
        lock (_gate)
        {
            if (_newestWhenRejected.Remove(partition, out int then) && epoch <= then)
            {
                return false;
            }

            return _newestWhenRejected.Count < PartitionsMax && _newestWhenRejected.TryAdd(partition, newest);
        }
    }

    /// <summary>Call for a request that needs no rejection. Otherwise the next failover's first request could count as the retry.</summary>
    public void Forget(PartitionId partition)
    {
        lock (_gate)
        {
            _ = _newestWhenRejected.Remove(partition);
        }
    }
}
