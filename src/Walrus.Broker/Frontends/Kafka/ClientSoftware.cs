namespace Walrus.Broker.Frontends.Kafka;

/// <summary>Recognizes client libraries by the software name in their ApiVersions request.</summary>
internal static class ClientSoftware
{
    /// <summary>A language binding can report a name of its own, so false does not prove that the client is another library.</summary>
    public static bool IsLibrdkafka(string? name) =>
        name is not null
        && (name.Contains("rdkafka", StringComparison.Ordinal) || name.StartsWith("confluent-kafka-", StringComparison.Ordinal));
}
