using Walrus.Broker.Configuration;

namespace Walrus.Node.Options;

/// <summary>The result of parsing the command line.</summary>
internal closed record OptionsOutcome
{
    private OptionsOutcome()
    {
    }

    /// <summary>Start a node.</summary>
    public sealed record Run(NodeOptions Options) : OptionsOutcome;

    /// <summary>Print <paramref name="Text"/> on stdout and end with success (<c>--help</c>, <c>--version</c>).</summary>
    public sealed record Print(string Text) : OptionsOutcome;

    /// <summary>Print <paramref name="Line"/>, a one-line error that names the flag, on stderr and exit with code 2.</summary>
    public sealed record UsageError(string Line) : OptionsOutcome;
}
