using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Cli.Commands;

/// <summary>The command <c>groups retry</c>.</summary>
internal static class RetryCommand
{
    private const string TopicConfig = "errors.deadletterqueue.topic.name";

    /// <summary><paramref name="from"/> is a hosted consumer's dead-letter topic, or null.</summary>
    public static Task<ExitCode> RunAsync(CommandSession session, string topic, string group, string? from, CancellationToken token) =>
        from is null ? RunAllAsync(session, topic, group, token) : RunFromAsync(session, (topic, group), from, token);

    /// <summary>Prints a retry's result, and fails if it has skipped letters.</summary>
    public static void Report(CommandSession session, string topic, DeadLetterRetryDocument retried)
    {
        session.Note($"{QueueTables.Letters(retried.Republished)} republished to '{topic}'");
        if (retried.Missing > 0)
        {
            throw new CliException(
                ExitCode.Refused,
                $"'{topic}' no longer has the records of {Quantity.Count(retried.Missing)} dead letters, or they cannot be identified, so "
                    + "the letters were skipped: a letter has a copy only with errors.deadletterqueue.copy.record.enable=true, and only if "
                    + "its record still existed when it failed. Retry each with --letter and --value, or close them with `groups discard`");
        }
    }

    /// <summary>Republishes the letters in the group's dead-letter topic, and those that hosted consumers wrote without one.</summary>
    private static async Task<ExitCode> RunAllAsync(CommandSession session, string topic, string group, CancellationToken token)
    {
        var hosted = $"{topic}.{group}.dead";
        var open = await session.Client.ListDeadLettersAsync(new(topic, group, Limit: 0), token).OrUnknownAsync();
        if (open is { Total: > 0 })
        {
            session.Note($"retrying {QueueTables.Letters(open.Total)}");
        }

        DeadLetterRetryDocument retried;
        try
        {
            retried = await session.Client.RetryDeadLettersAsync(new RetryDeadLettersRequest(topic, group, open?.Ends), token);
        }
        catch (ServerErrorException none) when (none.Code == ServerErrorCode.UnknownCommand
            || none.Message.Contains("has no dead-letter topic", StringComparison.Ordinal))
        {
            return await RunHostedAsync(session, topic, group, token);
        }
        catch (ServerErrorException denied) when (denied.Message.EndsWith($" may not use group {group}", StringComparison.Ordinal))
        {
            // The letters of a hosted consumer need no grant on its group.
            if (await FindAsync(session, hosted, token) is null)
            {
                throw;
            }

            session.Warn($"only '{hosted}' is retried, because the group's own dead-letter topic is unknown: {denied.Message}");
            return await RunFromAsync(session, (topic, group), hosted, token);
        }

        Report(session, topic, retried);

        // An older broker does not report the hosted topic.
        if (retried.HostedTopic is not null
            || (await FindAsync(session, hosted, token) is { } earlier && !await IsConfiguredAsync(session, group, hosted, earlier, token)))
        {
            await ReturnAsync(session, (topic, group), hosted, token);
        }

        session.Results.Done(topic);
        return ExitCode.Done;
    }

    /// <summary>Republishes a hosted consumer's dead letters. Fails for the broker's, which have other headers.</summary>
    private static async Task<ExitCode> RunFromAsync(
        CommandSession session, (string Topic, string Group) queue, string letters, CancellationToken token)
    {
        if (await session.Client.DescribeAsync(letters, token).OrUnknownAsync() is { } topic && AcceptsDeadLetters(topic))
        {
            throw new CliException(
                ExitCode.Refused, $"the broker writes the dead letters of '{letters}': omit --from, and set the group's {TopicConfig}");
        }

        await ReturnAsync(session, queue, letters, token);
        session.Results.Done(letters);
        return ExitCode.Done;
    }

    private static async Task<ExitCode> RunHostedAsync(CommandSession session, string topic, string group, CancellationToken token)
    {
        var letters = $"{topic}.{group}.dead";
        try
        {
            return await RunFromAsync(session, (topic, group), letters, token);
        }
        catch (UnknownTopicException unknown) when (unknown.Topic == letters)
        {
            throw new CliException(
                ExitCode.Refused,
                $"found no dead-letter topic for group '{group}' of '{topic}', neither in its configs nor as '{letters}': "
                    + $"check the name with `groups list {topic}`, and the configs with `groups config {group}`");
        }
    }

    /// <summary>A hosted consumer's topic has one retry position, so this republishes the letters of all queues in it.</summary>
    private static async Task ReturnAsync(
        CommandSession session, (string Topic, string Group) queue, string letters, CancellationToken token)
    {
        HashSet<(string, string?)> seen = [];
        var (returned, skipped) = await DeadLetter.ReturnAllAsync(session.Client, letters, CheckAsync, token);
        session.Note($"{Quantity.Count(returned)} {(returned == 1 ? "record" : "records")} of '{letters}' republished");
        if (skipped > 0)
        {
            throw new CliException(
                ExitCode.Refused,
                $"{Quantity.Count(skipped)} records of '{letters}' were skipped, because they have no {DeadLetter.TopicHeader} header: "
                    + $"if a broker wrote them, set the group's {TopicConfig} to that topic and omit --from");
        }

        var progress = await session.Client.GroupAsync(letters, DeadLetter.ReturningGroup, token).OrUnknownAsync();
        if (progress?.Partitions.Sum(static at => at.InFlight) is > 0 and var locked)
        {
            throw new CliException(
                ExitCode.Refused,
                $"{Quantity.Count(locked)} letters of '{letters}' are locked by a running or interrupted retry: repeat it in 30 seconds");
        }

        async Task CheckAsync(string topic, string? group)
        {
            if (!seen.Add((topic, group)))
            {
                return;
            }

            if (await session.Client.DescribeAsync(topic, token).OrUnknownAsync() is { Partitions: [{ Compaction: not null }, ..] })
            {
                throw new CliException(
                    ExitCode.Refused,
                    $"topic '{topic}' is compacted, so republished records would replace newer values of their keys: "
                        + $"process the letters in '{letters}' with a consumer");
            }

            if (topic != queue.Topic || group != queue.Group)
            {
                session.Warn($"'{letters}' also has letters of group '{group}' of '{topic}', which are republished too");
            }
        }
    }

    private static bool AcceptsDeadLetters(DescriptionDocument topic) =>
        topic.Configs?.GetValueOrDefault("errors.deadletterqueue.group.enable") == "true";

    /// <summary>True if the broker has already retried this topic, as the group's dead-letter topic.</summary>
    private static async Task<bool> IsConfiguredAsync(
        CommandSession session, string group, string name, DescriptionDocument topic, CancellationToken token) =>
        await session.Client.GetGroupConfigsAsync(group, token).OrUnknownAsync() is { } configs
            ? configs.GetValueOrDefault(TopicConfig) == name
            : AcceptsDeadLetters(topic);

    /// <summary>Returns null if the topic does not exist, or if the user may not see it.</summary>
    private static async Task<DescriptionDocument?> FindAsync(CommandSession session, string name, CancellationToken token) =>
        (await session.Client.TopicsAsync(token)).Any(topic => topic.Name == name) ? await session.Client.DescribeAsync(name, token) : null;
}
