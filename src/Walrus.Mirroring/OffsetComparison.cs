using Walrus.Protocol;

namespace Walrus.Mirroring;

/// <summary>Finds the offsets on the target that a mirror does not set, and those on the source that it cannot copy.</summary>
internal static class OffsetComparison
{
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
}
