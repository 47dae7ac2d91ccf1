namespace Walrus.Cli.Terminal;

/// <summary>A write to the output failed. A closed pipe, as with <c>| head</c>, ends the program without an error.</summary>
internal sealed class BrokenOutputException(IOException inner) : Exception(inner.Message, inner)
{
    private const int Epipe = 32;

    /// <summary>True when the reader of the output has closed it.</summary>
    public bool ReaderIsGone { get; } = (inner.HResult & 0xFFFF) == Epipe;
}
