using System.Globalization;
using Microsoft.Extensions.Logging;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka;

/// <summary>
/// Keeps from MirrorMaker 2 what a Kafka target would reject. One such config costs the copy all its configs, and one such topic name
/// stops the whole task.
/// </summary>
internal static partial class MirrorMaker
{
    private const int KafkaSegmentBytesMin = 1024 * 1024;

    /// <summary>Tiered storage is among them, because a target without it rejects its configs.</summary>
    private static readonly string[] OwnPrefixes = [ExtraTopicSettings.DeletionProtection, "confluent.", "remote.", "local.", "walrus."];

    /// <summary>Recognizes the admin client with which MirrorMaker 3.5 and later reads its source.</summary>
    public static bool IsSourceAdmin(string? clientId) => clientId?.EndsWith("|replication-source-admin", StringComparison.Ordinal) == true;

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

    [LoggerMessage(
        1606,
        LogLevel.Warning,
        "MirrorMaker does not copy topic {Topic} and {Others} other topics, because Kafka rejects their names. To move one, give it a "
            + "name of letters, digits, '.', '_' and '-' with `walrus-cli backup` and `restore --as`")]
    private static partial void LogHidden(ILogger logger, string topic, int others);
}
