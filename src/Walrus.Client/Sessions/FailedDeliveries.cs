using Microsoft.Extensions.Logging;
using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>
/// Ends the deliveries that a handler did not accept. The broker would drop a rejected record if the group had lost its dead-letter topic,
/// so such a record stays locked until the group has one again.
/// </summary>
internal sealed partial class FailedDeliveries(WalrusClient client, ConsumerSettings settings, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(5);
    private static readonly Func<Task> LetLockExpire = static () => Task.CompletedTask;

    private readonly SharedLookup<QueuePolicy> _policy = new(() => QueuePolicy.FindAsync(client, settings.Topic, settings.Group));

    /// <summary>True if the entry has used up its attempts without a result, for example because it crashes the application.</summary>
    public async Task<bool> IsExhaustedAsync(Delivery delivery)
    {
        try
        {
            return delivery.Count > QueuePolicy.DeliveryLimitMin
                && await _policy.FindAsync().ConfigureAwait(false) is { HasDeadLetterTopic: false } policy
                && delivery.Count > policy.DeliveryLimit;
        }
        catch (Exception failure) when (failure is WalrusException or ObjectDisposedException)
        {
            log.Interrupted(delivery.Topic, delivery.Group, failure.Message);
            return false; // One attempt too many is harmless.
        }
    }

    /// <summary>Returns the request that ends the delivery. The caller renews the lock meanwhile.</summary>
    public async Task<Func<Task>> PrepareAsync(Delivery delivery, HandlerResult result, CancellationToken stopping)
    {
        bool isRejected = result.Outcome == DeliveryOutcome.Reject;
        if (!isRejected && delivery.Count < QueuePolicy.DeliveryLimitMin)
        {
            return () => ReleaseAsync(delivery, result); // No policy makes this the last attempt.
        }

        try
        {
            QueuePolicy policy = await _policy.FindAsync().ConfigureAwait(false);
            if (!isRejected && delivery.Count < (policy.DeliveryLimit ?? QueuePolicy.DeliveryLimitDefault))
            {
                return () => ReleaseAsync(delivery, result);
            }

            if (!policy.HasDeadLetterTopic && settings.DropsFailedRecords)
            {
                LogDropped(delivery.Topic, delivery.Group, delivery.Partition, delivery.Offset);
                return () => delivery.RejectAsync();
            }

            bool canReject = policy.HasDeadLetterTopic || await AwaitDeadLetterTopicAsync(delivery, stopping).ConfigureAwait(false);
            return canReject ? () => RejectAsync(delivery, result) : LetLockExpire;
        }
        catch (Exception failure) when (failure is WalrusException or ObjectDisposedException)
        {
            LogUnsettled(delivery.Topic, delivery.Group, delivery.Partition, delivery.Offset, failure.Message);
            return LetLockExpire;
        }
    }

    /// <summary>Returns false if the consumer stops first.</summary>
    private async Task<bool> AwaitDeadLetterTopicAsync(Delivery delivery, CancellationToken stopping)
    {
        string problem = $"Group {delivery.Group} has no dead-letter topic, so its failed records stay locked. "
            + $"Run `walrus-cli groups create-queue {delivery.Topic} {delivery.Group}`, or restart the application";
        LogUnsettled(delivery.Topic, delivery.Group, delivery.Partition, delivery.Offset, problem);
        PollDelay pause = new(time, PauseMin, PauseMax);
        try
        {
            while (!stopping.IsCancellationRequested)
            {
                settings.Health?.ReportLetters(problem);
                await pause.WaitAsync(stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                QueuePolicy policy = await _policy.FindAsync().ConfigureAwait(false);
                if (policy.HasDeadLetterTopic)
                {
                    return true;
                }
            }

            return false;
        }
        finally
        {
            settings.Health?.ReportLetters(null);
        }
    }

    private Task<SettledReceipts> ReleaseAsync(Delivery delivery, HandlerResult result) =>
        client.ReleaseFailedAsync(delivery, result.Delay, result.Error is null ? null : $"{result.Error}: {result.Message}");

    private async Task RejectAsync(Delivery delivery, HandlerResult result)
    {
        string message = result.Message
            ?? (result.Outcome == DeliveryOutcome.Reject ? "rejected by a consumer" : "the delivery limit was reached");
        string reason = result.Error is null ? message : $"{result.Error}: {message}";
        if (await delivery.RejectAsync(reason, CancellationToken.None).ConfigureAwait(false))
        {
            LogDead(delivery.Topic, delivery.Group, delivery.Partition, delivery.Offset);
        }
    }

    [LoggerMessage(
        22,
        LogLevel.Error,
        "The record at partition {Partition}, offset {Offset} of topic {Topic} failed in group {Group} and goes to the group's "
            + "dead-letter topic")]
    private partial void LogDead(string topic, string group, int partition, long offset);

    [LoggerMessage(
        23,
        LogLevel.Error,
        "The failed record at partition {Partition}, offset {Offset} of topic {Topic} stays in group {Group}: {Reason}")]
    private partial void LogUnsettled(string topic, string group, int partition, long offset, string reason);

    [LoggerMessage(
        27, LogLevel.Warning, "Group {Group} drops the failed record at partition {Partition}, offset {Offset} of topic {Topic}")]
    private partial void LogDropped(string topic, string group, int partition, long offset);
}
