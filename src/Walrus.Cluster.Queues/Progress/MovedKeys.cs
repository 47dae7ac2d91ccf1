using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Queues;

/// <summary>
/// Keeps each key's order across partitions, for one search in a topic that has gained partitions
/// (docs/internals/decisions/0055-key-order.md). A record waits for the older records of its key in all partitions. No I/O.
/// </summary>
/// <param name="growth">The last addition. The records below its end offsets are older than all others, whatever their timestamps.</param>
/// <param name="cutoff">No record after this time was written for the earlier number of partitions.</param>
internal sealed class MovedKeys(TopicGrowth growth, EntryTimestamp cutoff)
{
    /// <summary>Twice the time for which a Kafka producer keeps its metadata by default.</summary>
    public static readonly TimeSpan StaleProducerTime = TimeSpan.FromMinutes(10);

    private readonly Dictionary<PartitionNumber, (KeyOrder Order, Offset End)> _parts = [];

    /// <summary>No partition has an unscanned record before this rank, provided that its timestamps ascend.</summary>
    private Rank _scannedUntil = new(IsAfterGrowth: true, new(long.MaxValue));

    /// <summary>True if no record from before the cutoff is unfinished.</summary>
    public bool HaveSettled =>
        HasScannedPastCutoff && !_parts.Any(part => part.Value.Order.HasRecord(below: growth.EndOf(part.Key), orUntil: cutoff));

    private bool HasScannedPastCutoff => new Rank(IsAfterGrowth: true, cutoff).Precedes(_scannedUntil);

    /// <summary>Adds a partition. The caller must add all of them.</summary>
    /// <param name="partition">Its number.</param>
    /// <param name="order">Its scanned records.</param>
    /// <param name="end">Only the records below this offset were scanned before the other partitions' ends were read.</param>
    /// <param name="isAtEnd">True if the scan has reached the partition's end.</param>
    public void Add(PartitionNumber partition, KeyOrder order, Offset end, bool isAtEnd)
    {
        _parts[partition] = (order, end);
        Rank unscanned = RankOf(partition, end, order.Latest);
        if (!isAtEnd && unscanned.Precedes(_scannedUntil))
        {
            _scannedUntil = unscanned;
        }
    }

    /// <summary>Takes a record that is the first of its key in its own partition.</summary>
    public bool MayDeliver(PartitionNumber partition, KeyOrder order, Offset at)
    {
        if (order.Describe(at) is not ({ } key, var time))
        {
            return true;
        }

        Rank rank = RankOf(partition, at, time);
        bool mayMissOlder = _scannedUntil.Precedes(rank) && !HasScannedPastCutoff;
        if (mayMissOlder || !_parts.TryGetValue(partition, out (KeyOrder Order, Offset End) own) || at >= own.End)
        {
            return false;
        }

        foreach ((PartitionNumber other, (KeyOrder records, _)) in _parts)
        {
            if (other == partition || records.FindFirst(key) is not var (firstAt, firstTime, isDelivered))
            {
                continue;
            }

            Rank first = RankOf(other, firstAt, firstTime);
            if (isDelivered || first.Precedes(rank) || (first == rank && other.Value < partition.Value))
            {
                return false;
            }
        }

        return true;
    }

    private Rank RankOf(PartitionNumber partition, Offset at, EntryTimestamp time) => new(at >= growth.EndOf(partition), time);

    private readonly record struct Rank(bool IsAfterGrowth, EntryTimestamp Time)
    {
        public bool Precedes(Rank other) => IsAfterGrowth == other.IsAfterGrowth ? Time < other.Time : other.IsAfterGrowth;
    }
}
