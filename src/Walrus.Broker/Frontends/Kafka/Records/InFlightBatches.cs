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

    /// <summary>Each partition's unacknowledged batch that was last sent with no predecessor in flight.</summary>
    private readonly Dictionary<PartitionId, ProducerStamp> _first = [];

    /// <summary>
    /// True for librdkafka. After a leader change, its thread for the new leader can send the next batch before its thread for the old
    /// leader has queued a failed batch again. Only a retry proves that the producer has no earlier batch.
    /// </summary>
    public bool MaySkipBatches { get; set; }

    /// <summary>
    /// Starts tracking a batch. Returns true if the producer may still have to send or retry an earlier batch. The leader must then not
    /// take this one as the producer's first, and a sequence error must be retriable.
    /// </summary>
    public bool Add(PartitionId partition, in ProducerStamp stamp, int count)
    {
        lock (_gate)
        {
            bool followsInFlight = _next.TryGetValue(partition, out ProducerStamp next) && next == stamp;
            _next[partition] = Behind(stamp, count);
            if (followsInFlight || !MaySkipBatches)
            {
                return followsInFlight;
            }

            bool isRetry = _first.TryGetValue(partition, out ProducerStamp first) && first == stamp;
            _first[partition] = stamp;
            return !isRetry;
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

            if (_first.TryGetValue(partition, out ProducerStamp first) && first == stamp)
            {
                _ = _first.Remove(partition);
            }
        }
    }

    private static ProducerStamp Behind(in ProducerStamp stamp, int count) => stamp with { First = stamp.First + count };
}
