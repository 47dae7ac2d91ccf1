using System.Globalization;
using Walrus.Storage.Inspection;

namespace Walrus.Storage.Repair;

/// <summary>Generates unique names for salvaged topics.</summary>
internal sealed class SalvageNames(IEnumerable<TopicName> taken)
{
    private readonly HashSet<TopicName> _taken = [.. taken];

    /// <summary>
    /// Generates a topic name for salvaged entries that start at offset <paramref name="from"/>. Pass <paramref name="partition"/> only if
    /// the original topic has several partitions.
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

            // If the name is too long, shorten the stem and keep the suffix, which makes the name unique.
            var name = new TopicName(stem[..Math.Min(stem.Length, NameRules.CharsMax - end.Length)] + end);
            if (_taken.Add(name))
            {
                return name;
            }
        }
    }
}
