using Walrus.Cluster.Metadata;
using Walrus.Consensus;
using Walrus.Kafka;
using Walrus.Protocol;

namespace Walrus.Broker.Results;

/// <summary>The category of a <see cref="BrokerError"/>.</summary>
internal enum BrokerErrorCode
{
    /// <summary>The request was rejected. Repeating it unchanged will usually fail again.</summary>
    Invalid,
    NotFound,
    Unauthenticated,
    Forbidden,

    /// <summary>The request was not executed and can be retried.</summary>
    Unavailable,

    /// <summary>The request may or may not have taken effect.</summary>
    OutcomeUnknown,
}

/// <summary>
/// An expected failure of an operation. Front ends branch on the code. The message is also the native protocol's error text, whose leading
/// words released clients match.
/// </summary>
internal sealed record BrokerError(BrokerErrorCode Code, string Message)
{
    public static BrokerError EndUnavailable { get; } = new(BrokerErrorCode.Unavailable, ErrorTexts.EndUnavailable);

    /// <summary>The reason why the metadata state machine rejected the change, if it did.</summary>
    public MetadataError Rejection { get; init; }

    /// <summary>Overrides the error code that a Kafka client receives.</summary>
    public KafkaError? KafkaCode { get; init; }

    /// <summary>Overrides the error code that a client of the schema registry's REST API receives.</summary>
    public RegistryError? RegistryCode { get; init; }

    public static BrokerError Of(RegistryError code, string message) => new(BrokerErrorCode.Invalid, message) { RegistryCode = code };

    public static BrokerError Invalid(string message) => new(BrokerErrorCode.Invalid, message);

    public static BrokerError NotFound(string message) => new(BrokerErrorCode.NotFound, message);

    public static BrokerError Unavailable(string? reason) => new(BrokerErrorCode.Unavailable, ErrorTexts.Unavailable(reason));

    public static BrokerError OutcomeUnknown(string? reason) => new(BrokerErrorCode.OutcomeUnknown, ErrorTexts.OutcomeUnknown(reason));

    public static BrokerError UnknownTopic(TopicName topic) => NotFound(ErrorTexts.UnknownTopic(topic));

    public static BrokerError UnknownPartition(TopicName topic, int partition) => NotFound(ErrorTexts.UnknownPartition(topic, partition));

    public static BrokerError UnknownSegment(TopicName topic, SegmentNumber segment) => NotFound(ErrorTexts.UnknownSegment(topic, segment));

    public static BrokerError UnknownNode(NodeId node) => NotFound(ErrorTexts.UnknownNode(node));

    /// <summary>The topic was deleted during the request. The error is retriable, because a new topic may have the same name.</summary>
    public static BrokerError TopicGone(TopicName topic) =>
        Unavailable($"topic {topic.Value} has just been deleted and may have been recreated");

    public static BrokerError Rejected(MetadataResult result)
    {
        BrokerError error = result.Rejection == MetadataError.UnknownNode
            ? UnknownNode(result.Node.Node)
            : Invalid(MetadataErrorTexts.Describe(result));
        return error with { Rejection = result.Rejection };
    }
}
