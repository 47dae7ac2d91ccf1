namespace Walrus.Cli.Terminal;

/// <summary>
/// The standard streams, which tests replace. Results go to <paramref name="Output"/>; messages and progress go to
/// <paramref name="Error"/>.
/// </summary>
internal sealed record CliConsole(Stream Input, ByteOutput Output, TextWriter Error, TerminalCapabilities Facts)
{
    /// <summary>Prints a warning. Control characters are replaced, because a warning can quote a file or a name from the cluster.</summary>
    public void Warn(string message) =>
        Error.WriteLine("warning: " + string.Concat(message.Select(static letter => char.IsControl(letter) ? '\uFFFD' : letter)));
}
