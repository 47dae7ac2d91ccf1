using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Walrus.Client;

namespace Walrus.EntityFrameworkCore;

/// <summary>The package's log and meter.</summary>
internal static partial class Telemetry
{
    public const string TopicTag = "messaging.destination.name";

    private const string Name = "Walrus.EntityFrameworkCore";

    public static ILogger LogOf(IServiceProvider services) =>
        services.GetRequiredService<IOptions<WalrusOptions>>().Value.LoggerFactory?.CreateLogger(Name) ?? NullLogger.Instance;

    public static Meter? MeterOf(IServiceProvider services) => services.GetService<IMeterFactory>()?.Create(Name);

    /// <summary>Adds the innermost cause, which EF Core hides behind "likely due to a transient failure".</summary>
    public static string Reason(this Exception failure) =>
        failure.InnerException is null ? failure.Message : $"{failure.Message} ({failure.GetBaseException().Message})";

    [LoggerMessage(1, LogLevel.Warning, "The outbox of {Context} continues after an error: {Reason}")]
    public static partial void OutboxInterrupted(this ILogger log, string context, string reason);

    [LoggerMessage(
        2,
        LogLevel.Warning,
        "The outbox of {Context} could not publish {Count} records to {Topic}, such as {Id}. Their keys wait for a retry: {Reason}")]
    public static partial void RecordsBlocked(this ILogger log, string context, int count, string topic, Guid id, string reason);

    [LoggerMessage(3, LogLevel.Warning, "The inbox of {Context} could not delete old IDs, and will try again: {Reason}")]
    public static partial void CleanupFailed(this ILogger log, string context, string reason);

    [LoggerMessage(4, LogLevel.Debug, "Group {Group} has already handled the record at partition {Partition}, offset {Offset} of {Topic}")]
    public static partial void RepeatSkipped(this ILogger log, string group, int partition, long offset, string topic);

    [LoggerMessage(
        5,
        LogLevel.Warning,
        "A context ended with an unsaved record for {Topic} in the outbox of {Context}, so it is not published. "
            + "Call SaveChanges on that context, or GetOutbox on the context that you save.")]
    public static partial void RecordNotSaved(this ILogger log, string context, string topic);

    [LoggerMessage(
        6,
        LogLevel.Warning,
        "Group {Group} could not store the failure at partition {Partition}, offset {Offset} of {Topic}, so a repeat may run: {Reason}")]
    public static partial void FailureNotStored(this ILogger log, string group, int partition, long offset, string topic, string reason);

    [LoggerMessage(
        7,
        LogLevel.Warning,
        "Group {Group} skips partition {Partition}, offset {Offset} of {Topic}, which repeats the failed record at {FailedCopy}. "
            + "Retry its dead letter. If a reset has passed it, produce the record with a new ID.")]
    public static partial void FailedRepeatSkipped(
        this ILogger log, string group, int partition, long offset, string topic, string failedCopy);
}
