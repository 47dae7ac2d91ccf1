using System.CommandLine;
using System.Text.Json;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;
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
