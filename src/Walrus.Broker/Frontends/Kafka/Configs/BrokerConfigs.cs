using System.Globalization;
using Walrus.Broker.Services;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;
using Walrus.Security;

namespace Walrus.Broker.Frontends.Kafka.Configs;

/// <summary>Reports the node's configuration under Kafka's broker config names.</summary>
internal static class BrokerConfigs
{
    /// <summary>Returns the read-only broker configs by name. Without a <paramref name="node"/>, only those that all share.</summary>
    public static IEnumerable<DescribedConfig> Describe(ClusterMetadata state, KafkaOptions options, NodeMetadata? node)
    {
        TopicSettings defaults = state.Configuration.TopicDefaults;
        if (node is not null)
        {
            string protocol = (state.Access.Mode == AccessMode.Required ? "SASL_" : "") + (options.RequiresTls ? "SSL" : "PLAINTEXT");
            IEnumerable<string> named = node.Listeners.Items.Select(static one => $"{one.Name.ToUpperInvariant()}://{one.Address}");
            yield return Of("advertised.listeners", string.Join(',', named.Prepend($"{protocol}://{node.ClientAddress}")), ConfigType.List);
        }

        yield return Of("auto.create.topics.enable", options.CreatesTopics ? "true" : "false", ConfigType.Boolean);
        if (node?.Rack is { } rack)
        {
            yield return Of("broker.rack", rack, ConfigType.Text);
        }

        yield return Of("compression.type", "producer", ConfigType.Text);
        yield return Of("default.replication.factor", Text(defaults.ReplicationFactor), ConfigType.Int);
        yield return Of("delete.topic.enable", "true", ConfigType.Boolean);
        yield return Of(
            "group.consumer.heartbeat.interval.ms", Text((long)options.ConsumerHeartbeatInterval.TotalMilliseconds), ConfigType.Int);
        yield return Of(
            "group.consumer.session.timeout.ms", Text((long)KafkaLimits.ConsumerSessionTimeout.TotalMilliseconds), ConfigType.Int);
        yield return Of("group.initial.rebalance.delay.ms", Text((long)options.FirstRebalanceDelay.TotalMilliseconds), ConfigType.Int);
        yield return Of("group.max.session.timeout.ms", Text((long)KafkaLimits.SessionTimeoutMax.TotalMilliseconds), ConfigType.Int);
        yield return Of("group.min.session.timeout.ms", Text((long)KafkaLimits.SessionTimeoutMin.TotalMilliseconds), ConfigType.Int);
        yield return Of("inter.broker.protocol.version", "3.9", ConfigType.Text); // Admin tools use this value for feature detection.
        yield return Of("log.cleanup.policy", "delete", ConfigType.List);
        yield return Of("log.retention.bytes", Text(defaults.Retention.BytesMax ?? -1), ConfigType.Long);
        yield return Of("log.retention.ms", Text((long?)defaults.Retention.AgeMax?.TotalMilliseconds ?? -1), ConfigType.Long);
        yield return Of("log.segment.bytes", Text(Math.Min(defaults.SegmentBytesMax, int.MaxValue)), ConfigType.Int);
        yield return Of("message.max.bytes", Text(options.BatchBytesMax), ConfigType.Int);
        yield return Of("min.insync.replicas", Text(TopicConfigs.Of(state).MinInSyncOf(TopicConfiguration.Default)), ConfigType.Int);
        yield return Of("num.partitions", Text(options.Partitions), ConfigType.Int);
        yield return Of("offsets.retention.minutes", Text((long)KafkaLimits.OffsetsRetention.TotalMinutes), ConfigType.Int);
        yield return Of("transaction.max.timeout.ms", Text((long)options.TransactionTimeoutMax.TotalMilliseconds), ConfigType.Int);
    }

    private static DescribedConfig Of(string name, string value, ConfigType type) =>
        new(name, value, ConfigSource.Static, type, IsReadOnly: true);

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);
}
