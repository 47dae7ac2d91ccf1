using System.CommandLine;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;

namespace Walrus.Cli.Topics;

/// <summary><c>state TOPIC</c></summary>
internal static class StateCommand
{
    public static Command Create(CommandRunner runner)
    {
        var topic = Arguments.Topic();
        var command = new Command("state", "Show a topic's segments and their leaders") { topic };
        runner.BindConnected(
            command, (session, result, cancellationToken) => RunAsync(session, result.GetRequiredValue(topic), cancellationToken));
        return command;
    }

    public static async Task<ExitCode> RunAsync(CommandSession session, string topic, CancellationToken cancellationToken)
    {
        if (session.Settings.Format == OutputFormat.Json)
        {
            session.Output.WriteLine(await session.Client.StateJsonAsync(topic, cancellationToken));
        }
        else
        {
            session.Output.Write(ClusterTables.Of(await session.Client.StateAsync(topic, cancellationToken), session.OutputText));
        }

        return ExitCode.Done;
    }
}
