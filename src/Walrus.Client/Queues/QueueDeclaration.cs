using System.Globalization;
using Microsoft.Extensions.Logging;
using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>Creates a queue's topics, and sets the configs that the options declare and the group lacks.</summary>
internal sealed partial class QueueDeclaration(WalrusClient client, bool createsTopics, ILogger log)
{
    private const string Order = "walrus.share.order";
    private const string Backoff = "walrus.share.backoff.ms";
    private const string DeadLetterTopic = "errors.deadletterqueue.topic.name";
    private const string AcceptsLetters = "errors.deadletterqueue.group.enable";

    /// <summary>Throws a <see cref="WalrusException"/> if the consumer must not start.</summary>
    public async Task ApplyAsync(string topic, string group, QueueOptions options, CancellationToken cancellationToken)
    {
        _ = await client.FindTopicAsync(topic, createsTopics, cancellationToken).ConfigureAwait(false);
        IReadOnlyDictionary<string, string> existing = await ReadConfigsAsync(group, cancellationToken).ConfigureAwait(false);
        Dictionary<string, string?> missing = FindMissing(group, options, existing);
        string? dead = missing.GetValueOrDefault(DeadLetterTopic) ?? existing.GetValueOrDefault(DeadLetterTopic);
        if (dead == topic)
        {
            throw new QueueSetupException($"Group {group} cannot consume its own dead-letter topic {topic}. Use another group.");
        }

        if (dead is { Length: > 0 })
        {
            await PrepareDeadLetterTopicAsync(group, dead, cancellationToken).ConfigureAwait(false);
        }

        try
        {
            existing = missing.Count == 0
                ? existing
                : await client.ConfigureGroupAsync(group, missing, cancellationToken).ConfigureAwait(false);
        }
        catch (ServerErrorException rejected) when (!rejected.IsTransient)
        {
            if (missing.ContainsKey(DeadLetterTopic) || missing.ContainsKey(Order))
            {
                string configs = string.Join(' ', missing.Select(static config => $"{config.Key}={config.Value}"));
                string fix = rejected.Code == ServerErrorCode.AccessDenied
                    ? $" An operator can do it with `walrus-cli groups config {group} {configs}`."
                    : rejected.Message.Contains(Order, StringComparison.Ordinal) ? " OrderByKey needs a cluster at format level 4."
                    : "";
                throw new QueueSetupException($"Group {group} cannot be configured: {rejected.Message}.{fix}", rejected);
            }
        }

        foreach ((string name, string? declared) in Declared(options))
        {
            if (!string.Equals(existing.GetValueOrDefault(name), declared, StringComparison.OrdinalIgnoreCase))
            {
                LogDifference(group, name, existing.GetValueOrDefault(name, "(default)"), declared);
            }
        }
    }

    private static Dictionary<string, string?> Declared(QueueOptions options) => new Dictionary<string, string?>(StringComparer.Ordinal)
    {
        [Order] = options.OrderByKey ? "key" : null,
        ["share.delivery.count.limit"] = options.DeliveryLimit?.ToString(CultureInfo.InvariantCulture),
        [Backoff] = options.Backoff?.TotalMilliseconds.ToString("F0", CultureInfo.InvariantCulture),
        ["walrus.share.backoff.max.ms"] = options.MaxBackoff?.TotalMilliseconds.ToString("F0", CultureInfo.InvariantCulture),
        [DeadLetterTopic] = options.DeadLetterTopic,
    }.Where(static config => config.Value is not null).ToDictionary(StringComparer.Ordinal);

    /// <summary>A group with a dead-letter topic has been set up before, so it does not get the client's defaults.</summary>
    private static Dictionary<string, string?> FindMissing(string group, QueueOptions options, IReadOnlyDictionary<string, string> existing)
    {
        Dictionary<string, string?> wanted = Declared(options);
        if (!existing.ContainsKey(DeadLetterTopic))
        {
            wanted.TryAdd(Backoff, "1000");
            if (!options.DropFailedRecords)
            {
                wanted.TryAdd(DeadLetterTopic, $"{group}.dead");
                wanted.Add("errors.deadletterqueue.copy.record.enable", "true");
            }
        }

        return wanted.Where(config => !existing.ContainsKey(config.Key)).ToDictionary(StringComparer.Ordinal);
    }

    private async Task<IReadOnlyDictionary<string, string>> ReadConfigsAsync(string group, CancellationToken cancellationToken)
    {
        try
        {
            return await client.GetGroupConfigsAsync(group, cancellationToken).ConfigureAwait(false);
        }
        catch (ServerErrorException rejected) when (!rejected.IsTransient)
        {
            throw new QueueSetupException(
                $"The configs of group {group} cannot be checked: {rejected.Message}. A consumer needs the describe-configs grant on its "
                    + "group, and a cluster at format level 3 or higher.",
                rejected);
        }
    }

    /// <summary>
    /// A reader of the dead letters may have created their topic first, as an ordinary one. It is adopted only while it is empty, so that a
    /// wrong name puts no letters among other records.
    /// </summary>
    private async Task PrepareDeadLetterTopicAsync(string group, string topic, CancellationToken cancellationToken)
    {
        SettingsPatch accepting = new SettingsPatch().WithConfig(AcceptsLetters, "true");
        try
        {
            DescriptionDocument found = await FindOrCreateAsync(topic, accepting, cancellationToken).ConfigureAwait(false);
            string? accepts = found.Configs?.GetValueOrDefault(AcceptsLetters);
            if (createsTopics && accepts is null && found.Partitions.All(static partition => partition.End == 0))
            {
                await client.ConfigureAsync(topic, accepting, cancellationToken).ConfigureAwait(false);
            }
            else if (!string.Equals(accepts, "true", StringComparison.OrdinalIgnoreCase))
            {
                throw new QueueSetupException(
                    $"Topic {topic} does not accept the dead letters of group {group}. "
                        + $"Run `walrus-cli topics configure {topic} {AcceptsLetters}=true`, or choose another topic.");
            }
        }
        catch (UnknownTopicException missing)
        {
            throw new QueueSetupException(
                $"The dead-letter topic {topic} of group {group} does not exist. "
                    + $"Run `walrus-cli topics create {topic} {AcceptsLetters}=true`.",
                missing);
        }
        catch (ServerErrorException denied) when (denied.Code == ServerErrorCode.AccessDenied)
        {
            // A consumer needs no grant on this topic. The broker checks it when the group is configured.
        }
    }

    private async Task<DescriptionDocument> FindOrCreateAsync(string topic, SettingsPatch settings, CancellationToken cancellationToken)
    {
        try
        {
            await (createsTopics ? client.CreateTopicAsync(topic, partitions: 1, settings, cancellationToken) : Task.CompletedTask)
                .ConfigureAwait(false);
        }
        catch (ServerErrorException rejected) when (rejected.Code is ServerErrorCode.TopicAlreadyExists or ServerErrorCode.AccessDenied)
        {
            // The description shows whether the topic exists.
        }

        return await client.DescribeAsync(topic, cancellationToken).ConfigureAwait(false);
    }

    [LoggerMessage(
        24,
        LogLevel.Warning,
        "Group {Group} keeps {Config}={Actual}, although the application declares {Declared}. Change it with `walrus-cli groups config`")]
    private partial void LogDifference(string group, string config, string actual, string? declared);
}
