using System.Collections.Immutable;
using System.Globalization;

namespace Walrus.Cluster.Metadata;

/// <summary>An addition of partitions, as a topic's settings store it (docs/internals/decisions/0055-key-order.md).</summary>
/// <param name="TimeMs">Its Unix time.</param>
/// <param name="Ends">The end offsets right before it, by partition. Empty if they are not known.</param>
internal sealed record TopicGrowth(long TimeMs, ImmutableArray<long> Ends)
{
    /// <summary>Leaves the other half of <see cref="ExtraTopicSettings.KeptSettingsCharsMax"/> to the topic's configs.</summary>
    private const int CharsMax = ExtraTopicSettings.KeptSettingsCharsMax / 2;

    public static TopicGrowth? TryParse(string? text)
    {
        long[] numbers =
            [.. (text ?? "").Split(' ').Select(static word => long.TryParse(word, CultureInfo.InvariantCulture, out long one) ? one : -1)];
        return numbers.Contains(-1) ? null : new TopicGrowth(numbers[0], [.. numbers.Skip(1)]);
    }

    /// <summary>Returns the offset below which a partition's records precede the addition for certain.</summary>
    public Offset EndOf(PartitionNumber partition) => new(Ends.ElementAtOrDefault(partition.Value));

    /// <summary>Omits the end offsets if there are too many.</summary>
    public override string ToString()
    {
        string time = TimeMs.ToString(CultureInfo.InvariantCulture);
        string whole = string.Join(' ', [time, .. Ends.Select(static end => end.ToString(CultureInfo.InvariantCulture))]);
        return whole.Length <= CharsMax ? whole : time;
    }
}
