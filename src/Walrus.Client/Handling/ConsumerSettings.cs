namespace Walrus.Client;

/// <summary>The validated settings of a <see cref="QueueSession"/>.</summary>
internal sealed record ConsumerSettings(string Topic, string Group, int Concurrency, TimeSpan LockDuration)
{
    public int MaxPrefetch { get; init; }

    public TimeSpan ShutdownTimeout { get; init; }

    /// <summary>Cancels the handlers before <see cref="ShutdownTimeout"/> has passed, because the host's own timeout is shorter.</summary>
    public CancellationToken HostTimeout { get; init; }

    public TimeSpan? HandlerTimeout { get; init; }

    /// <summary>True if the group keeps each key's order, so that this consumer must never run two records of a key at once.</summary>
    public bool OrdersByKey { get; init; }

    /// <summary>True if the consumer has read the group's configs, and no key waits for an accept.</summary>
    public bool IsKnownUnordered { get; init; }

    public bool SkipsUnhandledTypes { get; init; }

    public bool SkipsUnknownTypes { get; init; }

    /// <summary>The group's attempts per record when the consumer started. Only the log depends on it.</summary>
    public int DeliveryLimit { get; init; } = int.MaxValue;

    public bool DropsFailedRecords { get; init; }

    /// <summary>True if the cluster stores an exception's type and stack trace in a dead letter.</summary>
    public bool SendsErrors { get; init; }

    /// <summary>Null without a host.</summary>
    public ConsumerHealth? Health { get; init; }
}
