using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Parsing;
using Walrus.Cli.Access;
using Walrus.Cli.Backups;
using Walrus.Cli.Bench;
using Walrus.Cli.Cluster;
using Walrus.Cli.Common;
using Walrus.Cli.Export;
using Walrus.Cli.Groups;
using Walrus.Cli.Import;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Inspect;
using Walrus.Cli.Mirror;
using Walrus.Cli.Records;
using Walrus.Cli.Schemas;
using Walrus.Cli.Shell;
using Walrus.Cli.Terminal;
using Walrus.Cli.Topics;
using Walrus.Cli.Transactions;

namespace Walrus.Cli;

/// <summary>Builds the command tree and runs a command line.</summary>
internal static class RootCommands
{
    /// <summary>Runs a command line and returns its exit code.</summary>
    public static async Task<int> RunAsync(string[] args, CliContext context, CancellationToken cancellationToken)
    {
        var root = Create(context);

        // Disable response files (@file), because a payload may begin with @.
        var result = root.Parse(args, new ParserConfiguration { ResponseFileTokenReplacer = null, EnablePosixBundling = false });
        if (result.Errors.Count > 0)
        {
            await context.Console.Error.WriteLineAsync($"walrus-cli: {UsageMessage(result)}", CancellationToken.None);
            return (int)ExitCode.Usage;
        }

        var configuration = new InvocationConfiguration
        {
            // CommandRunner handles exceptions, and Program handles signals.
            EnableDefaultExceptionHandler = false,
            ProcessTerminationTimeout = null,
            Error = context.Console.Error,
        };
        using var help = new StringWriter();
        configuration.Output = help;
        var code = await result.InvokeAsync(configuration, cancellationToken);
        if (help.GetStringBuilder().Length > 0)
        {
            context.Console.Output.Write(help.ToString());
            await FlushQuietlyAsync(context.Console.Output);
        }

        return code;
    }

    private static RootCommand Create(CliContext context)
    {
        var globals = new GlobalOptions(context.Addresses);
        var runner = new CommandRunner(context, globals);
        var root = new RootCommand(
            "Command-line client for Walrus. Without a command, starts a shell or runs commands from standard input.");
        root.Directives.Clear();
        globals.AddTo(root);
        Command[] original =
        [
            RegisterCommand.Create(runner), PutCommand.Create(runner), GetCommand.Create(runner), StateCommand.Create(runner),
            MetricsCommand.Create(runner),
        ];
        Command[] commands =
        [
            TopicsCommand.Create(runner),
            ProduceCommand.Create(runner),
            ConsumeCommand.Create(runner),
            GroupsCommand.Create(runner),
            TransactionsCommand.Create(runner),
            SchemasCommand.Create(runner),
            ClusterCommand.Create(runner),
            NodeCommand.Create(runner),
            UsersCommand.Create(runner),
            GrantsCommand.Create(runner),
            AccessCommand.Create(runner),
            .. LoginCommands.Create(runner),
            CertsCommand.Create(runner),
            ImportCommand.Create(runner),
            TailCommand.Create(runner),
            FetchCommand.Create(runner),
            ExportCommand.Create(runner),
            BackupCommand.Create(runner),
            RestoreCommand.Create(runner),
            MirrorCommand.Create(runner),
            BenchCommand.Create(runner),
            InspectCommand.Create(runner),
            RepairCommand.Create(runner),
            AddressesCommand.Create(runner),
            CompletionCommand.Create(runner, line => root.Parse(line)),
            .. original,
        ];
        foreach (var command in commands)
        {
            root.Subcommands.Add(command);
        }

        var help = root.Options.OfType<HelpOption>().Single();
        help.Action = new GroupedHelp((HelpAction)help.Action!, original);
        runner.Bind(root, (session, _, cancellationToken) => new ShellSession(session, OneShot).RunAsync(cancellationToken));
        return root;

        // Lets the interactive shell run any walrus-cli subcommand. Returns null if the line does not start with one.
        Func<CancellationToken, Task<int>>? OneShot(string line, CommandSession session)
        {
            string[] words = [.. CommandLineParser.SplitCommandLine(line)];
            return words.Length > 0 && commands.Any(command => command.Name == words[0])
                ? cancellationToken => RunAsync(words, context with { Shell = session.Settings }, cancellationToken)
                : null;
        }
    }

    private static string UsageMessage(ParseResult result)
    {
        var command = PathOf(result.CommandResult);
        if (result.CommandResult.Command is { Subcommands.Count: > 0 } group && result.UnmatchedTokens is [var word, ..])
        {
            var nearest = NearestWord.Find(word, group.Subcommands.Select(candidate => candidate.Name).Where(ShellVerbs.IsHarmless));
            return nearest is null
                ? $"unknown command '{word}': see walrus-cli{command} --help"
                : $"unknown command '{word}': did you mean{command} {nearest}?";
        }

        if (result.UnmatchedTokens.Contains("--key", StringComparer.Ordinal))
        {
            return "unknown option '--key': use `consume --record-key KEY` to select records, or --tls-key for a certificate's key";
        }

        var message = result.Errors[0].Message.ReplaceLineEndings(" ").TrimEnd('.', ' ');
        var quotes = result.UnmatchedTokens.Count > 0 && result.CommandResult.Command.Name == "put"
            ? " (quote a payload that contains spaces)"
            : string.Empty;
        return $"{message}{quotes}: see walrus-cli{command} --help";
    }

    /// <summary>Returns the subcommand names, each preceded by a space.</summary>
    private static string PathOf(SymbolResult? result) => result switch
    {
        CommandResult { Command: RootCommand } or null => string.Empty,
        CommandResult command => $"{PathOf(command.Parent)} {command.Command.Name}",
        _ => PathOf(result.Parent),
    };

    private static async Task FlushQuietlyAsync(ByteOutput output)
    {
        try
        {
            await output.FlushAsync(CancellationToken.None);
        }
        catch (BrokenOutputException)
        {
            // The reader closed the pipe, as in `walrus-cli --help | head -1`.
        }
    }
}
