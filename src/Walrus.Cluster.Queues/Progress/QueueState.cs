using System.Collections.Immutable;

namespace Walrus.Cluster.Queues;

/// <summary>A group's committed state.</summary>
internal sealed record QueueState(DeliveryStamp Created)
{
    /// <summary>The committed progress per partition. In an omitted partition, the group is at the log start.</summary>
    public Dictionary<PartitionNumber, QueueProgress> Partitions { get; private init; } = [];

    public QueueProgress Of(PartitionNumber partition) =>
        Partitions.TryGetValue(partition, out QueueProgress? progress)
            ? progress
            : new QueueProgress(Created, new AckedOffsets(Offset.Zero));

    /// <summary>Returns a deep copy.</summary>
    public QueueState Copy() =>
        this with
        {
            Partitions =
                Partitions.ToDictionary(static part => part.Key, static part => part.Value with { Acked = part.Value.Acked.Copy() }),
        };
}

/// <summary>
/// A group's committed progress in one partition. <paramref name="Era"/> is the logical timestamp of the group's creation or last seek.
/// </summary>
internal sealed record QueueProgress(DeliveryStamp Era, AckedOffsets Acked)
{
    /// <summary>
    /// The number of the consumed partition's newest segment when this progress was stored, or 0 if unknown. It is later compared with the
    /// metadata to detect that the partition lost records that the group had already read.
    /// </summary>
    public SegmentNumber Newest { get; set; }

    /// <summary>The stored delivery counts of unacknowledged records.</summary>
    public ImmutableSortedDictionary<Offset, FailedDelivery> Failures { get; private set; } =
        ImmutableSortedDictionary<Offset, FailedDelivery>.Empty;

    public ArchivedOffsets Archived { get; private set; } = ArchivedOffsets.None;

    public void Add(IEnumerable<FailedDelivery> failures)
    {
        Failures = Failures.SetItems(failures.Select(static failure => KeyValuePair.Create(failure.Offset, failure)));
        RemoveAcknowledgedFailures();
    }

    /// <summary>Only the coordinator acknowledges a record that awaits its dead letter, so such a record is archived.</summary>
    public void RemoveAcknowledgedFailures()
    {
        if (!Failures.IsEmpty)
        {
            FailedDelivery[] ended = [.. Failures.Values.Where(failure => Acked.Contains(failure.Offset))];
            Archived = Archived.With(ended.Where(static one => one.Kind != FailureKind.Retry).Select(static one => one.Offset));
            Failures = Failures.RemoveRange(ended.Select(static one => one.Offset));
        }
    }
}
