using Walrus.Cluster;
using Walrus.Cluster.Metadata;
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

    /// <summary>The producer's last result here was OUT_OF_ORDER_SEQUENCE_NUMBER, so its sequence gap is real.</summary>
    AfterGap,
}

/// <summary>
/// Tracks the unacknowledged batches of each partition on one connection, to tell a real sequence gap from a batch that has overtaken its
/// predecessor. The latter must not get OUT_OF_ORDER_SEQUENCE_NUMBER, which aborts the Java producer's transaction and makes librdkafka
/// write duplicates. Thread-safe.
/// </summary>
internal sealed class InFlightBatches
{
    /// <summary>Bounds the failed batches that are never retried on this connection. A forgotten batch needs one more retry.</summary>
    public const int FailedBatchesMax = 4096;

    private readonly Lock _gate = new();
    private readonly Dictionary<PartitionId, ProducerStamp> _next = [];

    /// <summary>
    /// The unacknowledged batches that were sent with no predecessor in flight. A partition can have several, because @platformatic/kafka
    /// retries each batch separately.
    /// </summary>
    private readonly HashSet<(PartitionId Partition, ProducerStamp Stamp)> _attempted = [];
    private readonly Dictionary<PartitionId, (ProducerId Id, ProducerEpoch Epoch)> _gaps = [];

    /// <summary>Starts tracking a batch.</summary>
    public BatchAttempt Add(PartitionId partition, in ProducerStamp stamp, int count)
    {
        lock (_gate)
        {
            bool followsInFlight = _next.TryGetValue(partition, out ProducerStamp next) && next == stamp;
            _next[partition] = Behind(stamp, count);
            if (HasGap(partition, stamp))
            {
                return BatchAttempt.AfterGap;
            }

            if (followsInFlight)
            {
                return BatchAttempt.FollowsUnacknowledged;
            }

            if (_attempted.Count > _next.Count + FailedBatchesMax)
            {
                _attempted.Clear();
            }

            return _attempted.Add((partition, stamp)) ? BatchAttempt.First : BatchAttempt.Retry;
        }
    }

    /// <summary>Records that a batch got an error. <paramref name="isGap"/> is true for OUT_OF_ORDER_SEQUENCE_NUMBER.</summary>
    public void Fail(PartitionId partition, in ProducerStamp stamp, bool isGap)
    {
        lock (_gate)
        {
            if (isGap)
            {
                _gaps[partition] = (stamp.Id, stamp.Epoch);
            }
            else
            {
                ForgetGap(partition, stamp);
            }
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

            _ = _attempted.Remove((partition, stamp));
            ForgetGap(partition, stamp);
        }
    }

    private static ProducerStamp Behind(in ProducerStamp stamp, int count) => stamp with { First = stamp.First + count };

    private bool HasGap(PartitionId partition, in ProducerStamp stamp) =>
        _gaps.TryGetValue(partition, out (ProducerId, ProducerEpoch) producer) && producer == (stamp.Id, stamp.Epoch);

    private void ForgetGap(PartitionId partition, in ProducerStamp stamp)
    {
        if (HasGap(partition, stamp))
        {
            _ = _gaps.Remove(partition);
        }
    }
}
