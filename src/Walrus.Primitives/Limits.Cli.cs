namespace Walrus;

/// <content>walrus-cli: imports, the shell and output.</content>
public static partial class Limits
{
    /// <summary>Read buffer size for line input.</summary>
    public const int LineReadBytes = 256 * 1024;

    /// <summary>Maximum lines in flight during an import.</summary>
    public const int ImportWindowLines = 8_192;

    /// <summary>Maximum bytes in flight during an import. A longer line is sent alone.</summary>
    public const int ImportWindowBytes = 4 * 1024 * 1024;

    /// <summary>How many bytes at the start of an imported file are hashed, to recognize the file when the import resumes.</summary>
    public const int ImportSourceHeadBytes = 64 * 1024;

    /// <summary>Maximum size of an import state file.</summary>
    public const int ImportStateBytesMax = 64 * 1024;

    /// <summary>Interval between import checkpoints.</summary>
    public static readonly TimeSpan ImportStateInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// How long the topic's end offset must stay unchanged before an interrupted import resends lines. The wait lets the broker finish
    /// requests that were sent before the interruption.
    /// </summary>
    public static readonly TimeSpan ImportSettle = TimeSpan.FromMilliseconds(250);

    /// <summary>Initial reconnect backoff of an import.</summary>
    public static readonly TimeSpan ImportRetryPauseMin = TimeSpan.FromMilliseconds(100);

    /// <summary>Maximum reconnect backoff of an import.</summary>
    public static readonly TimeSpan ImportRetryPauseMax = TimeSpan.FromSeconds(2);

    /// <summary>Maximum lines in the shell history.</summary>
    public const int ShellHistoryLines = 1_000;

    /// <summary>Longest line saved in the shell history.</summary>
    public const int ShellHistoryLineCharsMax = 4_096;

    /// <summary>How long the shell caches topic names.</summary>
    public static readonly TimeSpan ShellTopicsAgeMax = TimeSpan.FromSeconds(5);

    /// <summary>How long <c>walrus-cli</c> tries to connect to one of several addresses before it tries the next.</summary>
    public static readonly TimeSpan CliConnectTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Interval at which <c>node remove</c> polls drain progress.</summary>
    public static readonly TimeSpan CliRemovalPollInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>Output buffer size of <c>walrus-cli</c>.</summary>
    public const int OutputBufferBytes = 256 * 1024;
}
