using Walrus.Cli.Common;
using Walrus.Client;

namespace Walrus.Cli.Infrastructure;

/// <summary>The parsed global options.</summary>
internal sealed record CliSettings(ServerList Address, OutputFormat Format, TimeSpan Timeout, bool Colours)
{
    public ClientSecurity Security { get; init; } = ClientSecurity.None;

    /// <summary>
    /// Caps the request timeout at a third of the retry period: detecting a dead connection takes two timeouts, which leaves one for a
    /// retry. Periods below one second do not shorten the timeout.
    /// </summary>
    public TimeSpan TimeoutWhenRetried(TimeSpan retryFor) =>
        retryFor < TimeSpan.FromSeconds(1) || Timeout < retryFor / 3 ? Timeout : retryFor / 3;
}
