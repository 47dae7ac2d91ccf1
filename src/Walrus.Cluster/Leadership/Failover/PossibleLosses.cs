using System.Collections.Concurrent;
using System.Globalization;

namespace Walrus.Cluster;

/// <summary>
/// Remembers where this node's failovers may have cut off acknowledged records. The metadata does not record that, so a restart forgets it.
/// Thread-safe.
/// </summary>
internal sealed class PossibleLosses
{
    /// <summary>Bounds the status document.</summary>
    public const int WarningsMax = 20;

    private readonly ConcurrentDictionary<PartitionId, Offset> _firstLost = new();

    /// <summary>Records that a segment ends at <paramref name="end"/>, although it may have been longer.</summary>
    public void Add(PartitionId partition, Offset end) => _firstLost[partition] = end;

    /// <summary>Describes each partition's latest loss, as a phrase that follows the node's name. Omits internal topics.</summary>
    public IEnumerable<string> Describe(ClusterMetadata state)
    {
        List<(string Topic, int Partition, long Offset)> losses = [];
        foreach ((PartitionId partition, Offset offset) in _firstLost)
        {
            if (state.FindTopic(partition.Topic) is not { } topic)
            {
                _ = _firstLost.TryRemove(partition, out _);
            }
            else if (!topic.IsInternal)
            {
                losses.Add((topic.Name.Value, partition.Number.Value, offset.Value));
            }
        }

        List<string> warnings =
        [
            .. losses.OrderBy(static loss => loss.Topic, StringComparer.Ordinal).ThenBy(static loss => loss.Partition)
                .Take(WarningsMax)
                .Select(static loss => Describe(loss.Topic, loss.Partition, loss.Offset)),
        ];
        if (losses.Count > WarningsMax)
        {
            warnings.Add(string.Create(
                CultureInfo.InvariantCulture,
                $"reports possible data loss in {losses.Count} partitions in all: its log lists them as event 2221"));
        }

        return warnings;
    }

    private static string Describe(string topic, int partition, long offset) => string.Create(
        CultureInfo.InvariantCulture,
        $"reports possible data loss in topic {topic}, partition {partition}: after a lost disk or a power failure, any records from "
            + $"offset {offset} on were lost, and new records reuse their offsets. Move groups that had read further back to offset "
            + $"{offset} with `groups reset`, or they skip new records");
}
