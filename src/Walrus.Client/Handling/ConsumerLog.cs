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

    [LoggerMessage(28, LogLevel.Error, "The consumer of {Topic} in group {Group} stops after an unexpected exception")]
    public static partial void Faulted(this ILogger log, string topic, string group, Exception failure);

    [LoggerMessage(
        29,
        LogLevel.Warning,
        "The record at partition {Partition}, offset {Offset} of topic {Topic} may have crashed a consumer of group {Group}, so it runs "
            + "alone while other records wait")]
    public static partial void RunsAlone(this ILogger log, string topic, string group, int partition, long offset);

    [LoggerMessage(
        35,
        LogLevel.Warning,
        "The record at partition {Partition}, offset {Offset} of topic {Topic} must run alone in group {Group}, but another such record "
            + "is still running. It waits for that handler or for another instance, without using an attempt. Set HandlerTimeout to "
            + "limit the wait")]
    public static partial void CannotRunAlone(this ILogger log, string topic, string group, int partition, long offset);

    [LoggerMessage(
        37,
        LogLevel.Warning,
        "The consumer of {Topic} in group {Group} stopped before the broker responded. Unconfirmed records are delivered again when "
            + "their locks expire")]
    public static partial void StoppedUnconfirmed(this ILogger log, string topic, string group);

    [LoggerMessage(
        40,
        LogLevel.Warning,
        "The consumer of {Topic} in group {Group} has lost its lock of partition {Partition}, offset {Offset}, and cancels the handler. "
            + "Another instance may run the record")]
    public static partial void LockLost(this ILogger log, string topic, string group, int partition, long offset);

    [LoggerMessage(38, LogLevel.Warning, "A cancellation callback of a handler for topic {Topic}, group {Group} has failed")]
    public static partial void CallbackFailed(this ILogger log, string topic, string group, Exception failure);

    [LoggerMessage(
        33,
        LogLevel.Warning,
        "The thread pool is blocked and cannot grow, so each handler for topic {Topic}, group {Group} now starts on its own thread. "
            + "Handlers that block after an await can still lose their locks: remove the runtime setting ThreadPool.MinThreads, or raise "
            + "it above Concurrency")]
    public static partial void PoolIsFixed(this ILogger log, string topic, string group);
}
