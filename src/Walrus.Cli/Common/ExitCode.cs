namespace Walrus.Cli.Common;

/// <summary>The process exit codes. Scripts rely on these values.</summary>
internal enum ExitCode
{
    Done = 0,

    /// <summary>The broker rejected the request, or a file operation failed.</summary>
    Refused = 1,

    /// <summary>The command line is invalid.</summary>
    Usage = 2,

    /// <summary>No connection, a lost one, or no response in time.</summary>
    NoConnection = 3,

    /// <summary><c>cluster status</c> or <c>mirror status</c> found a problem, or <c>schemas check</c> an incompatibility.</summary>
    Unwell = 4,

    /// <summary>The command was interrupted by Ctrl-C or SIGTERM. Shells use the same code for Ctrl-C.</summary>
    Interrupted = 130,
}
