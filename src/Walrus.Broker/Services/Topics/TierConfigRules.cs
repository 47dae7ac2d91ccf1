using System.Globalization;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Services;

/// <summary>
/// Kafka's rules for the settings of a tiered topic. A rule applies only if a request changes one of its inputs, so a topic whose stored
/// settings break it can still be configured.
/// </summary>
internal static class TierConfigRules
{
    private const long Unlimited = -1;
    private const long SameAsTotal = -2;

    /// <summary>Returns why the change is invalid, or null.</summary>
    public static string? FindProblem(TopicConfiguration before, TopicConfiguration after, TopicSettings defaults, bool hasStore)
    {
        if (!IsEnabled(after))
        {
            return null;
        }

        if (!hasStore && (!IsEnabled(before) || (Uploads(after) && !Uploads(before))))
        {
            return $"{TierSettings.Enable}=true needs an object store: start every node with --tier";
        }

        return LimitsOf(after, defaults).Except(IsEnabled(before) ? LimitsOf(before, defaults) : [])
            .Where(static limit => limit.Total is not null && (limit.Local == Unlimited || limit.Local > limit.Total))
            .Select(static limit => string.Create(
                CultureInfo.InvariantCulture,
                $"local.{limit.Name}={limit.Local} keeps more than {limit.Name}={limit.Total}: use 0 to {limit.Total}, or remove it"))
            .FirstOrDefault();
    }

    private static bool IsEnabled(TopicConfiguration topic) => topic.Extra.Find(TierSettings.Enable) == "true";

    private static bool Uploads(TopicConfiguration topic) => TierSettings.Of(topic.Extra) is not null;

    private static (string Name, long Local, long? Total)[] LimitsOf(TopicConfiguration topic, TopicSettings defaults)
    {
        RetentionBounds total = topic.RetentionOver(defaults.Retention);
        return
        [
            (TopicConfig.RetentionMs, Find(TierSettings.LocalAge), (long?)total.AgeMax?.TotalMilliseconds),
            (TopicConfig.RetentionBytes, Find(TierSettings.LocalBytes), total.BytesMax),
        ];

        long Find(string name) => long.TryParse(topic.Extra.Find(name), CultureInfo.InvariantCulture, out long value) ? value : SameAsTotal;
    }
}
