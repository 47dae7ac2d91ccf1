namespace Walrus.Cli.Terminal;

/// <summary>
/// The standard streams, which tests replace. Results go to <paramref name="Output"/>; messages and progress go to
/// <paramref name="Error"/>.
/// </summary>
internal sealed record CliConsole(Stream Input, ByteOutput Output, TextWriter Error, TerminalCapabilities Facts);
