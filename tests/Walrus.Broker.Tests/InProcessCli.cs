extern alias cli;

using System.Runtime.CompilerServices;
using System.Text;
using cli::Walrus.Cli;
using cli::Walrus.Cli.Infrastructure;
using cli::Walrus.Cli.Terminal;

namespace Walrus.Broker.Tests;

/// <summary>
/// Runs this project's hundreds of short CLI commands in the test host, because a new runtime takes half a second of CPU time for each.
/// Long-running commands, the other projects, and runs with <c>WALRUS_PROGRAMS</c> start the executable.
/// </summary>
internal static class InProcessCli
{
    [ModuleInitializer]
    public static void Install()
    {
        if (string.IsNullOrEmpty(Environment.GetEnvironmentVariable("WALRUS_PROGRAMS")))
        {
            WalrusCli.Launcher = static (input, arguments) => Task.Run(() => RunAsync(input, arguments));
        }
    }

    private static async Task<(int Code, string Output, string Errors)> RunAsync(ReadOnlyMemory<byte> input, string[] arguments)
    {
        using MemoryStream script = new(input.ToArray());
        using MemoryStream output = new();
        using StringWriter errors = new() { NewLine = "\n" };
        using InterruptSignal interrupts = new();
        CliConsole console = new(script, new ByteOutput(output), TextWriter.Synchronized(errors), TerminalCapabilities.None);

        // Only an interactive shell asks for a line editor, and this console is no terminal.
        CliContext context = new(console, TimeProvider.System, null, interrupts, static _ => throw new NotSupportedException());
        int code = await RootCommands.RunAsync(arguments, context, interrupts.Program);
        return (code, Encoding.UTF8.GetString(output.ToArray()), errors.ToString());
    }
}
