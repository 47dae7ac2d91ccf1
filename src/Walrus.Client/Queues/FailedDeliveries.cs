using Microsoft.Extensions.Logging;
using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>
/// Retries or dead-letters the deliveries that a handler did not accept. The broker writes the letter if the group has a dead-letter topic.
/// Otherwise it would drop the record, so the consumer writes the letter to its own topic.
/// </summary>
internal sealed partial class FailedDeliveries(WalrusClient client, ConsumerSettings settings, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(5);

    /// <summary>True if the entry has used up its attempts without a result, for example because it crashes the application.</summary>
    public async Task<bool> IsExhaustedAsync(Delivery delivery)
    {
        try
        {
            return delivery is { IsKept: true, Count: > QueuePolicy.DeliveryLimitMin }
                && await QueuePolicy.FindAsync(client, delivery.Topic, delivery.Group).ConfigureAwait(false)
                    is { HasDeadLetterTopic: false } policy
                && delivery.Count > policy.DeliveryLimit;
        }
        catch (Exception failure) when (failure is WalrusException or ObjectDisposedException)
        {
            log.Interrupted(delivery.Topic, delivery.Group, failure.Message);
            return false; // One attempt too many is harmless.
        }
    }

    /// <summary>
    /// Writes the consumer's own letter if one is due, while the caller renews the lock. Returns the request that ends the delivery. After
    /// an error, the broker redelivers the entry. If it might drop the entry instead, this method retries until shutdown.
    /// </summary>
    public async Task<Func<Task>> PrepareAsync(Delivery delivery, HandlerResult result, CancellationToken stopping)
    {
        if (settings.RetryAfter is null && result.Outcome != DeliveryOutcome.Reject && delivery.Count < QueuePolicy.DeliveryLimitMin)
        {
            return () => ReleaseAsync(delivery, result); // No policy makes this the last attempt.
        }

        PollDelay pause = new(time, PauseMin, PauseMax);
        while (true)
        {
            bool mayBeDropped = delivery is { IsKept: false, Count: >= QueuePolicy.DeliveryLimitMin };
            try
            {
                QueuePolicy policy = await QueuePolicy.FindAsync(client, delivery.Topic, delivery.Group).ConfigureAwait(false);
                mayBeDropped &= !policy.HasDeadLetterTopic && delivery.Count >= policy.DeliveryLimit;
                return await PrepareAsync(delivery, result, policy, mayBeDropped).ConfigureAwait(false);
            }
            catch (Exception failure) when (failure is WalrusException or ArgumentException or ObjectDisposedException)
            {
                LogUnsettled(delivery.Topic, delivery.Group, delivery.Partition, delivery.Offset, failure.Message);
                if (!mayBeDropped || stopping.IsCancellationRequested)
                {
                    return static () => Task.CompletedTask;
                }
            }

            await pause.WaitAsync(stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<Func<Task>> PrepareAsync(Delivery delivery, HandlerResult result, QueuePolicy policy, bool mayBeDropped)
    {
        bool isLast = result.Outcome == DeliveryOutcome.Reject
            || delivery.Count >= policy.DeliveryLimit
            || (result.Outcome != DeliveryOutcome.Cancel
                && delivery.Count >= (settings.TriesMax ?? policy.DeliveryLimit ?? QueuePolicy.DeliveryLimitDefault));
        if (!isLast)
        {
            return result.Outcome == DeliveryOutcome.Cancel || policy.HasBackoff || settings.RetryAfter is not { } delay
                ? () => ReleaseAsync(delivery, result)
                : () => delivery.ExtendAsync(delay);
        }

        string message = result.Message
            ?? (result.Outcome == DeliveryOutcome.Reject ? "rejected by a consumer" : "the delivery limit was reached");
        if (policy.HasDeadLetterTopic)
        {
            return () => RejectAsync(delivery, result.Error is null ? message : $"{result.Error}: {message}");
        }

        if (settings.DropsFailedRecords)
        {
            LogDropped(delivery.Topic, delivery.Group, delivery.Partition, delivery.Offset);
            return () => delivery.RejectAsync();
        }

        // Without the lock, another consumer may have accepted the entry.
        if (!await delivery.ExtendAsync(settings.LockDuration).ConfigureAwait(false) && !mayBeDropped)
        {
            return static () => Task.CompletedTask;
        }

        string dead = settings.FallbackTopic ?? $"{delivery.Topic}.{delivery.Group}.dead";
        _ = await client.FindOrRegisterAsync(dead, CancellationToken.None).ConfigureAwait(false);
        try
        {
            _ = await client.PutAsync(dead, DeadLetter.Of(delivery, result.Error ?? "", message)).ConfigureAwait(false);
        }
        catch (BrokerTooOldException)
        {
            // This broker supports only text values, so store the value without the failure headers. The failure is still logged.
            await client.PutAsync(dead, delivery.Payload).ConfigureAwait(false);
        }

        LogDead(delivery.Topic, delivery.Group, delivery.Partition, delivery.Offset, dead);
        return () => delivery.AckAsync();
    }

    private Task<SettledReceipts> ReleaseAsync(Delivery delivery, HandlerResult result) =>
        client.ReleaseFailedAsync(delivery, result.Delay, result.Error is null ? null : $"{result.Error}: {result.Message}");

    private async Task RejectAsync(Delivery delivery, string reason)
    {
        if (await delivery.RejectAsync(reason, CancellationToken.None).ConfigureAwait(false))
        {
            LogDead(delivery.Topic, delivery.Group, delivery.Partition, delivery.Offset, "of the group");
        }
    }

    [LoggerMessage(
        22,
        LogLevel.Error,
        "The record at partition {Partition}, offset {Offset} of topic {Topic} failed in group {Group} and goes to the "
            + "dead-letter topic {DeadLetters}")]
    private partial void LogDead(string topic, string group, int partition, long offset, string deadLetters);

    [LoggerMessage(
        23,
        LogLevel.Error,
        "The failed record at partition {Partition}, offset {Offset} of topic {Topic} stays in group {Group}: {Reason}. If this persists, "
            + "set the group's errors.deadletterqueue.topic.name")]
    private partial void LogUnsettled(string topic, string group, int partition, long offset, string reason);

    [LoggerMessage(
        27, LogLevel.Warning, "Group {Group} drops the failed record at partition {Partition}, offset {Offset} of topic {Topic}")]
    private partial void LogDropped(string topic, string group, int partition, long offset);
}
