using Microsoft.Extensions.Logging;

namespace Walrus.Client;

internal static partial class ConsumerLog
{
    [LoggerMessage(20, LogLevel.Warning, "The consumer of {Topic} in group {Group} continues after an error: {Reason}")]
    public static partial void Interrupted(this ILogger log, string topic, string group, string reason);

    [LoggerMessage(
        21,
        LogLevel.Warning,
        "The handler for topic {Topic}, group {Group} failed at partition {Partition}, offset {Offset}, attempt {Count}")]
    public static partial void HandlerFailed(
        this ILogger log, string topic, string group, int partition, long offset, int count, Exception failure);

    [LoggerMessage(
        25,
        LogLevel.Warning,
        "The consumer of {Topic} in group {Group} accepted {Count} records after their locks had ended, so they may be processed twice")]
    public static partial void AcceptedLate(this ILogger log, string topic, string group, int count);

    [LoggerMessage(26, LogLevel.Error, "The consumer of {Topic} in group {Group} cannot start, and keeps trying: {Reason}")]
    public static partial void NotStarted(this ILogger log, string topic, string group, string reason);
}
