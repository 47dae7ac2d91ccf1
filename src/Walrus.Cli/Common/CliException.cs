namespace Walrus.Cli.Common;

/// <summary>Ends a command with an exit code and a one-line error message.</summary>
internal sealed class CliException(ExitCode exitCode, string message, Exception? inner = null) : Exception(message, inner)
{
    public ExitCode ExitCode { get; } = exitCode;
}
