using Walrus.Cluster;
using Walrus.Storage;

namespace Walrus.Broker.Frontends.Kafka.Records;

/// <summary>How an idempotent batch relates to the earlier batches on its connection.</summary>
internal enum BatchAttempt
{
    /// <summary>The batch is new here. The producer may have an earlier batch in flight to another node.</summary>
    First,

    /// <summary>The batch has failed here before. Producers retry in order, so no earlier batch is in flight.</summary>
    Retry,

    /// <summary>The producer's previous batch is in flight here, or has failed here and will be retried.</summary>
    FollowsUnacknowledged,
}

/// <summary>
/// Tracks the unacknowledged batches of each partition on one connection, to tell a real sequence gap from a batch that has overtaken its
/// predecessor. The latter must not get OUT_OF_ORDER_SEQUENCE_NUMBER, which aborts the Java producer's transaction and makes librdkafka
/// write duplicates. Thread-safe.
/// </summary>
internal sealed class InFlightBatches
{
    private readonly Lock _gate = new();
    private readonly Dictionary<PartitionId, ProducerStamp> _next = [];

    /// <summary>Each partition's unacknowledged batch that was last sent with no predecessor in flight.</summary>
    private readonly Dictionary<PartitionId, ProducerStamp> _first = [];

    /// <summary>Starts tracking a batch.</summary>
    public BatchAttempt Add(PartitionId partition, in ProducerStamp stamp, int count)
    {
        lock (_gate)
        {
            bool followsInFlight = _next.TryGetValue(partition, out ProducerStamp next) && next == stamp;
            _next[partition] = Behind(stamp, count);
            if (followsInFlight)
            {
                return BatchAttempt.FollowsUnacknowledged;
            }

            bool isRetry = _first.TryGetValue(partition, out ProducerStamp first) && first == stamp;
            _first[partition] = stamp;
            return isRetry ? BatchAttempt.Retry : BatchAttempt.First;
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
