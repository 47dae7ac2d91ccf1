using Walrus.Cluster;
using Walrus.Storage;

namespace Walrus.Broker.Frontends.Kafka.Records;

/// <summary>
/// The last batch that a connection has sent to each partition, until it is acknowledged. A leader may see the batch behind it first, or alone. That is no
/// gap in the producer's numbers, and must not be answered as one: librdkafka then begins a new epoch in all its partitions, and batches that it sends again
/// are stored twice. Thread-safe.
/// </summary>
internal sealed class InFlightBatches
{
    private readonly Lock _gate = new();
    private readonly Dictionary<PartitionId, ProducerStamp> _next = [];

    /// <summary>Notes a batch. True when it continues one that is still on its way, or has failed.</summary>
    public bool Add(PartitionId partition, in ProducerStamp stamp, int count)
    {
        lock (_gate)
        {
            bool followsOpen = _next.TryGetValue(partition, out ProducerStamp next) && next == stamp;
            _next[partition] = Behind(stamp, count);
            return followsOpen;
        }
    }

    /// <summary>The batch is stored.</summary>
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
