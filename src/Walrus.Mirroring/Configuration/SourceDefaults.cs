using Confluent.Kafka;

namespace Walrus.Mirroring.Configuration;

/// <summary>
/// Adds the settings with which librdkafka leaves a silent broker of the source, unless the user has set them. It leaves when another
/// broker's metadata no longer names the silent one, and by default requests metadata only every five minutes.
/// </summary>
internal static class SourceDefaults
{
    private const string SocketTimeout = "socket.timeout.ms";

    /// <summary>Keeps the socket timeout, because it would also end a large fetch on a slow link.</summary>
    public static ClientConfig ForConsumer(IReadOnlyDictionary<string, string> properties) => ConfigOf(WithRefresh(properties));

    /// <summary>The socket timeout ends a metadata refresh at the silent broker. Admin requests have their own timeouts.</summary>
    public static ClientConfig ForAdmin(IReadOnlyDictionary<string, string> properties)
    {
        var settings = WithRefresh(properties);
        settings.TryAdd(SocketTimeout, "4000");
        return ConfigOf(settings);
    }

    private static Dictionary<string, string> WithRefresh(IReadOnlyDictionary<string, string> properties)
    {
        var settings = new Dictionary<string, string>(properties, StringComparer.Ordinal);
        if (settings.TryAdd("topic.metadata.refresh.interval.ms", "1000"))
        {
            settings.TryAdd("metadata.max.age.ms", "900000"); // The default, which would otherwise shrink to three intervals.
        }

        return settings;
    }

    private static ClientConfig ConfigOf(Dictionary<string, string> settings) => new(settings) { AllowAutoCreateTopics = false };
}
