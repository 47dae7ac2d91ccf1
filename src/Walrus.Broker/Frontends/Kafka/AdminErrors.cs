using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka;

/// <summary>Maps the result of a metadata change to a Kafka error code.</summary>
internal static class AdminErrors
{
    public static KafkaError Of(BrokerError? error) => error is null ? KafkaError.None : Of(error.Refusal);

    private static KafkaError Of(MetadataRefusal refusal) => refusal switch
    {
        MetadataRefusal.None => KafkaError.RequestTimedOut, // The change was not rejected, but it was not confirmed either.
        MetadataRefusal.UnknownTopic or MetadataRefusal.UnknownPartition => KafkaError.UnknownTopicOrPartition,
        MetadataRefusal.InternalTopic => KafkaError.InvalidTopic,
        MetadataRefusal.PartitionCountDiffers => KafkaError.TopicAlreadyExists,
        MetadataRefusal.InvalidPartitionCount => KafkaError.InvalidPartitions,
        MetadataRefusal.TooManyTopics or MetadataRefusal.TooManySegments => KafkaError.PolicyViolation,
        MetadataRefusal.InvalidConfiguration => KafkaError.InvalidConfig,
        // These conflicts are transient, so the client should retry.
        MetadataRefusal.ConfigurationChanged or MetadataRefusal.UnknownNode or MetadataRefusal.NodeNotActive or MetadataRefusal.StaleIncarnation => KafkaError.RequestTimedOut,
        _ => KafkaError.InvalidRequest,
    };
}
