using System.Collections.Immutable;

namespace Walrus.Cluster;

/// <summary>Where groups are, as the records of one partition of the cursor topic say it, in their order. Pure, not for concurrent use.</summary>
internal sealed class GroupTable
{
    private readonly Dictionary<GroupKey, GroupState> _groups = [];
    private readonly Dictionary<TopicId, int> _perTopic = [];

    /// <summary>What consumers had when the segment rolled over, until this node's next owner takes it. No record says it.</summary>
    public Dictionary<GroupKey, GroupDeliveries> Inherited { get; } = [];

    /// <summary>How many groups there are.</summary>
    public int Count => _groups.Count;

    /// <summary>All groups, in no order.</summary>
    public IEnumerable<GroupKey> Keys => _groups.Keys;

    /// <summary>All of it, as a snapshot says it: each group before its partitions.</summary>
    public IEnumerable<GroupItem> Items => _groups.SelectMany(static group => (IEnumerable<GroupItem>)
    [
        new GroupItem(group.Key, group.Value.Created, null),
        .. group.Value.Partitions.Select(part => new GroupItem(
            group.Key, part.Value.Era, new AckedPart(part.Key, part.Value.Acked.Position, [.. part.Value.Acked.Above], part.Value.Newest))),
    ]);

    /// <summary>How many groups a topic has here.</summary>
    public int CountOf(TopicId topic) => _perTopic.GetValueOrDefault(topic);

    /// <summary>The group; null when there is none. Changes as records come.</summary>
    public GroupState? Find(in GroupKey key) => _groups.GetValueOrDefault(key);

    /// <summary>Takes the next record; those that are not about groups say nothing.</summary>
    public void Apply(CursorRecord record)
    {
        switch (record)
        {
            case GroupCreated created:
                _ = Make(created.Key, created.Stamp);
                break;
            case GroupAcknowledged acknowledged when Find(acknowledged.Key) is { } group:
                foreach (AckedPart part in acknowledged.Parts)
                {
                    part.AddTo(group.Partitions[part.Partition] = group.Of(part.Partition));
                }

                break;
            case GroupPlaced placed:
                Make(placed.Key, placed.Stamp).Partitions[placed.Partition] = new GroupProgress(placed.Stamp, new AckedOffsets(placed.Position)) { Newest = placed.Newest };
                break;
            case GroupDropped dropped:
                Drop(dropped.Key);
                break;
        }
    }

    /// <summary>The group is gone.</summary>
    public void Drop(in GroupKey key)
    {
        if (_groups.Remove(key) && --_perTopic[key.Topic] == 0)
        {
            _perTopic.Remove(key.Topic);
        }
    }

    /// <summary>Takes an item of a snapshot; false when it cannot belong there.</summary>
    public bool TryAdd(in GroupItem item)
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

        GroupProgress progress = new(item.Stamp, new AckedOffsets(Offset.Zero));
        part.AddTo(progress);
        return Find(item.Key) is { } group && group.Partitions.TryAdd(part.Partition, progress);
    }

    private GroupState Make(in GroupKey key, HandOutStamp stamp)
    {
        if (!_groups.TryGetValue(key, out GroupState? group))
        {
            _groups.Add(key, group = new GroupState(stamp));
            _perTopic[key.Topic] = CountOf(key.Topic) + 1;
        }

        return group;
    }
}

/// <summary>A group in a snapshot, or how far it is in one partition.</summary>
/// <param name="Key">Which.</param>
/// <param name="Stamp">When it was made, or when it was put where it began in the partition.</param>
/// <param name="Part">How far it is; null for the group itself, which comes before its partitions.</param>
internal readonly record struct GroupItem(GroupKey Key, HandOutStamp Stamp, AckedPart? Part);

/// <summary>There is a group. One that is there already stays as it is.</summary>
internal sealed record GroupCreated(SegmentNumber Segment, GroupKey Key, HandOutStamp Stamp) : CursorRecord(Segment);

/// <summary>Entries are done with: acknowledged, or handed out for good.</summary>
internal sealed record GroupAcknowledged(SegmentNumber Segment, GroupKey Key, ImmutableArray<AckedPart> Parts) : CursorRecord(Segment);

/// <summary>A seek of the group in one partition. Creates the group if it does not exist.</summary>
internal sealed record GroupPlaced(SegmentNumber Segment, GroupKey Key, PartitionNumber Partition, HandOutStamp Stamp, Offset Position, SegmentNumber Newest)
    : CursorRecord(Segment);

/// <summary>The group is gone.</summary>
internal sealed record GroupDropped(SegmentNumber Segment, GroupKey Key) : CursorRecord(Segment);

/// <summary>Some of a snapshot's groups.</summary>
internal sealed record GroupsPiece(SegmentNumber Segment, long Snapshot, ImmutableArray<GroupItem> Items) : CursorRecord(Segment);
