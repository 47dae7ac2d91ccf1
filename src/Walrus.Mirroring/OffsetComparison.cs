using Walrus.Protocol;

namespace Walrus.Mirroring;

/// <summary>
/// Finds the groups whose offsets on the target are not those of the source. A mirror lowers no offset, because it cannot tell a group
/// that was rewound on the source from one that has moved to the target.
/// </summary>
internal static class OffsetComparison
{
    /// <summary><paramref name="copies"/> must be older than <paramref name="readers"/>, or an active group would seem ahead.</summary>
    public static IEnumerable<Difference> Compare(
        SourceTopic topic, IEnumerable<SourceGroup> readers, IEnumerable<GroupDetailDocument> copies)
    {
        SourceGroup[] groups = [.. readers.Where(static reader => reader.Kind != ReaderKind.Cursor)];
        foreach (GroupDetailDocument copy in copies)
        {
            SourceGroup? source = groups.FirstOrDefault(one =>
                one.Name == copy.Group && (one.Kind == ReaderKind.ConsumerGroup) == (copy.Kind == GroupKind.Kafka));
            GroupOffsetDocument[] offsets = [.. copy.Offsets.Where(one => one.Topic == topic.Name && one.Offset is not null)];
            if (source is null && offsets is not [])
            {
                yield return Difference.Note(
                    $"group {copy.Group} has offsets in {topic.Name} only on the target: if the source's was deleted, use `groups delete`");
            }
            else if (source is not null)
            {
                foreach (Difference difference in offsets.Select(one => Compare(source, topic, copy, one)).OfType<Difference>())
                {
                    yield return difference;
                }
            }
        }

        foreach (SourceGroup group in groups)
        {
            foreach ((PartitionKey key, long offset) in group.Offsets.Where(one => one.Key.Topic == topic.Name))
            {
                if (topic.Partitions.ElementAtOrDefault(key.Number)?.End is { } end && offset > end && group.Reads is [])
                {
                    yield return Difference.Note($"{group.Title} is at offset {offset} of {key}, beyond its end, and continues at {end}");
                }
            }
        }
    }

    /// <summary>Names each partition in which a queue has finished more records on the target than on the source.</summary>
    /// <remarks><paramref name="copies"/> must be older than <paramref name="readers"/>.</remarks>
    public static IEnumerable<string> FindExcess(
        SourceTopic topic, IEnumerable<SourceGroup> readers, IEnumerable<GroupDetailDocument> copies) =>
        from source in readers
        where source.Kind is ReaderKind.NativeGroup or ReaderKind.ShareGroup
        from copy in copies
        where copy.Kind != GroupKind.Kafka && copy.Group == source.Name
        from offset in copy.Offsets
        where offset.Topic == topic.Name && HasFinishedMore(offset, source, topic)
        let next = NextOf(source, topic, offset.Partition)
        select $"{DescribeExcess(source, offset)}: unless its consumers have started there, run `groups reset` to offset {next}, "
            + "even if it is at that offset. Repeating `promote` does not check this again";

    private static Difference? Compare(SourceGroup source, SourceTopic topic, GroupDetailDocument copy, GroupOffsetDocument offset)
    {
        PartitionKey key = new(topic.Name, offset.Partition);
        if (offset.Offset > NextOf(source, topic, offset.Partition))
        {
            return new Difference(
                $"{source.Title} is ahead of the source in {key}, at offset {offset.Offset} instead of {source.Offsets[key]}: "
                    + "unless it has read those records on the target, rewind it there with `groups reset`",
                IsLoss: copy.Members.Count == 0);
        }

        if (copy.Kind != GroupKind.Kafka && HasFinishedMore(offset, source, topic))
        {
            return Difference.Note($"{DescribeExcess(source, offset)}: `promote` corrects that, but not with --force") with
            {
                IsTemporary = true,
            };
        }

        return null;
    }

    private static string DescribeExcess(SourceGroup source, GroupOffsetDocument offset) =>
        $"{source.Title} has finished more records of {new PartitionKey(offset.Topic, offset.Partition)} on the target than on the source";

    /// <summary>False if the source does not tell which records the queue has finished.</summary>
    private static bool HasFinishedMore(GroupOffsetDocument copy, SourceGroup source, SourceTopic topic)
    {
        PartitionKey key = new(topic.Name, copy.Partition);
        return NextOf(source, topic, copy.Partition) is not null && !source.Lags.ContainsKey(key)
            && copy.Offset + copy.DoneAbove > GroupProgress.Measure(source, key, topic.Partitions[copy.Partition]!.Value.Start);
    }

    /// <summary>Returns the first offset that the group would still read on the source, or null if that is unknown.</summary>
    private static long? NextOf(SourceGroup group, SourceTopic topic, int partition)
    {
        PartitionKey key = new(topic.Name, partition);
        if (!group.Offsets.TryGetValue(key, out long offset) || offset == SourceGroup.NotStarted
            || topic.Partitions.ElementAtOrDefault(partition) is not { } range || group.Lags.GetValueOrDefault(key, -1) == 0)
        {
            return null;
        }

        return OffsetCopier.SkipFinished(Math.Max(offset, range.Start), group.Details.GetValueOrDefault(key));
    }
}
