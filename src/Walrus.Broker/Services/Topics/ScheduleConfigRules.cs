using Walrus.Cluster.Metadata;
using Walrus.Cluster.Schedules;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>The rules for the settings of a schedule topic. Each method returns why a change is invalid, or null.</summary>
internal static class ScheduleConfigRules
{
    public static IEnumerable<TopicConfig> Configs { get; } =
        [.. TopicConfig.All.Values.Where(static config => config.Name.StartsWith("walrus.schedule.", StringComparison.Ordinal))];

    /// <summary>Checks the topic by itself.</summary>
    public static string? FindProblem(TopicConfiguration before, TopicConfiguration after)
    {
        if (ScheduleSettings.Of(after) is not { } settings)
        {
            return Configs.Where(one => after.Extra.Find(one.Name) is { } set && set != one.Default && set != before.Extra.Find(one.Name))
                .Select(static one => $"{one.Name} applies only to a schedule topic: set {ScheduleNames.Target} too").FirstOrDefault();
        }

        bool expires = (after.Sets(RetentionLimits.Age) && after.Retention!.AgeMax is not null)
            || (after.Sets(RetentionLimits.Bytes) && after.Retention!.BytesMax is not null);
        bool setsPartitioner =
            after.Extra is { Partitioner: not null, Mirror: null } && after.Extra.Partitioner != before.Extra.Partitioner;
        return expires || after.Extra.IsCompacted
                ? "retention and compaction would delete the pending records of a schedule topic: remove those settings, and limit the "
                    + $"delivered records with {ScheduleNames.Retention}"
            : after.Acks is not (null or AckPolicy.Quorum) ? "a schedule topic stores its own progress: set acks=quorum"
            : after.Extra.ValidatesSchemaIds || setsPartitioner
                ? $"a schedule topic uses its target's schema validation and partitioner: set those on {settings.Target}"
            : settings.DelayMs > settings.DelayMaxMs ? $"{ScheduleNames.DelayMax} must be at least {ScheduleNames.Delay}"
            : null;
    }

    /// <summary>Checks a topic against its new target.</summary>
    public static string? FindTargetProblem(ClusterMetadata state, TopicName name, int partitions, TopicConfiguration after)
    {
        ScheduleSettings settings = ScheduleSettings.Of(after)!;
        return settings.Target == name ? $"topic {name} cannot be its own target: set {ScheduleNames.Target} on a second topic"
            : SchedulesOf(state, name).FirstOrDefault() is { } other
                ? $"topic {name} is the target of {other.Name}, so it cannot be a schedule topic: use a second topic"
            : settings.FindTargetProblem(state, partitions);
    }

    /// <summary>Returns the topic whose schedule topic has this name by default, or null.</summary>
    public static TopicMetadata? FindDefaultTarget(ClusterMetadata state, string name)
    {
        string suffix = ScheduleNames.TopicFor("");
        return name.EndsWith(suffix, StringComparison.Ordinal) && TopicName.TryParse(name[..^suffix.Length], out TopicName target)
            ? state.FindTopic(target)
            : null;
    }

    public static IEnumerable<TopicMetadata> SchedulesOf(ClusterMetadata state, TopicName target) =>
        state.Topics.Values.Where(topic => topic.Configuration.Extra.ScheduleTarget == target);
}
