using System.Globalization;

namespace Walrus.ObjectStorage;

/// <summary>The key of a segment's object in tiered storage (docs/internals/formats/tier.md).</summary>
/// <param name="Topic">The topic's UUID.</param>
/// <param name="Partition">The partition.</param>
/// <param name="Segment">The segment.</param>
/// <param name="Generation">1 for the first object of a segment, and one more for each replacement.</param>
/// <param name="Id">
/// A random number that gives each upload its own key, because replicas may encode the same records as different bytes.
/// </param>
internal readonly record struct SegmentKey(Guid Topic, PartitionNumber Partition, SegmentNumber Segment, int Generation, long Id)
{
    public const string Root = "topics/";

    /// <summary>The prefix of all objects of this segment.</summary>
    public string SegmentPrefix => string.Create(CultureInfo.InvariantCulture, $"{PrefixOf(Topic, Partition)}{Segment.Value:D10}.");

    public static string PrefixOf(Guid topic) => $"{Root}{topic}/";

    public static string PrefixOf(Guid topic, PartitionNumber partition) =>
        string.Create(CultureInfo.InvariantCulture, $"{PrefixOf(topic)}{partition.Value:D5}/");

    /// <summary>Parses a key. Returns null for any key that <see cref="ToString"/> does not produce.</summary>
    public static SegmentKey? TryParse(string key) =>
        key.Split('/', '.') is [_, var topic, var partition, var segment, var generation, var id, _]
        && Guid.TryParse(topic, out Guid uuid)
        && long.TryParse(id, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out long random)
        && new SegmentKey(uuid, new(NumberOf(partition)), new(NumberOf(segment)), NumberOf(generation), random) is
        {
            Segment.Value: > 0 and < SegmentNumber.ValueMax, Generation: > 0, Id: >= 0 and <= Offset.NumberMax,
        } parsed
        && parsed.ToString() == key
            ? parsed
            : null;

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{SegmentPrefix}{Generation}.{Id:x15}.segment");

    private static int NumberOf(string text) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int n) ? n : 0;
}
