using System.Globalization;
using Walrus.Cluster.Metadata;

namespace Walrus.Cluster.Replication;

/// <summary>
/// Names the engine topics that store segments: <c>__seg.&lt;topic id&gt;.&lt;partition&gt;.&lt;segment&gt;</c>. The n-th replacement of a
/// corrupt replica has the suffix <c>.&lt;n&gt;</c>.
/// </summary>
internal static class SegmentNames
{
    private const string Prefix = "__seg.";

    /// <summary>
    /// The storage engine topic that records which local replicas must reject their old leader or may have lost records
    /// (<see cref="FenceLog"/>).
    /// </summary>
    public static TopicName Promises { get; } = new(Prefix + "promises");

    /// <summary>Returns the engine topic name of a replica.</summary>
    public static TopicName Of(SegmentId segment, int replaced = 0) => replaced == 0
        ? new(string.Create(CultureInfo.InvariantCulture, $"{Prefix}{segment.Partition.Topic}.{segment.Partition.Number}.{segment.Number}"))
        : new(
            string.Create(
                CultureInfo.InvariantCulture, $"{Prefix}{segment.Partition.Topic}.{segment.Partition.Number}.{segment.Number}.{replaced}"));

    /// <summary>Parses a name produced by <see cref="Of"/>. Returns false for any other name.</summary>
    public static bool TryParse(TopicName name, out SegmentId segment, out int replaced)
    {
        segment = default;
        replaced = 0;
        if (!name.Value.StartsWith(Prefix, StringComparison.Ordinal))
        {
            return false;
        }

        string[] parts = name.Value[Prefix.Length..].Split('.');
        if (parts.Length is not (3 or 4)
            || (parts.Length == 4
                && (!int.TryParse(parts[3], NumberStyles.None, CultureInfo.InvariantCulture, out replaced) || replaced < 1))
            || !long.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out long topic)
            || !int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out int partition)
            || !int.TryParse(parts[2], NumberStyles.None, CultureInfo.InvariantCulture, out int number)
            || topic is <= 0 or > Offset.NumberMax || partition >= PartitionNumber.PartitionsMax
            || number is <= 0 or > SegmentNumber.ValueMax)
        {
            return false;
        }

        segment = new SegmentId(new PartitionId(new TopicId(topic), new PartitionNumber(partition)), new SegmentNumber(number));
        return Of(segment, replaced) == name;
    }
}
