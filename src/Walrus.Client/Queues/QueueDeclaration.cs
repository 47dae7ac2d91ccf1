using Microsoft.Extensions.Logging;
using Walrus.Protocol;

namespace Walrus.Client;

/// <summary>Creates a queue's topics, and sets the configs of its <see cref="GroupConfigPlan"/>.</summary>
internal sealed partial class QueueDeclaration(WalrusClient client, bool createsTopics, ILogger log)
{
    private const string AcceptsLetters = "errors.deadletterqueue.group.enable";

    /// <summary>Adds the group's order to the settings. Throws a <see cref="WalrusException"/> if the consumer must not start.</summary>
    public async Task<ConsumerSettings> ApplyAsync(ConsumerSettings settings, QueueOptions options, CancellationToken cancellationToken)
    {
        string group = settings.Group;
        _ = await client.FindTopicAsync(settings.Topic, createsTopics, cancellationToken).ConfigureAwait(false);
        IReadOnlyDictionary<string, string> before = await ReadConfigsAsync(group, cancellationToken).ConfigureAwait(false);
        bool isNew = await IsNewAsync(settings, before, cancellationToken).ConfigureAwait(false);
        GroupConfigPlan plan = new(group, options, before, isNew);
        if (plan.FindConflict(settings.Topic) is { } conflict)
        {
            throw new QueueSetupException(conflict);
        }

        if (plan.ValueOf(GroupConfigPlan.DeadLetterTopic) is { } dead)
        {
            await PrepareDeadLetterTopicAsync(group, dead, cancellationToken).ConfigureAwait(false);
        }

        if (plan.Changes.Count > 0 && await TryConfigureAsync(group, plan, cancellationToken).ConfigureAwait(false))
        {
            foreach ((string name, string? value) in plan.Changes.Where(change => before.ContainsKey(change.Key)))
            {
                LogChange(group, name, before[name], value);
            }
        }

        LogOverriddenOptions(group, plan, options);
        return settings with { OrdersByKey = plan.OrdersByKey };
    }

    private void LogOverriddenOptions(string group, GroupConfigPlan plan, QueueOptions options)
    {
        foreach ((string name, string declared) in plan.Declared)
        {
            if (!GroupConfigPlan.IsEqual(plan.ValueOf(name), declared))
            {
                LogDifference(group, name, plan.ValueOf(name), declared, $"walrus-cli groups config {group} {plan.OverriderOf(name)}=");
            }
        }

        // Another queue or service of this group may depend on the order, so only an operator can end it.
        if (options.DeclaredOrderByKey == false && plan.OrdersByKey)
        {
            LogDifference(group, GroupConfigPlan.Order, "key", "none", $"walrus-cli groups config {group} {GroupConfigPlan.Order}=");
        }
    }

    /// <summary>A group is new until it has a dead-letter topic and has consumed. An operator may have named that topic first.</summary>
    private async Task<bool> IsNewAsync(
        ConsumerSettings settings, IReadOnlyDictionary<string, string> configs, CancellationToken cancellationToken)
    {
        if (!configs.ContainsKey(GroupConfigPlan.DeadLetterTopic))
        {
            return true;
        }

        if (configs.ContainsKey(GroupConfigPlan.DeclaredConfigs))
        {
            return false;
        }

        IReadOnlyList<GroupDetailDocument> found =
            await client.DescribeGroupAsync(settings.Group, settings.Topic, cancellationToken).ConfigureAwait(false);
        return found.Count == 0;
    }

    /// <summary>Returns false if the broker has rejected changes that the consumer can run without.</summary>
    private async Task<bool> TryConfigureAsync(string group, GroupConfigPlan plan, CancellationToken cancellationToken)
    {
        try
        {
            await ConfigureAsync(group, plan, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (ServerErrorException rejected) when (!rejected.IsTransient)
        {
            string configs = string.Join(' ', plan.Changes.Select(static config => $"{config.Key}={config.Value}"));
            string problem = $"Group {group} cannot be configured: {rejected.Message}.";
            if (rejected.Code == ServerErrorCode.AccessDenied)
            {
                problem += $" An operator can do it with `walrus-cli groups config {group} {configs}`.";
            }
            else if (rejected.Message.Contains($"{GroupConfigPlan.Order} needs", StringComparison.Ordinal)
                || rejected.Message.Contains($"config {GroupConfigPlan.Order}", StringComparison.Ordinal))
            {
                problem += " OrderByKey needs a cluster at format level 4.";
            }

            if (plan.HasRequiredChanges)
            {
                throw new QueueSetupException(problem, rejected);
            }

            LogNotApplied(configs, problem);
            return false;
        }
    }

    private async Task ConfigureAsync(string group, GroupConfigPlan plan, CancellationToken cancellationToken)
    {
        Dictionary<string, string?> listed = new(plan.Changes, StringComparer.Ordinal)
        {
            [GroupConfigPlan.DeclaredConfigs] = plan.OwnedAfterChanges,
        };
        try
        {
            _ = await client.ConfigureGroupAsync(group, listed, cancellationToken).ConfigureAwait(false);
        }
        catch (ServerErrorException older) when (older.Message.Contains(GroupConfigPlan.DeclaredConfigs, StringComparison.Ordinal))
        {
            // The cluster is below format level 5.
            _ = await client.ConfigureGroupAsync(group, plan.Changes, cancellationToken).ConfigureAwait(false);
        }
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
            if (createsTopics)
            {
                await client.CreateTopicAsync(topic, partitions: 1, settings, cancellationToken).ConfigureAwait(false);
            }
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
        "Group {Group} keeps {Config}={Actual}, although the application declares {Declared}. To let the application decide, run "
            + "`{Command}` and restart it")]
    private partial void LogDifference(string group, string config, string? actual, string declared, string command);

    [LoggerMessage(31, LogLevel.Warning, "The application changes {Config} of group {Group} from {Before} to {After}")]
    private partial void LogChange(string group, string config, string before, string? after);

    [LoggerMessage(32, LogLevel.Warning, "The consumer runs without {Configs}. {Problem}")]
    private partial void LogNotApplied(string configs, string problem);
}
