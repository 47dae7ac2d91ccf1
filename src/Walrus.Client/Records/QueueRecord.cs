namespace Walrus.Client;

/// <summary>A record that a queue has locked for this consumer.</summary>
/// <remarks>
/// The first call of <see cref="Accept"/>, <see cref="Release()"/> or <see cref="Reject"/> decides the outcome. The consumer sends it to
/// the broker when the handler or the loop's body ends.
/// </remarks>
/// <typeparam name="T">The value's type.</typeparam>
public sealed class QueueRecord<T> : TopicRecord<T>
{
    private readonly HandlerDecision _decision;

    /// <summary>Creates a record for a unit test, which can then assert on <see cref="Outcome"/>.</summary>
    public QueueRecord(string? key, T value)
        : base(key, value) => (_decision, DeliveryCount) = (new(), 1);

    internal QueueRecord(Delivery delivery, RecordHeaders headers, T value, HandlerDecision decision)
        : base(delivery.Topic, new(delivery.Partition, delivery.Offset), delivery.Data, headers, value) =>
        (_decision, DeliveryCount) = (decision, delivery.Count);

    /// <summary>The number of this attempt, from 1. A duplicate after a failover can have the same count.</summary>
    public int DeliveryCount { get; init; }

    /// <summary>The outcome that has been decided.</summary>
    public RecordOutcome Outcome => _decision.Made?.Outcome switch
    {
        null => RecordOutcome.None,
        DeliveryOutcome.Accept => RecordOutcome.Accepted,
        DeliveryOutcome.Reject => RecordOutcome.Rejected,
        _ => RecordOutcome.Released,
    };

    /// <summary>The reason that was passed to <see cref="Reject"/>, or null.</summary>
    public string? RejectReason => Outcome == RecordOutcome.Rejected ? _decision.Made?.Message : null;

    /// <summary>The delay that was passed to <see cref="Release(TimeSpan)"/>, or null.</summary>
    public TimeSpan? ReleaseDelay => _decision.Made?.Delay;

    /// <summary>Finishes the record. A handler need not call this, because returning accepts the record.</summary>
    public void Accept() => _decision.TryMake(DeliveryOutcome.Accept);

    /// <summary>Fails this attempt without an exception. The record is retried after the backoff, up to the delivery limit.</summary>
    public void Release() => _decision.TryMake(DeliveryOutcome.Release);

    /// <summary>Like <see cref="Release()"/>, but retries the record after <paramref name="delay"/> instead of the backoff.</summary>
    /// <param name="delay">At most 12 hours. A negative delay, such as that of a time that has passed, counts as zero.</param>
    public void Release(TimeSpan delay)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(delay, QueueLimits.VisibilityMax);
        _decision.TryMake(new HandlerResult(DeliveryOutcome.Release) { Delay = delay < TimeSpan.Zero ? TimeSpan.Zero : delay });
    }

    /// <summary>Sends the record to the dead letters without a retry.</summary>
    /// <param name="reason">The dead letter's message. The broker stores its first 512 bytes.</param>
    public void Reject(string reason)
    {
        ArgumentNullException.ThrowIfNull(reason);
        _decision.TryMake(DeliveryOutcome.Reject, reason);
    }
}
