namespace Walrus.Storage.Format;

/// <summary>A snapshot of all store metadata, written at the start of each journal file.</summary>
internal sealed record Checkpoint(
    PartitionId NextPartition,
    PackId NextPack,
    IReadOnlyDictionary<ValueName, ReadOnlyMemory<byte>> Values,
    IReadOnlyList<PackPublishedBody> Packs,
    IEnumerable<CheckpointTopic> Topics)
{
    /// <summary>The store's retention clock and the system clock at the time of this metadata snapshot, or null to omit them.</summary>
    public StoreInstant? Clock { get; init; }

    /// <summary>
    /// Returns the checkpoint's items in the order that recovery needs: a topic precedes its partitions, and a partition's offset range
    /// precedes its segments and cursors.
    /// </summary>
    public IReadOnlyList<CheckpointItem> Items() =>
    [
        new CheckpointItem.Counters(NextPartition, NextPack),
        .. Clock is { } clock ? [new CheckpointItem.Clock(clock)] : Array.Empty<CheckpointItem>(),
        .. Values.Select(pair => new CheckpointItem.Value(new ValueSetBody(pair.Key, pair.Value))),
        .. Packs.Select(pack => new CheckpointItem.Pack(pack)),
        .. Topics.SelectMany(topic => ItemsOf(topic).Concat(topic.Partitions.SelectMany(ItemsOf))),
    ];

    private static IEnumerable<CheckpointItem> ItemsOf(CheckpointTopic topic)
    {
        PartitionId first = topic.Partitions[0].Id;
        yield return new CheckpointItem.Topic(new TopicCreatedBody(topic.Name, first, topic.Partitions.Count));
        if (!topic.Retention.KeepsAll)
        {
            yield return new CheckpointItem.TopicConfigured(new TopicConfiguredBody(first, topic.Retention));
        }
    }

    private static IEnumerable<CheckpointItem> ItemsOf(CheckpointPartition partition)
    {
        yield return new CheckpointItem.Partition(
            partition.Id, partition.Offsets.From, partition.Offsets.To, partition.FirstSegment, partition.FirstBase);
        SegmentNumber number = partition.FirstSegment;
        foreach (Offset end in partition.SealedEnds)
        {
            yield return new CheckpointItem.Segment(partition.Id, new SegmentSealedBody(number, end));
            number = number.Next;
        }

        foreach (CursorMovedBody cursor in partition.Cursors)
        {
            // Include even cursors that are still at the log start offset, because they keep retention from deleting unread entries.
            yield return new CheckpointItem.Cursor(partition.Id, cursor);
        }

        foreach (AppendTimeRange span in partition.Times)
        {
            yield return new CheckpointItem.Stored(partition.Id, span);
        }
    }
}

/// <summary>A topic in the metadata checkpoint at the start of each journal file. Its partitions have consecutive store-wide IDs.</summary>
internal sealed record CheckpointTopic(TopicName Name, RetentionPolicy Retention, IReadOnlyList<CheckpointPartition> Partitions);

/// <summary>A partition in the metadata checkpoint at the start of each journal file.</summary>
/// <param name="Id">The store-wide partition ID.</param>
/// <param name="Offsets">The log start offset and log end offset.</param>
internal sealed record CheckpointPartition(PartitionId Id, OffsetRange Offsets)
{
    /// <summary>The number of the oldest segment that has not been deleted.</summary>
    public SegmentNumber FirstSegment { get; init; } = SegmentNumber.First;

    /// <summary>The base offset of the oldest segment.</summary>
    public Offset FirstBase { get; init; } = Offsets.From;

    /// <summary>The end offsets of the sealed segments, oldest first.</summary>
    public IEnumerable<Offset> SealedEnds { get; init; } = [];

    public IEnumerable<CursorMovedBody> Cursors { get; init; } = [];

    /// <summary>When the partition's offset ranges were appended, in offset order. Used for time-based retention.</summary>
    public IEnumerable<AppendTimeRange> Times { get; init; } = [];
}
