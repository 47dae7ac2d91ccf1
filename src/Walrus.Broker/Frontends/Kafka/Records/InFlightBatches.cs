using Walrus.Cluster;
using Walrus.Storage;

namespace Walrus.Broker.Frontends.Kafka.Records;

/// <summary>
/// Tracks the last unacknowledged batch per partition on one connection, to detect when the producer's next batch overtakes it on the way
/// to the leader. That next batch must get a retriable error. After OUT_OF_ORDER_SEQUENCE_NUMBER, librdkafka would bump its producer epoch
/// for all partitions, and its retries would be stored twice. Thread-safe.
/// </summary>
internal sealed class InFlightBatches
{
    private readonly Lock _gate = new();
    private readonly Dictionary<PartitionId, ProducerStamp> _next = [];

    /// <summary>
    /// Starts tracking a batch. Returns true if its sequence number directly follows a batch that is still in flight or has failed.
    /// </summary>
    public bool Add(PartitionId partition, in ProducerStamp stamp, int count)
    {
        lock (_gate)
        {
            bool followsInFlight = _next.TryGetValue(partition, out ProducerStamp next) && next == stamp;
            _next[partition] = Behind(stamp, count);
            return followsInFlight;
        }
    }

    /// <summary>Stops tracking a batch that was acknowledged.</summary>
    public void Acknowledge(PartitionId partition, in ProducerStamp stamp, int count)
    {
        lock (_gate)
        {
            if (_next.TryGetValue(partition, out ProducerStamp next) && next == Behind(stamp, count))
            {
                _ = _next.Remove(partition);
            }
        }
    }

    private static ProducerStamp Behind(in ProducerStamp stamp, int count) => stamp with { First = stamp.First + count };
}
