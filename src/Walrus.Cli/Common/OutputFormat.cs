namespace Walrus.Cli.Common;

internal enum OutputFormat
{
    /// <summary>Human-readable text. Entries are written as raw bytes.</summary>
    Text,

    /// <summary>One JSON object per line. Field names and types stay the same across releases.</summary>
    Json,
}
