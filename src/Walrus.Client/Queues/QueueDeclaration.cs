using System.Globalization;
using Microsoft.Extensions.Logging;
using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>Sends the broker the options that an application has set, and logs what became of them.</summary>
internal sealed partial class QueueDeclaration(WalrusClient client, bool createsTopics, ILogger log)
{
    private const string Order = "walrus.share.order";

    /// <summary>Adds the group's policy to the settings. Throws a <see cref="WalrusException"/> if the consumer must not start.</summary>
    public async Task<ConsumerSettings> ApplyAsync(ConsumerSettings settings, QueueOptions options, CancellationToken cancellationToken)
    {
        _ = await client.FindTopicAsync(settings.Topic, createsTopics, cancellationToken).ConfigureAwait(false);
        DeclareQueueRequest request = new(settings.Topic, settings.Group, ConfigsOf(options), createsTopics);
        DeclaredQueueDocument queue = await DeclareAsync(request, cancellationToken).ConfigureAwait(false);
        LogResult(request, queue);

        // Another queue or service of this group may depend on the order, so only an operator can end it.
        if (options.DeclaredOrderByKey == false && queue.OrdersByKey)
        {
            LogDifference(settings.Group, Order, "key", "none", ResetCommand(settings.Group, Order));
        }

        return settings with
        {
            OrdersByKey = queue.OrdersByKey,
            IsKnownUnordered = !queue.OrdersByKey,
            DeliveryLimit = queue.DeliveryLimit,
            DropsFailedRecords = queue.DropsFailedRecords,
            SendsErrors = queue.KeepsErrors,
        };
    }

    private static Dictionary<string, string> ConfigsOf(QueueOptions options)
    {
        Dictionary<string, string> configs = new(StringComparer.Ordinal);
        Declare(Order, options.OrderByKey ? "key" : null);
        Declare("share.delivery.count.limit", options.DeliveryLimit?.ToString(CultureInfo.InvariantCulture));
        Declare("walrus.share.backoff.ms", options.Backoff?.TotalMilliseconds.ToString("F0", CultureInfo.InvariantCulture));
        Declare("walrus.share.backoff.max.ms", options.MaxBackoff?.TotalMilliseconds.ToString("F0", CultureInfo.InvariantCulture));
        Declare("errors.deadletterqueue.topic.name", options.DeadLetterTopic);
        Declare("walrus.share.failed.records", options.DropFailedRecords ? "drop" : null);
        return configs;

        void Declare(string name, string? value)
        {
            if (value is not null)
            {
                configs[name] = value;
            }
        }
    }

    private static string Describe(DeclareQueueRequest request) =>
        string.Join(' ', request.Configs.Select(static config => $"{config.Key}={config.Value}"));

    private static string ResetCommand(string group, string config) => $"`walrus-cli groups config {group} {config}=`";

    private async Task<DeclaredQueueDocument> DeclareAsync(DeclareQueueRequest request, CancellationToken cancellationToken)
    {
        try
        {
            return await client.DeclareQueueAsync(request, cancellationToken).ConfigureAwait(false);
        }
        catch (ServerErrorException rejected) when (!rejected.IsTransient)
        {
            string fix = rejected.Code switch
            {
                ServerErrorCode.UnknownCommand => " A queue's consumer needs brokers of release 0.4. Upgrade them first.",
                ServerErrorCode.AccessDenied when request.Configs.Count > 0 => $" The consumer needs {Describe(request)}.{Advice(request)}",
                ServerErrorCode.AccessDenied => Advice(request),
                _ => "",
            };
            throw new QueueSetupException($"Group {request.Group} cannot consume {request.Topic}: {rejected.Message}.{fix}", rejected);
        }
    }

    private string Advice(DeclareQueueRequest request) =>
        $" An operator can set the queue up with `walrus-cli groups create-queue {request.Topic} {request.Group} --worker "
            + $"{client.User ?? "USER"}`.";

    private void LogResult(DeclareQueueRequest request, DeclaredQueueDocument queue)
    {
        string group = request.Group;
        foreach ((string name, string before) in queue.Changed)
        {
            LogChange(group, name, before, request.Configs.GetValueOrDefault(name) ?? "its default");
        }

        foreach ((string name, string? actual, string by) in queue.Overridden)
        {
            LogDifference(group, name, actual, request.Configs[name], ResetCommand(group, by));
        }

        if (queue.Rejection is { } rejection)
        {
            LogNotApplied(Describe(request), $"Group {group} cannot be configured: {rejection}.{Advice(request)}");
        }

        if (queue.ExpiringLetterTopic is { } topic)
        {
            LogLettersExpire(topic, group, $"walrus-cli topics configure {topic} retention.ms=-1 retention.bytes=-1");
        }
    }

    [LoggerMessage(
        24,
        LogLevel.Warning,
        "Group {Group} keeps {Config}={Actual}, although the application declares {Declared}. To let the application decide, run "
            + "{Command} and restart it")]
    private partial void LogDifference(string group, string config, string? actual, string declared, string command);

    [LoggerMessage(31, LogLevel.Warning, "The application changes {Config} of group {Group} from {Before} to {After}")]
    private partial void LogChange(string group, string config, string before, string? after);

    [LoggerMessage(
        34, LogLevel.Warning, "Retention deletes the open dead letters of group {Group} in {Topic}. To keep them, run `{Command}`")]
    private partial void LogLettersExpire(string topic, string group, string command);

    [LoggerMessage(32, LogLevel.Warning, "The consumer runs without {Configs}. {Problem}")]
    private partial void LogNotApplied(string configs, string problem);
}
