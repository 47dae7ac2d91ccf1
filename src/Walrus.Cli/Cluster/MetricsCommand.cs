using System.CommandLine;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Rendering;

namespace Walrus.Cli.Cluster;

/// <summary>The <c>metrics</c> command, which shows the Raft state of the connected node.</summary>
internal static class MetricsCommand
{
    public static Command Create(CommandRunner runner)
    {
        var command = new Command("metrics", "Show the Raft state of the connected node");
        runner.BindConnected(command, (session, _, cancellationToken) => RunAsync(session, cancellationToken));
        return command;
    }

    public static async Task<ExitCode> RunAsync(CommandSession session, CancellationToken cancellationToken)
    {
        if (session.Settings.Format == OutputFormat.Json)
        {
            session.Output.WriteLine(await session.Client.MetricsJsonAsync(cancellationToken));
        }
        else
        {
            session.Output.Write(ClusterTables.Of(await session.Client.MetricsAsync(cancellationToken), session.OutputText));
        }

        return ExitCode.Done;
    }
}
