using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster.Queues;

/// <summary>
/// A group's delivery state for all partitions. Takes ownership of the committed state <paramref name="logged"/>, which is null for a new
/// group. Not thread-safe.
/// </summary>
internal sealed class QueueDeliveries(QueueState? logged)
{
    private readonly Dictionary<PartitionNumber, Deliveries> _parts = logged?.Partitions.Where(static part => !part.Value.Failures.IsEmpty)
        .ToDictionary(static part => part.Key, static part => new Deliveries(part.Value)) ?? [];

    private List<(long Member, TopicId Cause, TimeSpan Until)> _pauses = [];
    private QueueState? _state = logged;

    /// <summary>True if the group exists or its creation is being written.</summary>
    public bool IsCreated => _state is not null;

    /// <summary>
    /// Incremented by a seek, a deletion or a new policy, so that records being collected for a consumer at that moment are discarded.
    /// </summary>
    public int Version { get; private set; }

    /// <inheritdoc cref="Deliveries.Policy"/>
    public RetryPolicy? Policy { get; private set; }

    public IReadOnlyDictionary<PartitionNumber, Deliveries> Partitions => _parts;

    public bool HasLastAttempts => _parts.Values.Any(static part => part.Failed.LastAttempts.Count > 0);

    public bool HasPauses => _pauses.Count > 0;

    public bool HasDead => _parts.Values.Any(static part => part.Failed.Dead.Count > 0);

    /// <summary>The number of records leased to consumers.</summary>
    public int InFlight => _parts.Values.Sum(part => part.InFlight);

    public Dictionary<PartitionNumber, int> InFlightByPartition =>
        _parts.ToDictionary(static part => part.Key, static part => part.Value.InFlight);

    /// <inheritdoc cref="Deliveries.Tracked"/>
    public int Tracked => _parts.Values.Sum(part => part.Tracked);

    public bool HasUnfinishedDeliveries => _parts.Values.Any(static part => part.InFlight + part.Returned > 0);

    public bool OrdersByKey => Policy is { OrdersByKey: true };

    public bool IsPaused => Policy is { IsPaused: true };

    /// <inheritdoc cref="KeyOrder.CachedBytes"/>
    public long CachedBytes => OrdersByKey ? _parts.Values.Sum(static part => part.Order!.CachedBytes) : 0;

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
                partition, part = new Deliveries(_state?.Of(partition) ?? new QueueProgress(default, new AckedOffsets(Offset.Zero))));
            part.Policy = Policy;
        }

        return part;
    }

    /// <summary>True if the offset is below <see cref="Deliveries.Next"/>. Creates no state for an unknown partition.</summary>
    public bool HasPassed(PartitionNumber partition, Offset at) => _parts.TryGetValue(partition, out Deliveries? part) && at < part.Next;

    /// <summary>
    /// Returns how many more records of a partition an ordered queue may scan. Half of the queue's limit is reserved in equal shares, so
    /// that the blocked keys of some partitions cannot stop the others.
    /// </summary>
    public int ScanCapacity(Deliveries part, int partitions)
    {
        (int free, int share) = (QueueLimits.InFlightMax - Tracked, QueueLimits.InFlightMax / 2 / partitions);
        return Math.Min(Math.Min(part.Room, free), Math.Max(free - (share * (partitions - 1)), share - part.Tracked));
    }

    public void Configure(RetryPolicy? policy)
    {
        if (policy != Policy)
        {
            Policy = policy;
            Version++;
            foreach (Deliveries part in _parts.Values)
            {
                part.Policy = policy;
            }
        }
    }

    /// <summary>
    /// True if a share consumer must first settle what it holds. It fetches from several brokers at once, so a last attempt that is alone
    /// in its response could still meet a poison record in the consumer.
    /// </summary>
    public bool MustWait(long member) => member != 0
        && (Holds(member, isLastAttempt: true) || (HasLastAttempts && HoldsAny(member)) || _pauses.Exists(pause => pause.Member == member));

    /// <summary>Makes a share consumer wait while it holds a last attempt of the topic <paramref name="cause"/>.</summary>
    public void Pause(long member, TopicId cause, TimeSpan until)
    {
        _pauses.RemoveAll(pause => (pause.Member, pause.Cause) == (member, cause));
        _pauses.Add((member, cause, until));
    }

    public bool HoldsAny(long member) => member != 0 && (Holds(member, isLastAttempt: false) || Holds(member, isLastAttempt: true));

    /// <inheritdoc cref="Deliveries.Inherit"/>
    public void Inherit(QueueDeliveries before)
    {
        Configure(before.Policy);
        _pauses = [.. before._pauses];
        foreach ((PartitionNumber partition, Deliveries part) in before._parts)
        {
            Of(partition).Inherit(part);
        }
    }

    /// <inheritdoc cref="Deliveries.Expire"/>
    public bool Expire(TimeSpan now)
    {
        bool hasAny = _pauses.RemoveAll(pause => pause.Until <= now) > 0;
        foreach (Deliveries part in _parts.Values)
        {
            hasAny |= part.Expire(now);
        }

        return hasAny;
    }

    /// <summary>
    /// Marks the group as existing from the logical time <paramref name="stamp"/>. Keeps the positions reached while looking for its first
    /// records, which may already be past deleted offsets.
    /// </summary>
    public void Create(DeliveryStamp stamp)
    {
        _state = new QueueState(stamp);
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

    private bool Holds(long member, bool isLastAttempt) => _parts.Values.Any(part => part.Locks.Holds(member, isLastAttempt));
}
