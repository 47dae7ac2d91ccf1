using System.CommandLine;
using System.Text.Json;
using Walrus.Cli.Common;
using Walrus.Cli.Groups;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Cli.Commands;

/// <summary>The <c>groups</c> commands of work queues.</summary>
internal static class QueueCommands
{
    public static Command CreateConfig(CommandRunner runner)
    {
        var group = Arguments.Group();
        var changes = new Argument<string[]>("NAME=VALUE")
        {
            Description = "Configs to set, such as share.delivery.count.limit=3. An empty value restores the default",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var config = new Command("config", "Show or change a group's delivery limit, backoff and dead-letter topic") { group, changes };
        runner.BindConnected(config, (session, result, token) =>
            ConfigAsync(session, result.GetRequiredValue(group), result.GetValue(changes) ?? [], token));
        return config;
    }

    /// <summary>Republishes the broker's dead letters if the group has a dead-letter topic, and otherwise a hosted consumer's.</summary>
    public static async Task<ExitCode> RetryAsync(CommandSession session, string topic, string group, CancellationToken cancellationToken)
    {
        if (!await new GroupOperations(session).HasDeadLetterTopicAsync(topic, group, cancellationToken))
        {
            return await RetryHostedAsync(session, topic, group, cancellationToken);
        }

        var (republished, missing, _) = await session.Client.RetryDeadLettersAsync(topic, group, cancellationToken);
        session.Note($"{Quantity.Count(republished)} dead {(republished == 1 ? "letter" : "letters")} republished to '{topic}'");
        if (missing > 0)
        {
            throw new CliException(
                ExitCode.Refused,
                $"'{topic}' no longer has the records of {Quantity.Count(missing)} dead letters, which were skipped: a letter has a copy "
                    + "only with errors.deadletterqueue.copy.record.enable=true, and only if its record still existed when it failed");
        }

        session.Results.Done(topic);
        return ExitCode.Done;
    }

    /// <summary>Republishes a hosted consumer's dead letters. Fails for the broker's, which have other headers.</summary>
    public static async Task<ExitCode> RetryFromAsync(CommandSession session, string letters, CancellationToken cancellationToken)
    {
        var topic = await session.Client.DescribeAsync(letters, cancellationToken).OrUnknownAsync();
        return topic?.Configs?.GetValueOrDefault("errors.deadletterqueue.group.enable") == "true"
            ? throw new CliException(
                ExitCode.Refused,
                $"the broker writes the dead letters of '{letters}': omit --from, and set the group's errors.deadletterqueue.topic.name")
            : await GroupsCommand.RetryAsync(session, letters, cancellationToken);
    }

    private static async Task<ExitCode> RetryHostedAsync(CommandSession session, string topic, string group, CancellationToken token)
    {
        var letters = $"{topic}.{group}.dead";
        try
        {
            return await RetryFromAsync(session, letters, token);
        }
        catch (UnknownTopicException unknown) when (unknown.Topic == letters)
        {
            throw new CliException(
                ExitCode.Refused,
                $"found no dead-letter topic for group '{group}' of '{topic}', neither in its configs nor as '{letters}': "
                    + $"check the name with `groups list {topic}`, and the configs with `groups config {group}`");
        }
    }

    private static async Task<ExitCode> ConfigAsync(CommandSession session, string group, string[] words, CancellationToken token)
    {
        var changes = new Dictionary<string, string?>(StringComparer.Ordinal);
        foreach (var word in words)
        {
            if (word.Split('=', 2) is not [var name, var value] || !changes.TryAdd(name, value))
            {
                throw new CliException(ExitCode.Usage, $"'{word}' is not valid: give each config once, as NAME=VALUE");
            }
        }

        var configs = await (words is []
            ? session.Client.GetGroupConfigsAsync(group, token)
            : session.Client.ConfigureGroupAsync(group, changes, token));
        if (session.Settings.Format == OutputFormat.Json)
        {
            session.Output.WriteLine(JsonSerializer.Serialize(new(configs), ProtocolJson.Default.GroupConfigsDocument));
        }
        else if (configs.Count == 0)
        {
            session.Note($"group '{group}' has no queue configs");
        }
        else
        {
            session.Output.WriteLine(string.Join('\n', configs.Select(static config => $"{config.Key}={config.Value}")));
        }

        return ExitCode.Done;
    }
}
