using System.Collections.Immutable;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Queues;

/// <summary>The committed state of the groups in one cursor topic partition, built by replaying its records. Not thread-safe.</summary>
internal sealed class QueueStateTable
{
    private const int GroupBytes = 2_048;
    private const int PartitionBytes = 256;

    private readonly Dictionary<QueueKey, QueueState> _groups = [];
    private readonly Dictionary<TopicId, int> _perTopic = [];
    private readonly HashSet<QueueKey> _letterGroups = [];

    /// <summary>
    /// The unacknowledged deliveries that a stopping coordinator passes to its successor on the same node when the internal topic starts a
    /// new segment, so that the records are not redelivered early. Not persisted.
    /// </summary>
    public Dictionary<QueueKey, QueueDeliveries> Inherited { get; } = [];

    public int Count => _groups.Count;

    public IEnumerable<QueueKey> Keys => _groups.Keys;

    /// <summary>
    /// The state of all groups as a flat sequence for a snapshot: one item that declares each group, then one per partition with its
    /// progress.
    /// </summary>
    public IEnumerable<QueueItem> Items => _groups.SelectMany(static group => (IEnumerable<QueueItem>)
    [
        new QueueItem(group.Key, group.Value.Created, null),
        .. group.Value.Partitions.Select(part => new QueueItem(
            group.Key, part.Value.Era, new AckedPart(part.Key, part.Value.Acked.Position, [.. part.Value.Acked.Above], part.Value.Newest))
        {
            Failures = [.. part.Value.Failures.Values],
            Archived = part.Value.Archived.Highest,
        }),
    ]);

    /// <summary>Estimates the heap use of a group once it has read all partitions of its topic.</summary>
    public static long BytesOfGroup(TopicMetadata? topic) => topic is null ? 0 : GroupBytes + (PartitionBytes * topic.Partitions.Length);

    public long BytesIn(ClusterMetadata state) =>
        _perTopic.Sum(topic => topic.Value * BytesOfGroup(state.FindTopic(topic.Key)))
        + _letterGroups.SelectMany(key => _groups[key].Partitions.Values)
            .Sum(static part => (long)part.Acked.Above.Count * LetterGroups.RangeBytes);

    /// <summary>Lists the queues that have unfinished offsets below the log start offset.</summary>
    public IEnumerable<QueueKey> FindTrimmed(ClusterMetadata state) =>
        from one in _groups
        where !_letterGroups.Contains(one.Key)
        let partitions = state.FindTopic(one.Key.Topic)?.Partitions ?? []
        where partitions.Where((partition, number) => IsTrimmed(one.Value, new PartitionNumber(number), partition.Start)).Any()
        select one.Key;

    public int CountOf(TopicId topic) => _perTopic.GetValueOrDefault(topic);

    /// <summary>Returns the group's live, mutable state, or null.</summary>
    public QueueState? Find(in QueueKey key) => _groups.GetValueOrDefault(key);

    /// <summary>Applies a group record and ignores other records.</summary>
    public void Apply(CursorRecord record)
    {
        switch (record)
        {
            case QueueCreated created:
                _ = Make(created.Key, created.Stamp);
                Apply(new QueueAcknowledged(created.Segment, created.Key, created.Starts));
                break;
            case QueueFailed failed when Find(failed.Key) is { } group:
                QueueProgress progress = group.Partitions[failed.Partition] = group.Of(failed.Partition);
                progress.Newest = failed.Newest.Value > progress.Newest.Value ? failed.Newest : progress.Newest;
                progress.Add(failed.Failures);
                break;
            case QueueAcknowledged acknowledged when Find(acknowledged.Key) is { } group:
                foreach (AckedPart part in acknowledged.Parts)
                {
                    part.AddTo(group.Partitions[part.Partition] = group.Of(part.Partition));
                }

                break;
            case QueuePlaced placed:
                Make(placed.Key, placed.Stamp).Partitions[placed.Partition] =
                    new QueueProgress(placed.Stamp, new AckedOffsets(placed.Position)) { Newest = placed.Newest };
                break;
            case QueueDropped dropped:
                Drop(dropped.Key);
                break;
        }
    }

    public void Drop(in QueueKey key)
    {
        _letterGroups.Remove(key);
        if (_groups.Remove(key) && --_perTopic[key.Topic] == 0)
        {
            _perTopic.Remove(key.Topic);
        }
    }

    /// <summary>Adds a snapshot item. Returns false if it is a duplicate or its group is missing.</summary>
    public bool TryAdd(in QueueItem item)
    {
        if (item.Part is not { } part)
        {
            if (_groups.ContainsKey(item.Key))
            {
                return false;
            }

            _ = Make(item.Key, item.Stamp);
            return true;
        }

        QueueProgress progress = new(item.Stamp, new AckedOffsets(Offset.Zero));
        part.AddTo(progress);
        progress.Add(item.Failures);
        return Find(item.Key) is { } group && group.Partitions.TryAdd(part.Partition, progress);
    }

    private static bool IsTrimmed(QueueState group, PartitionNumber partition, Offset start) =>
        start > (group.Partitions.GetValueOrDefault(partition)?.Acked.Position ?? Offset.Zero);

    private QueueState Make(in QueueKey key, DeliveryStamp stamp)
    {
        if (!_groups.TryGetValue(key, out QueueState? group))
        {
            _groups.Add(key, group = new QueueState(stamp));
            _perTopic[key.Topic] = CountOf(key.Topic) + 1;
            if (LetterGroups.Contains(key.Name))
            {
                _letterGroups.Add(key);
            }
        }

        return group;
    }
}

/// <summary>
/// One item of a coordinator snapshot. If <paramref name="Part"/> is null, the item declares a group and its logical creation time.
/// Otherwise it holds the group's progress in one partition.
/// </summary>
internal readonly record struct QueueItem(QueueKey Key, DeliveryStamp Stamp, AckedPart? Part)
{
    public ImmutableArray<FailedDelivery> Failures { get; init; } = [];

    /// <summary>Encoded as the failures of acknowledged records, which older releases ignore. Empty after decoding.</summary>
    public ImmutableArray<Offset> Archived { get; init; } = [];
}

/// <summary>Creates a group unless it exists.</summary>
internal sealed record QueueCreated(SegmentNumber Segment, QueueKey Key, DeliveryStamp Stamp) : CursorRecord(Segment)
{
    /// <summary>The start offsets of a share group.</summary>
    public ImmutableArray<AckedPart> Starts { get; init; } = [];
}

/// <summary>Stores delivery counts.</summary>
internal sealed record QueueFailed(
    SegmentNumber Segment, QueueKey Key, PartitionNumber Partition, SegmentNumber Newest, ImmutableArray<FailedDelivery> Failures)
    : CursorRecord(Segment);

/// <summary>Marks records as acknowledged, by an ACK request or automatically by TAKE.</summary>
internal sealed record QueueAcknowledged(SegmentNumber Segment, QueueKey Key, ImmutableArray<AckedPart> Parts) : CursorRecord(Segment);

/// <summary>A log record that sets the group's position in one partition. Creates the group if it does not exist.</summary>
internal sealed record QueuePlaced(
    SegmentNumber Segment, QueueKey Key, PartitionNumber Partition, DeliveryStamp Stamp, Offset Position, SegmentNumber Newest)
    : CursorRecord(Segment);

/// <summary>Deletes a group.</summary>
internal sealed record QueueDropped(SegmentNumber Segment, QueueKey Key) : CursorRecord(Segment);

/// <summary>A snapshot chunk that contains groups.</summary>
internal sealed record QueuesPiece(SegmentNumber Segment, long Snapshot, ImmutableArray<QueueItem> Items) : CursorRecord(Segment);
