using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>
/// Resolves a <see cref="LogPosition"/> to an offset in each partition. The end of a partition is its last stable offset.
/// </summary>
internal sealed class OffsetResolver(TopicLookup topics, CommittedEnds ends, PartitionReader reader, CommittedReader records)
{
    /// <summary>Finds a topic, and validates and sorts the requested partition numbers. A null list selects all partitions.</summary>
    public async ValueTask<Result<(TopicMetadata Topic, int[] Partitions)>> SelectAsync(TopicName name, IReadOnlyList<int>? partitions)
    {
        if (partitions is [] || partitions?.Min() < 0)
        {
            return BrokerError.Invalid(
                "invalid request: the partition list is empty or has a negative number; omit the list to select all partitions");
        }

        // Partitions may have been added through another node.
        if (partitions is null && await topics.CatchUpAsync() is { } stale)
        {
            return stale;
        }

        Result<TopicMetadata> topic = await topics.ResolveAsync(name, TopicId.None, partitions?.Max() ?? 0);
        return topic.Error is { } error
            ? error
            : (topic.Value, (partitions?.Distinct().Order() ?? Enumerable.Range(0, topic.Value.Partitions.Length)).ToArray());
    }

    /// <summary>
    /// Resolves a position to one offset per partition, clamped to that partition's range. Fails if any partition cannot be resolved.
    /// <paramref name="current"/> has a group's committed offsets, by partition.
    /// </summary>
    public async ValueTask<Result<(TopicMetadata Topic, PartitionOffsetDocument[] Offsets)>> ResolveAsync(
        TopicName name, LogPosition position, IReadOnlyList<int>? partitions, IReadOnlyDictionary<int, long?>? current = null)
    {
        Result<(TopicMetadata Topic, int[] Partitions)> selected = await SelectAsync(name, partitions);
        if (selected.Error is { } error)
        {
            return error;
        }

        (TopicMetadata topic, int[] numbers) = selected.Value;
        if (position.Kind == LogPositionKind.Current)
        {
            // A shift of all partitions leaves out those that the group has never read.
            int[] missing = [.. numbers.Where(number => current?.GetValueOrDefault(number) is null)];
            numbers = [.. numbers.Except(missing)];
            if (numbers.Length == 0 || (missing.Length > 0 && partitions is not null))
            {
                return BrokerError.Invalid(
                    $"invalid request: there is no committed offset to shift in partition {missing[0]} of {name}; use another position");
            }
        }

        PartitionOffsetDocument?[] offsets =
            await Task.WhenAll(numbers.Select(number => ResolveAsync(topic, number, position, current?.GetValueOrDefault(number))));
        return offsets.Contains(null) ? BrokerError.EndUnavailable : (topic, offsets.OfType<PartitionOffsetDocument>().ToArray());
    }

    private async Task<PartitionOffsetDocument?> ResolveAsync(TopicMetadata topic, int number, LogPosition position, long? current)
    {
        // Read the end offset before searching by timestamp, so that a record that arrives during the search is not skipped.
        if (await ends.FindStableAsync(topic.PartitionId(number), CancellationToken.None) is not { } committed)
        {
            return null;
        }

        long start = topic.Partitions[number].Start.Value;
        long end = Math.Max(start, committed.Value);
        long? offset = position.Kind switch
        {
            LogPositionKind.Start => start,
            LogPositionKind.End => (await LastRecords.Of(records, topic, topic.PartitionId(number))
                .FindAsync(new Offset(end), position.Value, CancellationToken.None))?.Value,
            LogPositionKind.Offset => position.Value,
            LogPositionKind.Current => current + position.Value,
            _ => await reader.FindTimeAsync(topic.PartitionId(number), new EntryTimestamp(position.Value), CancellationToken.None) switch
            {
                { Status: PartitionReadStatus.Entries } match => match.Offset.Value,
                { Status: PartitionReadStatus.AtEnd } => end,
                _ => null,
            },
        };
        return offset is { } found ? new PartitionOffsetDocument(number, Math.Clamp(found, start, end), end) : null;
    }
}
