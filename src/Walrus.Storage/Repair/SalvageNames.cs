using System.Globalization;
using Walrus.Storage.Inspection;

namespace Walrus.Storage.Repair;

/// <summary>Generates unique names for salvaged topics.</summary>
internal sealed class SalvageNames(IEnumerable<TopicName> taken)
{
    private readonly HashSet<TopicName> _taken = [.. taken];

    /// <summary>
    /// Names a range that starts at <paramref name="from"/>. Pass <paramref name="partition"/> only for multi-partition topics.
    /// </summary>
    public TopicName For(TopicName topic, int? partition, Offset from)
    {
        string of = partition is { } number ? string.Create(CultureInfo.InvariantCulture, $".p{number}") : string.Empty;
        return Take(topic.Value, string.Create(CultureInfo.InvariantCulture, $"{of}.salvaged-{from.Value}"));
    }

    /// <summary>Generates a topic name for a salvaged partition whose original topic is unknown.</summary>
    public TopicName ForOrphan(uint partition) =>
        Take(string.Create(CultureInfo.InvariantCulture, $"salvaged-partition-{partition}"), string.Empty);

    private TopicName Take(string stem, string suffix)
    {
        for (int attempt = 1; ; attempt++)
        {
            string end = attempt == 1 ? suffix : string.Create(CultureInfo.InvariantCulture, $"{suffix}-{attempt}");

            // Shorten the stem, because the suffix makes the name unique.
            var name = new TopicName(stem[..Math.Min(stem.Length, Limits.NameCharsMax - end.Length)] + end);
            if (_taken.Add(name))
            {
                return name;
            }
        }
    }
}
