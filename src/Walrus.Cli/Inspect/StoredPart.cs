using System.Globalization;
using Walrus.Storage;

namespace Walrus.Cli.Inspect;

/// <summary>One storage engine partition in a data directory, and the client-visible partition whose records it holds.</summary>
/// <param name="Topic">The storage topic.</param>
/// <param name="Within">The partition number in the storage topic.</param>
/// <param name="Partition">The partition number that clients see.</param>
/// <param name="Segment">The segment number, or 0 if the storage topic is not a segment.</param>
/// <param name="Start">The start offset.</param>
/// <param name="End">The recoverable end offset (exclusive). Intact batches after a torn write lie beyond it.</param>
internal sealed record StoredPart(TopicName Topic, int Within, int Partition, long Segment, Offset Start, Offset End)
{
    private const string Segments = "__seg.";

    /// <summary>
    /// The lowest start offset among the partition's later segments, or null if there are none. This segment's records from that offset on
    /// must be ignored: they were never committed, or a compacted segment replaces them.
    /// </summary>
    public Offset? Next { get; private init; }

    /// <summary>
    /// Finds the stored data for <paramref name="name"/>, ordered by partition and offset. The name is a storage topic, or the prefix
    /// <c>__seg.TOPIC</c> or <c>__seg.TOPIC.PARTITION</c>. Each segment is stored as the storage topic
    /// <c>__seg.TOPIC.PARTITION.SEGMENT</c>. A further name suffix marks a replacement replica, which sorts first, or data relocated by a
    /// repair.
    /// </summary>
    public static IReadOnlyList<StoredPart> Find(StoreInspection store, string name)
    {
        if (store.Topics.FirstOrDefault(topic => topic.Name.Value == name) is { } whole)
        {
            return
            [
                .. whole.Partitions.Select(partition =>
                    new StoredPart(whole.Name, partition.Number, partition.Number, Segment: 0, partition.Start, partition.End)),
            ];
        }

        if (!name.StartsWith(Segments, StringComparison.Ordinal))
        {
            return [];
        }

        var parts = store.Topics.Where(topic => topic.Name.Value.StartsWith($"{name}.", StringComparison.Ordinal))
            .Select(OfSegment)
            .OfType<StoredPart>()
            .OrderBy(part => part.Partition)
            .ThenBy(part => part.Segment)
            .ThenBy(part => part.Start)
            .ThenByDescending(part => part.Topic.Value, StringComparer.Ordinal)
            .ToList();
        parts =
            [.. parts.Where((part, i) => !part.IsUnfinishedCompaction(parts.ElementAtOrDefault(i - 1), parts.ElementAtOrDefault(i + 1)))];
        return
        [
            .. parts.Select((part, i) => part with
            {
                Next = parts.Skip(i + 1).Where(next => next.Partition == part.Partition && next.Segment != part.Segment)
                    .Min(static next => (Offset?)next.Start),
            }),
        ];
    }

    /// <summary>
    /// Whether this part is the output of an unfinished compaction. Such a part starts no later than the previous part and ends earlier,
    /// and the next part starts exactly where the previous one ends.
    /// </summary>
    private bool IsUnfinishedCompaction(StoredPart? previous, StoredPart? next) =>
        previous?.Partition == Partition && next?.Partition == Partition && previous.Segment != Segment
        && Start <= previous.Start && End < previous.End && next.Start == previous.End;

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
