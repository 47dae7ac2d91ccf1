using System.CommandLine;
using System.CommandLine.Parsing;
using Spectre.Console;
using Walrus.Cli.Common;
using Walrus.Cli.Rendering;
using Walrus.Cli.Terminal;

namespace Walrus.Cli.Infrastructure;

/// <summary>
/// Runs the body of a command: opens its session, writes out its results, turns failures into a message and an exit code.
/// </summary>
internal sealed class CommandRunner(CliContext context, GlobalOptions globals)
{
    /// <summary>Sets a handler that runs after the client has connected. The command fails immediately if no broker is reachable.</summary>
    public void BindConnected(Command command, Func<CommandSession, ParseResult, CancellationToken, Task<ExitCode>> body) =>
        Bind(command, async (session, result, cancellationToken) =>
        {
            if (session.Settings.Security.Token?.Target is SavedLogin saved)
            {
                await saved.GetTokenAsync(cancellationToken); // A slow refresh must not count as a connect timeout.
            }

            await session.Client.ConnectAsync(cancellationToken);
            return await body(session, result, cancellationToken);
        });

    /// <summary>Sets the command's handler.</summary>
    public void Bind(Command command, Func<CommandSession, ParseResult, CancellationToken, Task<ExitCode>> body) =>
        command.SetAction((result, cancellationToken) => RunAsync(result, body, cancellationToken));

    private async Task<int> RunAsync(
        ParseResult result,
        Func<CommandSession, ParseResult, CancellationToken, Task<ExitCode>> body,
        CancellationToken cancellationToken)
    {
        CliSettings settings;
        try
        {
            settings = globals.Read(result, context);
        }
        catch (CliException unclear)
        {
            await context.Console.Error.WriteLineAsync($"walrus-cli: {unclear.Message}", CancellationToken.None);
            return (int)unclear.ExitCode;
        }

        await using var session = new CommandSession(context, settings);
        ExitCode code;
        try
        {
            try
            {
                RejectUnknownOptions(result);
                code = await body(session, result, cancellationToken);
            }
            finally
            {
                // Flush partial results even after a failure.
                await session.Output.FlushAsync(CancellationToken.None);
            }
        }
        catch (BrokenOutputException broken) when (broken.ReaderIsGone)
        {
            code = ExitCode.Done;
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            code = ExitCode.Interrupted;
        }
        catch (Exception exception) when (FailureText.Describe(exception, settings.Address) is { } failure)
        {
            Report(session, failure.Message);
            code = failure.Code;
        }

        return (int)code;
    }

    /// <summary>Prints a one-line error.</summary>
    public static void Report(CommandSession session, string message) =>
        session.Note(session.ErrorText.Markup($"[red]walrus-cli:[/] {message.EscapeMarkup()}"));

    /// <summary>The parser takes a misspelled option, as in <c>put t --nul</c>, for the value of a free argument.</summary>
    private static void RejectUnknownOptions(ParseResult result)
    {
        if (result.Tokens.Any(static token => token.Type == TokenType.DoubleDash))
        {
            return;
        }

        foreach (var argument in result.CommandResult.Children.OfType<ArgumentResult>())
        {
            if (argument.Tokens.FirstOrDefault(static token => Arguments.LooksLikeOption(token.Value)) is { } unknown)
            {
                throw new CliException(
                    ExitCode.Usage,
                    $"'{unknown.Value}' is not an option of this command: to use it as {argument.Argument.Name}, put -- before it");
            }
        }
    }
}
