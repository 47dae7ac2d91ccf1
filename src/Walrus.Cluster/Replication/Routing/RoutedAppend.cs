namespace Walrus.Cluster;

/// <summary>The final status of a routed append.</summary>
public enum RoutingOutcome
{
    /// <summary>The append is acknowledged at <see cref="RoutedAppend.Offset"/>.</summary>
    Acknowledged = 0,

    /// <summary>Nothing was appended: no leader accepted it within <see cref="ClusterTimeouts.RouteWaitMax"/>. Safe to retry.</summary>
    Unavailable = 1,

    /// <summary>
    /// The records may or may not be committed: the response was lost, a failover occurred, or the leader's storage failed.
    /// </summary>
    Unknown = 2,

    /// <summary>Rejected by the leader's storage engine.</summary>
    Failed = 3,

    /// <summary>Nothing was appended: the topic was deleted.</summary>
    TopicGone = 4,

    /// <summary>Rejected: the sequence number is out of order. <see cref="RoutedAppend.Number"/> is the expected sequence number.</summary>
    OutOfOrder = 5,

    /// <summary>Rejected: the producer is fenced. <see cref="RoutedAppend.Number"/> is the newer epoch.</summary>
    Fenced = 6,

    /// <summary>Rejected: the partition's producer table is full.</summary>
    TooManyProducers = 7,

    /// <summary>
    /// Rejected: the producer is unknown and this is not its first batch. The batch may have been stored before the producer's state
    /// expired.
    /// </summary>
    UnknownProducer = 8,

    /// <inheritdoc cref="AppendStatus.Unverified"/>
    Unverified = 9,

    /// <inheritdoc cref="AppendStatus.TransactionEnded"/>
    TransactionEnded = 10,

    /// <inheritdoc cref="AppendStatus.ConditionFailed"/>
    ConditionFailed = 11,
}

/// <summary>The result of a routed append: the base offset on success, or an error message.</summary>
public readonly record struct RoutedAppend(RoutingOutcome Outcome, Offset Offset = default, string? Reason = null)
{
    /// <summary>The expected sequence number for OutOfOrder, or the current epoch for Fenced; otherwise 0.</summary>
    public int Number { get; init; }

    /// <summary>Converts a leader's final result.</summary>
    internal static RoutedAppend Of(in AppendOutcome outcome) => outcome.Status switch
    {
        AppendStatus.Acknowledged => new RoutedAppend(RoutingOutcome.Acknowledged, outcome.Offset),
        AppendStatus.Unknown => new RoutedAppend(
            RoutingOutcome.Unknown,
            default,
            outcome.Failure?.Message
                ?? "the write was not acknowledged: too few replicas responded, or the segment was sealed first; the entry may be stored"),
        AppendStatus.OutOfOrder => new RoutedAppend(RoutingOutcome.OutOfOrder) { Number = outcome.Number },
        AppendStatus.Fenced => new RoutedAppend(RoutingOutcome.Fenced) { Number = outcome.Number },
        AppendStatus.TooManyProducers => new RoutedAppend(
            RoutingOutcome.TooManyProducers, default, "too many producers: reuse producer instances, or raise --state-memory-bytes"),
        AppendStatus.UnknownProducer => new RoutedAppend(RoutingOutcome.UnknownProducer),
        AppendStatus.Unverified => new RoutedAppend(RoutingOutcome.Unverified),
        AppendStatus.TransactionEnded => new RoutedAppend(RoutingOutcome.TransactionEnded),
        AppendStatus.ConditionFailed => new RoutedAppend(RoutingOutcome.ConditionFailed),
        AppendStatus.Failed => new RoutedAppend(RoutingOutcome.Failed, default, outcome.Failure?.Message ?? "the store failed"),
        _ => new RoutedAppend(RoutingOutcome.Unavailable, default, "this node lost leadership before it accepted the entry"),
    };
}
