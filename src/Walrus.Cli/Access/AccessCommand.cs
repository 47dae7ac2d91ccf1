using System.CommandLine;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;
using Walrus.Protocol;

namespace Walrus.Cli.Access;

/// <summary><c>access</c>, <c>access open</c>, <c>access required</c></summary>
internal static class AccessCommand
{
    public static Command Create(CommandRunner runner)
    {
        var mode = new Argument<string?>("MODE")
        {
            Description = "required: clients must log in and need grants. open: anonymous clients have full access. Omit to show the mode",
            Arity = ArgumentArity.ZeroOrOne,
        };
        mode.AcceptOnlyFromAmong("open", "required");
        var command = new Command("access", "Show or change whether clients must log in") { mode };
        runner.BindConnected(command, async (session, result, cancellationToken) =>
        {
            if (result.GetValue(mode) is { } wanted)
            {
                var before = await session.Client.AccessAsync(cancellationToken).OrUnknownAsync();
                await session.Client.ChangeAccessAsync(new AccessPatch { Mode = wanted }, cancellationToken);
                if (before?.Mode == wanted)
                {
                    session.NoteUnchanged($"access is already {wanted}");
                }

                session.Results.ClusterDone();
                return ExitCode.Done;
            }

            if (session.Settings.Format == OutputFormat.Json)
            {
                session.Output.WriteLine(await session.Client.AccessJsonAsync(cancellationToken));
                return ExitCode.Done;
            }

            session.Output.WriteLine((await session.Client.AccessAsync(cancellationToken)).Mode);
            return ExitCode.Done;
        });
        return command;
    }
}
