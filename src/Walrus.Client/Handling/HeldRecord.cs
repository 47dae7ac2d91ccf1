using Microsoft.Extensions.Logging;

namespace Walrus.Client;

/// <summary>One delivery in a consumer, from its arrival until the broker has confirmed its outcome.</summary>
internal sealed class HeldRecord(Delivery delivery, long receivedAt)
{
    public Delivery Delivery => delivery;

    /// <summary>A timestamp of the client's clock, as is <see cref="StartedAt"/>.</summary>
    public long ReceivedAt { get; } = receivedAt;

    public long StartedAt { get; set; }

    /// <summary>When the lock was last granted or renewed.</summary>
    public long LockedAt { get; set; } = receivedAt;

    /// <summary>The source of the handler's token. It has no timer and no links, so it needs no disposal.</summary>
    public CancellationTokenSource Cancellation { get; } = new();

    public HandlerDecision Decision { get; } = new();

    /// <summary>Keeps this consumer's other deliveries of the record or its key waiting, until the handler has ended.</summary>
    public Turns.Turn? Turn { get; set; }

    /// <summary>Set while a suspect record runs alone.</summary>
    public IDisposable? Isolation { get; set; }

    public bool IsSuspect => delivery.Entry.IsSuspect;

    /// <summary>Runs the handler's cancellation callbacks on another thread, because they may block or throw.</summary>
    public async Task CancelAsync(ILogger log)
    {
        try
        {
            await Cancellation.CancelAsync().ConfigureAwait(false);
        }
        catch (AggregateException failure)
        {
            log.CallbackFailed(delivery.Topic, delivery.Group, failure);
        }
    }

    /// <summary>The line of <see cref="Turns"/> for the record. Two keys with one hash only lose their parallelism.</summary>
    public (int, long) LineOf(bool ordersByKey)
    {
        if (!ordersByKey || delivery.Data.Key is not { } key)
        {
            return (delivery.Partition, delivery.Offset);
        }

        HashCode hash = default;
        hash.AddBytes(key.Span);
        return (~delivery.Partition, hash.ToHashCode());
    }
}
