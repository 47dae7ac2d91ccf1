using Walrus.Cli.Terminal;

namespace Walrus.Cli.Infrastructure;

/// <summary>The process-level dependencies of the commands. Tests replace them.</summary>
internal sealed record CliContext(
    CliConsole Console,
    TimeProvider Time,
    string? HistoryPath,
    InterruptSignal Interrupts,
    Func<LineEditorOptions, ILineSource> Editor)
{
    /// <summary>A variable of the environment; null for one that is not set.</summary>
    public Func<string, string?> Environment { get; init; } = static _ => null;

    /// <summary>Prompts without echo. Returns null without a terminal.</summary>
    public Func<string, string?> AskSecret { get; init; } = static _ => null;

    /// <summary>The saved broker addresses.</summary>
    public SavedAddresses Addresses { get; init; } = new(path: null, fromEnvironment: null);

    /// <summary>The enclosing shell's settings, used as defaults. Null outside the shell.</summary>
    public CliSettings? Shell { get; init; }
}
