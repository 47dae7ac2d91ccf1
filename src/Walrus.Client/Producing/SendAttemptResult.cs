using Walrus.Protocol;

namespace Walrus.Client.Producing;

/// <summary>The outcome of one attempt to send a batch.</summary>
internal enum SendAttemptOutcome
{
    Stored = 0,

    /// <summary>The attempt had no effect and can be retried.</summary>
    NotNow = 1,

    /// <summary>The attempt had no effect: the sequence number was unexpected, or the producer is unknown.</summary>
    OutOfOrder = 2,

    /// <summary>The batch may have been stored.</summary>
    Unknown = 3,

    /// <summary>The batch was rejected permanently.</summary>
    Rejected = 4,

    /// <summary>The batch was rejected for one of its records or for its size. A part of it may be accepted.</summary>
    InvalidRecords = 5,
}

internal readonly record struct SendAttemptResult(SendAttemptOutcome Outcome, WalrusException? Cause = null)
{
    /// <summary>Whether to fail over, because this server did not respond or could not reach the leader.</summary>
    public bool IsServersFault =>
        Cause is ConnectionFailedException or RequestTimeoutException or OutcomeUnknownException or ProtocolViolationException
        || (Cause is ServerErrorException && Outcome == SendAttemptOutcome.NotNow);

    /// <summary>Classifies a client exception.</summary>
    public static SendAttemptResult Of(WalrusException cause) => cause switch
    {
        ConnectionFailedException or RequestTimeoutException { IsOutcomeUnknown: false } =>
            new SendAttemptResult(SendAttemptOutcome.NotNow, cause),
        OutcomeUnknownException { InnerException: ServerErrorException { Code: ServerErrorCode.UnknownProducer } } =>
            new SendAttemptResult(SendAttemptOutcome.OutOfOrder, cause),
        _ when BatchRejection.IsCausedByRecords(cause) => new SendAttemptResult(SendAttemptOutcome.InvalidRecords, cause),
        ServerErrorException error => new SendAttemptResult(Classify(error.Code), cause),
        _ => new SendAttemptResult(SendAttemptOutcome.Unknown, cause),
    };

    private static SendAttemptOutcome Classify(ServerErrorCode code) => code switch
    {
        ServerErrorCode.OutOfOrderSequence => SendAttemptOutcome.OutOfOrder,
        ServerErrorCode.Unavailable or ServerErrorCode.TooManyProducers or ServerErrorCode.TooManyConnections => SendAttemptOutcome.NotNow,
        ServerErrorCode.UnknownCommand or ServerErrorCode.UnknownTopic or ServerErrorCode.UnknownPartition
            or ServerErrorCode.UnknownSegment or ServerErrorCode.InvalidRequest or ServerErrorCode.InvalidUtf8
            or ServerErrorCode.ProducerFenced or ServerErrorCode.AccessDenied => SendAttemptOutcome.Rejected,
        _ => SendAttemptOutcome.Unknown, // Any other error, such as a storage failure, may have left the batch in the log.
    };
}
