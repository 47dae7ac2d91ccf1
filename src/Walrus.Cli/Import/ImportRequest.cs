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
    /// The longest line that fits into a frame of that limit: <c>PUT topic line</c>. Zero or less when not even an empty one does.
    /// </summary>
    public int LineBytesMax => FrameBytesMax - "PUT ".Length - Topic.Length - " ".Length;
}
