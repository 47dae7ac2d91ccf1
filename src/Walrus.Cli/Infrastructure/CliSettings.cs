using Walrus.Cli.Common;
using Walrus.Client;

namespace Walrus.Cli.Infrastructure;

/// <summary>The parsed global options.</summary>
internal sealed record CliSettings(ServerList Address, OutputFormat Format, TimeSpan Timeout, bool Colours)
{
    public ClientSecurity Security { get; init; } = ClientSecurity.None;

    /// <summary>True if the user has specified <c>--timeout</c>.</summary>
    public bool HasExplicitTimeout { get; init; }

    /// <summary>
    /// Returns the timeout for connecting, including the TLS handshake and the login. <c>--timeout</c> can raise it above
    /// <paramref name="usual"/> only for a single address. With several addresses, a silent node must leave time to try the next.
    /// </summary>
    public TimeSpan ConnectTimeout(TimeSpan usual) =>
        Timeout < usual || (HasExplicitTimeout && Address.Servers.Count == 1) ? Timeout : usual;

    /// <summary>
    /// Returns the request timeout to use with retries. It is capped at a third of the retry period, because detecting a dead connection
    /// takes two timeouts and the retry needs one more. Retry periods below one second do not shorten the timeout.
    /// </summary>
    public TimeSpan TimeoutWhenRetried(TimeSpan retryFor) =>
        retryFor < TimeSpan.FromSeconds(1) || Timeout < retryFor / 3 ? Timeout : retryFor / 3;
}
