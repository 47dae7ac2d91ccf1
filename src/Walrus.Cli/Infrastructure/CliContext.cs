using Walrus.Cli.Terminal;

namespace Walrus.Cli.Infrastructure;

/// <summary>What the composition root gives to the commands.</summary>
/// <param name="Console">The standard streams.</param>
/// <param name="Time">The clock.</param>
/// <param name="HistoryPath">The shell's history file; null for none.</param>
/// <param name="Interrupts">Ctrl-C, as the shell wants it: for the command that runs, not for the program.</param>
/// <param name="Editor">Makes the line editor of an interactive shell.</param>
internal sealed record CliContext(
    CliConsole Console,
    TimeProvider Time,
    string? HistoryPath,
    InterruptSignal Interrupts,
    Func<ShellEditorParts, ILineSource> Editor)
{
    /// <summary>A variable of the environment; null for one that is not set.</summary>
    public Func<string, string?> Environment { get; init; } = static _ => null;

    /// <summary>Asks for something that the terminal is not to show; null when there is no terminal.</summary>
    public Func<string, string?> AskSecret { get; init; } = static _ => null;

    /// <summary>Addresses that have names.</summary>
    public SavedAddresses Addresses { get; init; } = new(path: null, fromEnvironment: null);

    /// <summary>What holds where a command line says nothing: the shell's, for a command typed there; null outside of it.</summary>
    public CliSettings? Shell { get; init; }
}
