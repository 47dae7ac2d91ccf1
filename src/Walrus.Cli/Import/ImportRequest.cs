namespace Walrus.Cli.Import;

/// <summary>The options of <c>import</c>.</summary>
internal sealed record ImportRequest(
    string Path,
    string Topic,
    bool Resume,
    string? StateFile,
    TimeSpan RetryFor,
    int FrameBytesMax,
    bool Quiet)
{
    /// <summary>
    /// The longest line, in bytes, for which the request <c>PUT topic line</c> fits within <see cref="FrameBytesMax"/>. Zero or negative if
    /// there is no room for a payload.
    /// </summary>
    public int LineBytesMax => FrameBytesMax - "PUT ".Length - Topic.Length - " ".Length;
}
