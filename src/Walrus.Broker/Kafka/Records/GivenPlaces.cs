using Walrus.Cluster;

namespace Walrus.Broker.Kafka.Records;

/// <summary>
/// From where a connection was last given entries of each partition. A consumer may ask where its epoch ended while its Fetch is on the way, and get the next
/// epoch's entries first. librdkafka then takes the answer for a truncation, and reads those entries again. Not thread-safe: a connection carries out these
/// requests one after the other.
/// </summary>
internal sealed class GivenPlaces
{
    /// <summary>Bounds what stays of topics that were deleted.</summary>
    private const int PartitionsMax = 10_000;

    private readonly Dictionary<PartitionId, Offset> _from = [];

    /// <summary>A Fetch gives entries from <paramref name="from"/> on.</summary>
    public void Note(PartitionId partition, Offset from)
    {
        if (_from.Count >= PartitionsMax)
        {
            _from.Clear();
        }

        _from[partition] = from;
    }

    /// <summary>Whether the last entries that were given lie just behind <paramref name="end"/>. True once, so a client that asks again gets its answer.</summary>
    public bool TakeOvertaking(PartitionId partition, Offset end) => _from.TryGetValue(partition, out Offset from) && from == end && _from.Remove(partition);
}
