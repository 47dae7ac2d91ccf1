using System.Collections.Immutable;
using Walrus.Cluster;
using Walrus.Cluster.Queues;

namespace Walrus.Broker.Frontends.Kafka.Shares;

/// <summary>The records that a share session has acquired from one topic, and when their locks expire. Thread-safe.</summary>
internal sealed class HeldRecords
{
    private readonly Lock _gate = new();
    private readonly Dictionary<Position, (DeliveryStamp Stamp, TimeSpan Until)> _held = [];
    private TimeSpan _pruneAt;

    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _held.Count;
            }
        }
    }

    /// <summary>Returns an expiry time of zero for a record that is not held.</summary>
    public (DeliveryStamp Stamp, TimeSpan Until) Find(int partition, long offset)
    {
        lock (_gate)
        {
            _ = _held.TryGetValue(new(partition, offset), out (DeliveryStamp, TimeSpan) held);
            return held;
        }
    }

    public void Add(ImmutableArray<QueueDelivery> deliveries, TimeSpan now, TimeSpan lockDuration)
    {
        lock (_gate)
        {
            if (now >= _pruneAt)
            {
                _pruneAt = now + lockDuration;
                foreach ((Position expired, _) in _held.Where(one => one.Value.Until < now))
                {
                    _ = _held.Remove(expired);
                }
            }

            _ = _held.EnsureCapacity(deliveries.Length);
            foreach ((DeliveryReceipt receipt, _, _) in deliveries)
            {
                _held[Position.Of(receipt)] = (receipt.Stamp, now + lockDuration);
            }
        }
    }

    /// <summary>
    /// Removes the deliveries, or renews those that are not late. Keeps a newer delivery, which a concurrent fetch can acquire as soon
    /// as the record is released.
    /// </summary>
    public void Settle(ImmutableArray<DeliveryReceipt> receipts, ImmutableArray<DeliveryReceipt> late, TimeSpan? renewedUntil)
    {
        lock (_gate)
        {
            foreach (DeliveryReceipt receipt in receipts)
            {
                Position position = Position.Of(receipt);
                if (_held.TryGetValue(position, out (DeliveryStamp Stamp, TimeSpan) held) && held.Stamp == receipt.Stamp
                    && _held.Remove(position) && renewedUntil is { } until && !late.Contains(receipt))
                {
                    _held.Add(position, (receipt.Stamp, until));
                }
            }

            // The session's memory is counted by records, so an idle one must not keep the table of its largest fetch.
            if (_held.Count < _held.Capacity / 4)
            {
                _held.TrimExcess();
            }
        }
    }

    /// <summary>Removes the records of some partitions, and returns their receipts in order.</summary>
    public ImmutableArray<DeliveryReceipt> Remove(Predicate<int> ofPartition)
    {
        lock (_gate)
        {
            ImmutableArray<DeliveryReceipt> receipts =
            [
                .. from one in _held
                   where ofPartition(one.Key.Partition)
                   orderby one.Key.Partition, one.Key.Offset
                   select new DeliveryReceipt(new PartitionNumber(one.Key.Partition), new Offset(one.Key.Offset), one.Value.Stamp),
            ];
            Settle(receipts, late: [], renewedUntil: null);
            return receipts;
        }
    }

    private readonly record struct Position(int Partition, long Offset)
    {
        public static Position Of(in DeliveryReceipt receipt) => new(receipt.Partition.Value, receipt.Offset.Value);
    }
}
