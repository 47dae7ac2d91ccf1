using Walrus.Protocol;

namespace Walrus.Mirroring;

/// <summary>Notices the groups and cursors that advance on the source. The sum of a group's offsets is enough for that.</summary>
internal static class GroupProgress
{
    /// <summary>Returns the sum for each group that has made progress in the topics, by the group's title.</summary>
    public static Dictionary<string, long> Measure(IEnumerable<SourceGroup> groups, IReadOnlySet<string> topics) =>
        Measure(groups, topics, static _ => 0);

    /// <summary>Returns the titles of the groups that have moved in the topics. Skipping deleted records is no move.</summary>
    /// <remarks><paramref name="topics"/> must have been described after both lists of groups.</remarks>
    public static IEnumerable<string> FindMoved(
        IEnumerable<SourceGroup> before, IEnumerable<SourceGroup> after, IEnumerable<SourceTopic> topics)
    {
        Dictionary<string, SourceTopic> byName = topics.ToDictionary(static topic => topic.Name, StringComparer.Ordinal);
        HashSet<string> names = [.. byName.Keys];
        Dictionary<string, long> earlier = Measure(before, names, LogStartOf);
        Dictionary<string, long> later = Measure(after, names, LogStartOf);
        return later.Except(earlier).Select(static moved => moved.Key);

        long LogStartOf(PartitionKey key) => byName[key.Topic].Partitions.ElementAtOrDefault(key.Number)?.Start ?? 0;
    }

    private static Dictionary<string, long> Measure(
        IEnumerable<SourceGroup> groups, IReadOnlySet<string> topics, Func<PartitionKey, long> logStartOf)
    {
        Dictionary<string, long> sums = new(StringComparer.Ordinal);
        foreach (SourceGroup group in groups)
        {
            long sum = group.Offsets.Keys.Where(key => topics.Contains(key.Topic)).Sum(key => Measure(group, key, logStartOf(key)));
            if (sum > 0)
            {
                sums[group.Title] = sum;
            }
        }

        return sums;
    }

    /// <summary>Returns a consumer group's offset, or how many records another reader has finished. Deleted ones count.</summary>
    public static long Measure(SourceGroup group, PartitionKey key, long logStart)
    {
        long offset = group.Offsets[key];
        if (group.Kind == ReaderKind.ConsumerGroup || offset == SourceGroup.NotStarted)
        {
            return offset;
        }

        // The coordinator of an idle queue moves it past deleted records at any time.
        long finished = Math.Max(offset, logStart);
        foreach (long[] range in (group.Details.GetValueOrDefault(key)?.Done ?? []).Chunk(2))
        {
            finished += Math.Max(range[1], logStart) - Math.Max(range[0], logStart);
        }

        return finished;
    }
}
