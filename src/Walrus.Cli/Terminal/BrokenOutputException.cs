namespace Walrus.Cli.Terminal;

/// <summary>A write to the output failed. A closed pipe, as with <c>| head</c>, ends the program without an error.</summary>
internal sealed class BrokenOutputException(IOException inner) : Exception(inner.Message, inner)
{
    private const int Epipe = 32;
    private const int WindowsBrokenPipe = unchecked((int)0x8007006D);
    private const int WindowsPipeClosing = unchecked((int)0x800700E8);
    private const int WindowsPipeNotConnected = unchecked((int)0x800700E9);

    /// <summary>True when the reader of the output has closed it.</summary>
    public bool ReaderIsGone { get; } = inner.HResult is Epipe or WindowsBrokenPipe or WindowsPipeClosing or WindowsPipeNotConnected;

    public static BrokenOutputException OfClosedPipe() => new(new IOException("Broken pipe", Epipe));
}
