using System.Globalization;
using Microsoft.Extensions.Logging;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka;

/// <summary>
/// Keeps from MirrorMaker 2 what its target would reject, and accepts what it can of MirrorMaker's configs. One rejected config costs the
/// copy all its configs, and one rejected topic name or record stops the whole task.
/// </summary>
internal static partial class MirrorMaker
{
    private const int KafkaSegmentBytesMin = 1024 * 1024;

    /// <summary>Tiered storage is among them, because a target without it rejects its configs.</summary>
    private static readonly string[] OwnPrefixes = [ExtraTopicSettings.DeletionProtection, "confluent.", "remote.", "local.", "walrus."];

    /// <summary>Recognizes the admin client with which MirrorMaker 3.5 and later reads its source.</summary>
    public static bool IsSourceAdmin(string? clientId) => clientId?.EndsWith("|replication-source-admin", StringComparison.Ordinal) == true;

    /// <summary>Recognizes the admin client with which MirrorMaker 3.5 and later configures its copies.</summary>
    public static bool IsTargetAdmin(string? clientId) => clientId?.EndsWith("|replication-target-admin", StringComparison.Ordinal) == true;

    /// <summary>MirrorMaker does not copy a read-only config.</summary>
    public static DescribedConfig Protect(DescribedConfig config) => config with
    {
        IsReadOnly = OwnPrefixes.Any(prefix => config.Name.StartsWith(prefix, StringComparison.Ordinal))
            || (config.Name == TopicConfig.SegmentBytes && long.Parse(config.Value!, CultureInfo.InvariantCulture) < KafkaSegmentBytesMin),
    };

    /// <summary>Removes the topics whose names only the native protocol allows.</summary>
    public static void HideNativeNames(List<MetadataTopic> topics, ILogger log)
    {
        if (topics.Find(IsNative) is { } first)
        {
            int hidden = topics.RemoveAll(IsNative);
            LogHidden(log, first.Name!, hidden - 1);
        }

        static bool IsNative(MetadataTopic topic) => !KafkaNames.IsValid(topic.Name!);
    }

    /// <summary>
    /// Removes the schedule topics. The source delivers their records to a topic that is copied too, and a copy's other offsets would
    /// invalidate their checkpoints.
    /// </summary>
    public static void HideSchedules(List<MetadataTopic> topics, ClusterMetadata state, ILogger log)
    {
        if (topics.Find(IsSchedule) is { } first)
        {
            int hidden = topics.RemoveAll(IsSchedule);
            LogSchedulesHidden(log, first.Name!, hidden - 1);
        }

        bool IsSchedule(MetadataTopic topic) => state.FindTopic(new TopicName(topic.Name!)) is { IsSchedule: true };
    }

    /// <summary>Lowers <c>max.message.bytes</c> to its maximum, and drops each other change that this cluster would reject.</summary>
    public static ConfigChange[] Adapt(string topic, TopicConfiguration before, IEnumerable<ConfigChange> changes, KafkaContext context)
    {
        ConfigChange[] all = [.. changes.Select(change => LimitMessageBytes(topic, change, context.Log))];
        if (context.ChangeConfigs(before, all, replacesAll: false).Configuration is not null)
        {
            return all;
        }

        List<ConfigChange> accepted = [];
        string? reason = null;
        foreach (ConfigChange change in all)
        {
            ConfigOutcome outcome = context.ChangeConfigs(before, [change], replacesAll: false);
            if (outcome.Configuration is { } after)
            {
                accepted.Add(change);
                before = after;
            }

            reason ??= outcome.Reason;
        }

        if (reason is not null)
        {
            LogConfigsDropped(context.Log, topic, all.Length - accepted.Count, reason);
        }

        return [.. accepted];
    }

    private static ConfigChange LimitMessageBytes(string topic, ConfigChange change, ILogger log)
    {
        if (change.Name != TopicConfig.MaxMessageBytes || !int.TryParse(change.Value, CultureInfo.InvariantCulture, out int bytes)
            || bytes <= TopicConfig.MessageBytesMax)
        {
            return change;
        }

        LogMessageBytesLowered(log, topic, bytes, TopicConfig.MessageBytesMax);
        return change with { Value = TopicConfig.MessageBytesMax.ToString(CultureInfo.InvariantCulture) };
    }

    [LoggerMessage(
        1607,
        LogLevel.Warning,
        "MirrorMaker does not copy schedule topic {Topic} and {Others} others, so their pending records exist only in this cluster. Keep "
            + "it running until they are delivered, or move them with `walrus-cli mirror`")]
    private static partial void LogSchedulesHidden(ILogger logger, string topic, int others);

    [LoggerMessage(
        1608, LogLevel.Warning, "Topic {Topic} gets MirrorMaker's configs without {Count} that are invalid here. The first: {Reason}")]
    private static partial void LogConfigsDropped(ILogger logger, string topic, int count, string reason);

    [LoggerMessage(
        1609,
        LogLevel.Warning,
        "MirrorMaker sets max.message.bytes={Asked} on topic {Topic}, which gets the maximum of {Applied}. A larger record stops its task")]
    private static partial void LogMessageBytesLowered(ILogger logger, string topic, int asked, int applied);

    [LoggerMessage(
        1606,
        LogLevel.Warning,
        "MirrorMaker does not copy topic {Topic} and {Others} other topics, because Kafka rejects their names. To move one, give it a "
            + "name of letters, digits, '.', '_' and '-' with `walrus-cli backup` and `restore --as`")]
    private static partial void LogHidden(ILogger logger, string topic, int others);
}
