using System.CommandLine;
using Walrus.Cli.Common;
using Walrus.Cli.Infrastructure;

namespace Walrus.Cli.Shell;

/// <summary><c>completion bash|zsh|fish|powershell</c>, and the hidden command that the scripts call.</summary>
internal static class CompletionCommand
{
    private const string Bash = """
        _walrus_cli() {
            local IFS=$'\n'
            COMPREPLY=($(compgen -W "$(walrus-cli completion words "${COMP_LINE:0:COMP_POINT}" 2>/dev/null)" -- "${COMP_WORDS[COMP_CWORD]}"))
        }
        complete -o default -F _walrus_cli walrus-cli

        """;

    private const string Fish = """
        complete -c walrus-cli -f -a '(walrus-cli completion words (commandline -cp) 2>/dev/null)'

        """;

    // The syntax tree omits trailing spaces, and may name the program by a path.
    private const string PowerShell = """
        Register-ArgumentCompleter -Native -CommandName walrus-cli, walrus-cli.exe -ScriptBlock {
            param($word, $command, $cursor)
            $program = $command.CommandElements[0].Extent
            $typed = $command.Extent.Text.Substring($program.EndOffset - $command.Extent.StartOffset)
            $length = $cursor - $program.EndOffset
            & $command.GetCommandName() completion words "walrus-cli$($typed.PadRight($length).Substring(0, $length))" 2>$null |
                Where-Object { $_.StartsWith($word) }
        }

        """;

    /// <summary>Creates the shell completion commands. <paramref name="parse"/> parses the command line that is being completed.</summary>
    public static Command Create(CommandRunner runner, Func<string, ParseResult> parse)
    {
        var shell = new Argument<string>("SHELL") { Description = "bash, zsh, fish or powershell" }
            .AcceptOnlyFromAmong("bash", "zsh", "fish", "powershell");
        var line = new Argument<string>("LINE");
        var words = new Command("words", "List completions for a command line") { line };
        words.Hidden = true;
        runner.Bind(words, (session, result, _) =>
        {
            var typed = result.GetRequiredValue(line);
            foreach (var completion in parse(typed).GetCompletions(typed.Length))
            {
                session.Output.WriteLine(completion.InsertText ?? completion.Label);
            }

            return Task.FromResult(ExitCode.Done);
        });
        var command = new Command(
            "completion", "Print a script that completes commands and options: source <(walrus-cli completion bash)") { shell, words };
        runner.Bind(command, (session, result, _) =>
        {
            session.Output.Write(result.GetRequiredValue(shell) switch
            {
                "fish" => Fish,
                "powershell" => PowerShell,
                "zsh" => "autoload -U +X bashcompinit && bashcompinit\n" + Bash,
                _ => Bash,
            });
            return Task.FromResult(ExitCode.Done);
        });
        return command;
    }
}
