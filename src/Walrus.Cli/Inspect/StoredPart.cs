using System.Globalization;
using Walrus.Storage;

namespace Walrus.Cli.Inspect;

/// <summary>A partition in a store's folder, and what it is a part of.</summary>
/// <param name="Topic">The topic that it lies in.</param>
/// <param name="Within">Its number there.</param>
/// <param name="Partition">The partition whose offsets it has: that of a broker's topic, for one of its segments.</param>
/// <param name="Segment">Which segment it is; 0 when it is none.</param>
/// <param name="Start">Where it begins.</param>
/// <param name="End">Where it ends (exclusive), as far as a broker would know; what is whole behind a torn end lies beyond.</param>
internal sealed record StoredPart(TopicName Topic, int Within, int Partition, long Segment, Offset Start, Offset End)
{
    private const string Segments = "__seg.";

    /// <summary>
    /// Where the next segment that is there begins: what this one has from there on was never committed, for its copy was away when it was sealed. Null for the
    /// last one.
    /// </summary>
    public Offset? Next { get; private init; }

    /// <summary>
    /// What a store has under a name, in order of partitions and offsets: a topic, or all segments of a broker's topic (<c>__seg.TOPIC</c>) or of one of its
    /// partitions (<c>__seg.TOPIC.PARTITION</c>). A broker keeps each segment in a topic of its own, <c>__seg.TOPIC.PARTITION.SEGMENT</c>, with more behind it
    /// for a copy that took the place of another one (and comes first here), or that a repair has put aside.
    /// </summary>
    public static IReadOnlyList<StoredPart> Find(StoreInspection store, string name)
    {
        if (store.Topics.FirstOrDefault(topic => topic.Name.Value == name) is { } whole)
        {
            return [.. whole.Partitions.Select(partition => new StoredPart(whole.Name, partition.Number, partition.Number, Segment: 0, partition.Start, partition.End))];
        }

        if (!name.StartsWith(Segments, StringComparison.Ordinal))
        {
            return [];
        }

        var parts = store.Topics.Where(topic => topic.Name.Value.StartsWith($"{name}.", StringComparison.Ordinal)).Select(OfSegment).OfType<StoredPart>()
            .OrderBy(part => part.Partition).ThenBy(part => part.Segment).ThenBy(part => part.Start).ThenByDescending(part => part.Topic.Value, StringComparer.Ordinal).ToList();
        return [.. parts.Select((part, i) => parts.Skip(i + 1).FirstOrDefault(next => next.Partition != part.Partition || next.Segment != part.Segment) is { } next
            && next.Partition == part.Partition ? part with { Next = next.Start } : part)];
    }

    private static StoredPart? OfSegment(TopicInspection topic)
    {
        var numbers = topic.Name.Value[Segments.Length..].Split('.');
        return numbers.Length >= 3 && topic.Partitions.Count == 1
            && int.TryParse(numbers[1], NumberStyles.None, CultureInfo.InvariantCulture, out var partition)
            && long.TryParse(numbers[2], NumberStyles.None, CultureInfo.InvariantCulture, out var segment)
            ? new StoredPart(topic.Name, Within: 0, partition, segment, topic.Partitions[0].Start, topic.Partitions[0].End)
            : null;
    }
}
