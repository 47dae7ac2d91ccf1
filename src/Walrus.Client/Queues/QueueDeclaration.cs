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
        IReadOnlyDictionary<string, string> before = await ReadConfigsAsync(settings, cancellationToken).ConfigureAwait(false);
        bool isNew = await IsNewAsync(settings, before, cancellationToken).ConfigureAwait(false);
        GroupConfigPlan plan = new(group, options, before, isNew);
        if (plan.FindConflict(settings.Topic) is { } conflict)
        {
            throw new QueueSetupException(conflict);
        }

        if (plan.ValueOf(GroupConfigPlan.DeadLetterTopic) is { } dead)
        {
            await PrepareDeadLetterTopicAsync(settings, dead, cancellationToken).ConfigureAwait(false);
        }

        if (plan.Changes.Count > 0)
        {
            bool isApplied = await TryConfigureAsync(settings, plan, cancellationToken).ConfigureAwait(false);
            if (isApplied)
            {
                LogChanges(group, plan, before);
            }
        }

        LogOverriddenOptions(group, plan, options);
        return settings with { OrdersByKey = plan.OrdersByKey, IsKnownUnordered = !plan.OrdersByKey };
    }

    private string SetupAdvice(ConsumerSettings settings) =>
        $"An operator can set the queue up with `walrus-cli groups create-queue {settings.Topic} {settings.Group} --worker "
            + $"{client.User ?? "USER"}`.";

    private void LogChanges(string group, GroupConfigPlan plan, IReadOnlyDictionary<string, string> before)
    {
        foreach ((string name, string? value) in plan.Changes)
        {
            if (before.TryGetValue(name, out string? previous))
            {
                LogChange(group, name, previous, value);
            }
        }
    }

    private void LogOverriddenOptions(string group, GroupConfigPlan plan, QueueOptions options)
    {
        foreach ((string name, string declared) in plan.Declared)
        {
            string? actual = plan.ValueOf(name);
            if (!GroupConfigPlan.IsEqual(actual, declared))
            {
                LogDifference(group, name, actual, declared, $"`walrus-cli groups config {group} {plan.OverriderOf(name)}=`");
            }
        }

        // Another queue or service of this group may depend on the order, so only an operator can end it.
        if (options.DeclaredOrderByKey == false && plan.OrdersByKey)
        {
            LogDifference(group, GroupConfigPlan.Order, "key", "none", $"`walrus-cli groups config {group} {GroupConfigPlan.Order}=`");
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
    private async Task<bool> TryConfigureAsync(ConsumerSettings settings, GroupConfigPlan plan, CancellationToken cancellationToken)
    {
        string group = settings.Group;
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
                problem += $" The consumer needs {configs}. {SetupAdvice(settings)}";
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
        _ = await client.ConfigureGroupAsync(group, listed, cancellationToken).ConfigureAwait(false);
    }

    private async Task<IReadOnlyDictionary<string, string>> ReadConfigsAsync(ConsumerSettings settings, CancellationToken cancellationToken)
    {
        try
        {
            return await client.GetGroupConfigsAsync(settings.Group, cancellationToken).ConfigureAwait(false);
        }
        catch (ServerErrorException rejected) when (!rejected.IsTransient)
        {
            string fix = rejected.Code == ServerErrorCode.AccessDenied
                ? $" A consumer needs the describe-configs grant on its group. {SetupAdvice(settings)}"
                : "";
            throw new QueueSetupException($"The configs of group {settings.Group} cannot be checked: {rejected.Message}.{fix}", rejected);
        }
    }

    /// <summary>
    /// A reader of the dead letters may have created their topic first, as an ordinary one. It is adopted only while it is empty, so that a
    /// wrong name puts no letters among other records.
    /// </summary>
    private async Task PrepareDeadLetterTopicAsync(ConsumerSettings settings, string topic, CancellationToken cancellationToken)
    {
        SettingsPatch keepsEverything = new() { RetentionAge = new(TimeSpan.Zero), RetentionBytes = new(0) };
        SettingsPatch accepting = keepsEverything.WithConfig(AcceptsLetters, "true");
        try
        {
            DescriptionDocument found = await FindOrCreateAsync(topic, accepting, cancellationToken).ConfigureAwait(false);
            string? accepts = found.Configs?.GetValueOrDefault(AcceptsLetters);
            bool mayAdopt = createsTopics && accepts is null && found.Partitions.All(static partition => partition.End == 0);
            if (mayAdopt)
            {
                await client.ConfigureAsync(topic, accepting, cancellationToken).ConfigureAwait(false);
                return;
            }

            if (!string.Equals(accepts, "true", StringComparison.OrdinalIgnoreCase))
            {
                throw new QueueSetupException(
                    $"Topic {topic} does not accept the dead letters of group {settings.Group}. "
                        + $"Run `walrus-cli topics configure {topic} {AcceptsLetters}=true`, or choose another topic.");
            }

            if (found.Settings.RetentionAge > 0 || found.Settings.RetentionBytes > 0)
            {
                LogLettersExpire(topic, settings.Group, $"walrus-cli topics configure {topic} retention.ms=-1 retention.bytes=-1");
            }
        }
        catch (UnknownTopicException missing)
        {
            throw new QueueSetupException(
                $"The dead-letter topic {topic} of group {settings.Group} does not exist. "
                    + $"Run `walrus-cli topics create {topic} {AcceptsLetters}=true retention.ms=-1 retention.bytes=-1`.",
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
