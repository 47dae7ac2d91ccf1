using Microsoft.Extensions.Logging;
using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>Ends the deliveries that a handler did not accept. The broker decides whether a released record has another attempt.</summary>
internal sealed partial class FailedDeliveries(WalrusClient client, ConsumerSettings settings, ILogger log)
{
    public async Task EndAsync(Delivery delivery, HandlerResult result)
    {
        bool isRejected = result.Outcome == DeliveryOutcome.Reject;
        string? reason = result.Error is null ? result.Message : $"{result.Error}: {result.Message}";
        string? error = settings.SendsErrors && result.Error is not null ? $"{result.Error}\n{result.StackTrace}" : null;
        SettledReceipts settled = await client.FailAsync(
            isRejected ? RequestKind.Reject : RequestKind.Release, delivery, result.Delay, reason, error).ConfigureAwait(false);
        if (settled.Late.Count > 0 || (!isRejected && delivery.Count < settings.DeliveryLimit))
        {
            return;
        }

        if (settings.DropsFailedRecords)
        {
            LogDropped(delivery.Topic, delivery.Group, delivery.Partition, delivery.Offset);
        }
        else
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
        27, LogLevel.Warning, "Group {Group} drops the failed record at partition {Partition}, offset {Offset} of topic {Topic}")]
    private partial void LogDropped(string topic, string group, int partition, long offset);
}
