namespace Walrus.Protocol;

/// <summary>The kind of an <c>ERR</c> response. Later versions may add codes.</summary>
public enum ServerErrorCode
{
    /// <summary>An error without a specific code, such as a storage failure. The message has the details.</summary>
    Other = 0,

    /// <summary>An argument is missing, malformed or out of range.</summary>
    InvalidRequest = 1,

    /// <summary>The request is empty or exceeds the broker's frame size limit.</summary>
    InvalidFrameLength = 2,

    /// <summary>A text request is not valid UTF-8.</summary>
    InvalidUtf8 = 3,

    /// <summary>The broker does not support the command.</summary>
    UnknownCommand = 4,

    /// <summary>The topic does not exist.</summary>
    UnknownTopic = 5,

    /// <summary>The topic has no such partition.</summary>
    UnknownPartition = 6,

    /// <summary>The segment does not exist, or retention has deleted the requested position.</summary>
    UnknownSegment = 7,

    /// <summary>The consumer group does not exist.</summary>
    UnknownGroup = 8,

    /// <summary>The node is not a member of the cluster.</summary>
    UnknownNode = 9,

    /// <summary>The connection must log in first, or its login has expired.</summary>
    NotAuthenticated = 10,

    /// <summary>The user name or password is wrong.</summary>
    AuthenticationFailed = 11,

    /// <summary>The port or the login mechanism requires TLS.</summary>
    TlsRequired = 12,

    /// <summary>The user lacks a grant for the operation.</summary>
    AccessDenied = 13,

    /// <summary>The broker is at its connection limit. It executed no request of this connection.</summary>
    TooManyConnections = 14,

    /// <summary>The request had no effect, for example because no leader is elected. A retry may succeed.</summary>
    Unavailable = 15,

    /// <summary>The request may have taken effect. A retry may apply it twice.</summary>
    OutcomeUnknown = 16,

    /// <summary>The partition has no state for the producer. This attempt stored nothing, but an earlier one may have.</summary>
    UnknownProducer = 17,

    /// <summary>The batch does not have the expected sequence number.</summary>
    OutOfOrderSequence = 18,

    /// <summary>The producer id is in use with a newer epoch.</summary>
    ProducerFenced = 19,

    /// <summary>The partition is at its limit of active producers. Only version 0.1 returns this error.</summary>
    TooManyProducers = 20,

    /// <summary>The topic cannot be created, because it already exists.</summary>
    TopicAlreadyExists,

    /// <summary>The Kafka group has members, so its offsets cannot be changed.</summary>
    GroupNotEmpty,

    /// <summary>The next record belongs to an open transaction. A retry succeeds when the transaction has ended.</summary>
    OpenTransaction,

    /// <summary>An APPEND-AT stored nothing, because the log has another end offset, or the topic was recreated or promoted.</summary>
    ConditionFailed,
}
