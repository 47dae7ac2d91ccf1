using System.Runtime.InteropServices;
using Spectre.Console;
using Walrus.Cli.Infrastructure;
using Walrus.Cli.Terminal;

namespace Walrus.Cli;

/// <summary>The composition root of <c>walrus-cli</c>. It passes the real clock, environment and terminal to the commands.</summary>
internal static class Program
{
    private static async Task<int> Main(string[] args)
    {
        CertificateStores.Initialize();
        using var interrupts = new InterruptSignal();
        using var onInterrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, signal =>
        {
            signal.Cancel = true;
            interrupts.Raise();
        });
        using var onTerminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, signal =>
        {
            signal.Cancel = true;
            interrupts.End();
        });
        var context = new CliContext(
            StandardStreams.Open(),
            TimeProvider.System,
            StandardStreams.HistoryPath(),
            interrupts,
            options => new LineEditor(AnsiConsole.Console, options))
        {
            Environment = Environment.GetEnvironmentVariable,
            AskSecret = StandardStreams.AskSecret,
            Addresses = StandardStreams.Addresses(),
        };
        return await RootCommands.RunAsync(args, context, interrupts.Program);
    }
}
