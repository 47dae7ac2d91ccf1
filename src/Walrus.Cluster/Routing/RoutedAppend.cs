namespace Walrus.Cluster;

/// <summary>What became of an append that may have gone to another node.</summary>
public enum RouteFate
{
    /// <summary>It is acknowledged at <see cref="RoutedAppend.Offset"/>.</summary>
    Acknowledged = 0,

    /// <summary>Nothing was appended: no leader accepted it within <see cref="Limits.RouteWaitMax"/>. Safe to retry.</summary>
    Unavailable = 1,

    /// <summary>
    /// It may be in the log, now or later, or never: the answer was lost, the segment was sealed by others while it waited, or the leader's store failed under
    /// it.
    /// </summary>
    Unknown = 2,

    /// <summary>Nothing was appended: the leader's store did not take it.</summary>
    Failed = 3,

    /// <summary>Nothing was appended: the topic was deleted.</summary>
    TopicGone = 4,

    /// <summary>Nothing was appended: the producer's numbers do not go on there. <see cref="RoutedAppend.Number"/> comes next.</summary>
    OutOfOrder = 5,

    /// <summary>Nothing was appended: the producer's id is used in a newer epoch, <see cref="RoutedAppend.Number"/>.</summary>
    Fenced = 6,

    /// <summary>Nothing was appended: the partition remembers as many producers as it can.</summary>
    TooManyProducers = 7,

    /// <summary>
    /// Nothing was appended now: the partition does not know the producer, whose first batch this is not. It may have been appended before, and forgotten.
    /// </summary>
    UnknownProducer = 8,
}

/// <summary>The end of a routed append.</summary>
/// <param name="Fate">How it ended.</param>
/// <param name="Offset">The entry's offset, when acknowledged.</param>
/// <param name="Reason">Which node failed and why, as text; null when acknowledged.</param>
public readonly record struct RoutedAppend(RouteFate Fate, Offset Offset = default, string? Reason = null)
{
    /// <summary>The sequence number or the epoch that belongs to the fate; 0 for all others.</summary>
    public int Number { get; init; }

    /// <summary>What an append came to where it was led. Not for outcomes after which it is tried again.</summary>
    internal static RoutedAppend Of(in AppendOutcome outcome) => outcome.Fate switch
    {
        AppendFate.Acknowledged => new RoutedAppend(RouteFate.Acknowledged, outcome.Offset),
        AppendFate.Unknown => new RoutedAppend(RouteFate.Unknown, default, outcome.Failure?.Message ?? "too few replicas answered, or the segment was sealed while the entry waited; it may be stored"),
        AppendFate.OutOfOrder => new RoutedAppend(RouteFate.OutOfOrder) { Number = outcome.Number },
        AppendFate.Fenced => new RoutedAppend(RouteFate.Fenced) { Number = outcome.Number },
        AppendFate.TooManyProducers => new RoutedAppend(RouteFate.TooManyProducers),
        AppendFate.UnknownProducer => new RoutedAppend(RouteFate.UnknownProducer),
        AppendFate.Failed => new RoutedAppend(RouteFate.Failed, default, outcome.Failure?.Message ?? "the store failed"),
        _ => new RoutedAppend(RouteFate.Unavailable, default, "this node lost leadership before it accepted the entry"),
    };
}
