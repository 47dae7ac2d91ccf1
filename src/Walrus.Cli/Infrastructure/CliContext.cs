using Walrus.Cli.Terminal;
using Walrus.Client;

namespace Walrus.Cli.Infrastructure;

/// <summary>The process-level dependencies of the commands. Tests replace them.</summary>
internal sealed record CliContext(
    CliConsole Console,
    TimeProvider Time,
    string? HistoryPath,
    InterruptSignal Interrupts,
    Func<LineEditorOptions, ILineSource> Editor)
{
    /// <summary>Reads an environment variable. Returns null if it is not set.</summary>
    public Func<string, string?> Environment { get; init; } = static _ => null;

    /// <summary>Prompts for a password without echoing it. Returns null if there is no terminal.</summary>
    public Func<string, string?> AskSecret { get; init; } = static _ => null;

    /// <inheritdoc cref="WalrusClientOptions.SilenceTimeout"/>
    public TimeSpan SilenceTimeout { get; init; } = WalrusClientOptions.DefaultSilenceTimeout;

    /// <summary>The saved broker addresses.</summary>
    public SavedAddresses Addresses { get; init; } = new(path: null, fromEnvironment: null);

    /// <summary>The settings of the interactive shell that runs this command, used as defaults. Null outside the shell.</summary>
    public CliSettings? Shell { get; init; }
}
