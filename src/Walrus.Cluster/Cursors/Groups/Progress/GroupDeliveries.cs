using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// A group's delivery state for all partitions. Takes ownership of the committed state <paramref name="logged"/>, which is null for a new
/// group. Not thread-safe.
/// </summary>
internal sealed class GroupDeliveries(GroupState? logged)
{
    private readonly Dictionary<PartitionNumber, Deliveries> _parts = [];
    private GroupState? _state = logged;

    /// <summary>True if the group exists or its creation is being written.</summary>
    public bool IsCreated => _state is not null;

    /// <summary>
    /// Incremented when the group seeks or is deleted, so that records being collected for a consumer at that moment are discarded.
    /// </summary>
    public int Version { get; private set; }

    /// <summary>The number of records leased to consumers.</summary>
    public int InFlight => _parts.Values.Sum(part => part.InFlight);

    public Dictionary<PartitionNumber, int> InFlightByPartition =>
        _parts.ToDictionary(static part => part.Key, static part => part.Value.InFlight);

    /// <summary>The number of records in flight or awaiting redelivery.</summary>
    public int Tracked => _parts.Values.Sum(part => part.InFlight + part.Returned);

    /// <summary>The earliest visibility deadline, or null if nothing is in flight.</summary>
    public TimeSpan? NextEnd => _parts.Values.Min(part => part.NextEnd);

    /// <summary>The partitions that have committed or in-memory state.</summary>
    public IEnumerable<PartitionNumber> Known =>
        _parts.Keys.Concat(_state?.Partitions.Keys ?? Enumerable.Empty<PartitionNumber>()).Distinct().Order();

    /// <summary>Gets or creates a partition's delivery state.</summary>
    public Deliveries Of(PartitionNumber partition)
    {
        if (!_parts.TryGetValue(partition, out Deliveries? part))
        {
            _parts.Add(
                partition, part = new Deliveries(_state?.Of(partition) ?? new GroupProgress(default, new AckedOffsets(Offset.Zero))));
        }

        return part;
    }

    /// <inheritdoc cref="Deliveries.Inherit"/>
    public void Inherit(GroupDeliveries before)
    {
        foreach ((PartitionNumber partition, Deliveries part) in before._parts)
        {
            Of(partition).Inherit(part);
        }
    }

    /// <summary>Queues timed-out records for redelivery.</summary>
    public void Expire(TimeSpan now)
    {
        foreach (Deliveries part in _parts.Values)
        {
            part.Expire(now);
        }
    }

    /// <summary>
    /// Marks the group as existing from the logical time <paramref name="stamp"/>. Keeps the positions reached while looking for its first
    /// records, which may already be past deleted offsets.
    /// </summary>
    public void Create(DeliveryStamp stamp)
    {
        _state = new GroupState(stamp);
        foreach (Deliveries part in _parts.Values)
        {
            part.Era = stamp;
        }
    }

    /// <summary>Acknowledges the ranges, regardless of which consumers hold their records.</summary>
    public void Acknowledge(in AckedPart done)
    {
        foreach (OffsetRange range in done.Ranges)
        {
            Of(done.Partition).Acknowledge(range);
        }
    }

    /// <summary>Sets the group's position in a partition. Creates the group if it does not exist.</summary>
    public void Place(PartitionNumber partition, Offset position, DeliveryStamp stamp)
    {
        if (!IsCreated)
        {
            Create(stamp);
        }

        Of(partition).Place(position, stamp);
        Version++;
    }

    public void Drop()
    {
        _parts.Clear();
        _state = null;
        Version++;
    }
}
