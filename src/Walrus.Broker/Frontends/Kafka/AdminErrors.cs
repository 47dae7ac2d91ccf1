using Walrus.Broker.Results;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka;

/// <summary>Maps the result of a metadata change to a Kafka error code.</summary>
internal static class AdminErrors
{
    public static KafkaError Of(BrokerError? error) => error is null ? KafkaError.None : error.KafkaCode ?? Of(error.Rejection);

    private static KafkaError Of(MetadataError rejection) => rejection switch
    {
        MetadataError.None => KafkaError.RequestTimedOut, // The change was not rejected, but it was not confirmed either.
        MetadataError.UnknownTopic or MetadataError.UnknownPartition => KafkaError.UnknownTopicOrPartition,
        MetadataError.InternalTopic => KafkaError.InvalidTopic,
        MetadataError.PartitionCountDiffers => KafkaError.TopicAlreadyExists,
        MetadataError.InvalidPartitionCount => KafkaError.InvalidPartitions,
        MetadataError.TooManyTopics or MetadataError.TooManySegments or MetadataError.TopicProtected => KafkaError.PolicyViolation,
        MetadataError.InvalidConfiguration => KafkaError.InvalidConfig,
        // These conflicts are transient, so the client should retry.
        MetadataError.ConfigurationChanged or MetadataError.UnknownNode or MetadataError.NodeNotActive or MetadataError.StaleIncarnation =>
            KafkaError.RequestTimedOut,
        _ => KafkaError.InvalidRequest,
    };
}
