using Walrus.Protocol;

namespace Walrus.Client.Producing;

/// <summary>What an attempt to store a batch came to.</summary>
internal enum AttemptFate
{
    /// <summary>It is stored.</summary>
    Stored = 0,

    /// <summary>Nothing was done, and it may be tried again.</summary>
    NotNow = 1,

    /// <summary>This attempt has done nothing: another number comes next, or the partition does not know the producer.</summary>
    OutOfOrder = 2,

    /// <summary>It may or may not be stored.</summary>
    Unknown = 3,

    /// <summary>Nothing was done, and it would be refused again.</summary>
    Refused = 4,
}

/// <summary>How an attempt ended.</summary>
/// <param name="Fate">What it came to.</param>
/// <param name="Cause">Why it is not stored; null when it is.</param>
internal readonly record struct AttemptEnd(AttemptFate Fate, WalrusException? Cause = null)
{
    /// <summary>Whether another server may do better: this one did not answer, or could not reach the leader.</summary>
    public bool IsServersFault => Cause is ConnectionFailedException or RequestTimeoutException or OutcomeUnknownException or ProtocolViolationException
        || (Cause is ServerErrorException && Fate == AttemptFate.NotNow);

    /// <summary>Reads an exception of the client.</summary>
    public static AttemptEnd Of(WalrusException cause) => cause switch
    {
        ConnectionFailedException or RequestTimeoutException { IsOutcomeUnknown: false } => new AttemptEnd(AttemptFate.NotNow, cause),
        OutcomeUnknownException { InnerException: ServerErrorException { Code: ServerErrorCode.UnknownProducer } } =>
            new AttemptEnd(AttemptFate.OutOfOrder, cause),
        ServerErrorException error => new AttemptEnd(Classify(error.Code), cause),
        _ => new AttemptEnd(AttemptFate.Unknown, cause),
    };

    private static AttemptFate Classify(ServerErrorCode code) => code switch
    {
        ServerErrorCode.OutOfOrderSequence => AttemptFate.OutOfOrder,
        ServerErrorCode.Unavailable or ServerErrorCode.TooManyProducers or ServerErrorCode.TooManyConnections => AttemptFate.NotNow,
        ServerErrorCode.UnknownCommand or ServerErrorCode.UnknownTopic or ServerErrorCode.UnknownPartition
            or ServerErrorCode.UnknownSegment or ServerErrorCode.InvalidRequest or ServerErrorCode.InvalidFrameLength
            or ServerErrorCode.InvalidUtf8 or ServerErrorCode.ProducerFenced => AttemptFate.Refused,
        _ => AttemptFate.Unknown, // For example a storage failure, which may have left the batch in the log.
    };
}
