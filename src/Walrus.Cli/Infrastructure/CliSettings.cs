using Walrus.Cli.Common;
using Walrus.Client;

namespace Walrus.Cli.Infrastructure;

/// <summary>What the global options say.</summary>
/// <param name="Address">The broker, or nodes of a cluster.</param>
/// <param name="Format">Text or JSON.</param>
/// <param name="Timeout">How long a request waits.</param>
/// <param name="Colours">Whether colours are wanted; the terminal decides too.</param>
internal sealed record CliSettings(ServerList Address, OutputFormat Format, TimeSpan Timeout, bool Colours)
{
    /// <summary>The login, and TLS.</summary>
    public ClientSecurity Security { get; init; } = ClientSecurity.None;

    /// <summary>
    /// How long an answer is waited for when a request is tried again for <paramref name="retryFor"/>: a connection that has gone silent costs two timeouts,
    /// and a third of the time is left for the next one. Less than a second means that the user wants no retry, and an answer takes its time all the same.
    /// </summary>
    public TimeSpan TimeoutWhenRetried(TimeSpan retryFor) => retryFor < TimeSpan.FromSeconds(1) || Timeout < retryFor / 3 ? Timeout : retryFor / 3;
}
