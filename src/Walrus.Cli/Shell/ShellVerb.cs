namespace Walrus.Cli.Shell;

/// <summary>The commands of the interactive shell.</summary>
internal enum ShellVerb
{
    Register,

    Put,

    Get,

    Fetch,

    State,

    Metrics,

    Topics,

    Cluster,

    Describe,

    Configure,

    Delete,

    Trim,

    Defaults,

    Drain,

    Undrain,

    Remove,

    Take,

    Receive,

    Ack,

    Release,

    Reject,

    Extend,

    Seek,

    Group,

    Groups,

    Forget,

    Help,

    Exit,
}
