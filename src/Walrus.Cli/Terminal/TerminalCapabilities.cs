namespace Walrus.Cli.Terminal;

/// <summary>The terminal capabilities, read once at startup. NO_COLOR and <c>TERM=dumb</c> disable colors.</summary>
internal sealed record TerminalCapabilities(
    bool InputIsTerminal,
    bool OutputIsTerminal,
    bool ErrorIsTerminal,
    bool ColoursAllowed,
    int Width)
{
    /// <summary>The capabilities when all standard streams are redirected to pipes or files.</summary>
    public static TerminalCapabilities None { get; } =
        new(InputIsTerminal: false, OutputIsTerminal: false, ErrorIsTerminal: false, ColoursAllowed: false, Width: 80);
}
