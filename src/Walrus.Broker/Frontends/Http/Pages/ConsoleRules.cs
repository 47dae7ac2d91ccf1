using System.Net;

namespace Walrus.Broker.Frontends.Http.Pages;

/// <summary>A request for the console or its API, as far as it decides on access.</summary>
internal readonly record struct ConsoleRequest
{
    /// <summary>From this machine.</summary>
    public bool IsLocal { get; init; }

    /// <summary>Its client need not log in to do everything.</summary>
    public bool IsFree { get; init; }

    /// <summary>It asks to change something.</summary>
    public bool IsChange { get; init; }

    /// <summary>It asks the API, not for a page.</summary>
    public bool IsApi { get; init; }

    /// <summary>The host that the browser believes to speak to, without the port.</summary>
    public string Host { get; init; }

    /// <summary><c>Sec-Fetch-Site</c>: where the page comes from that asks; empty from older browsers and other programs.</summary>
    public string FetchSite { get; init; }

    /// <summary>The type of the body.</summary>
    public string? ContentType { get; init; }
}

/// <summary>
/// Which requests the console serves. Any page in a browser can send requests to the browser's own machine: without a login, only these rules keep it from
/// reading along and from deleting. Pure.
/// </summary>
internal static class ConsoleRules
{
    /// <summary>Why a request is refused; null when it may come in.</summary>
    /// <param name="visit">The request.</param>
    /// <param name="names">The names that this node knows to be its own.</param>
    /// <param name="servesAll">The console was asked for on the command line: other machines may use it also while access is open.</param>
    public static (int Status, string Reason)? Refuse(in ConsoleRequest visit, IReadOnlySet<string> names, bool servesAll)
    {
        if (visit is { IsFree: true, IsLocal: false } && !servesAll)
        {
            return (403, "While access is open, the console is served to this machine only. Make users and close access (docs/security.md), or start the node with --console on");
        }

        // A name that is not ours may be made to lead here by its owner, whose page then counts as our own. An address cannot, and a login would not be sent
        // along.
        if (visit.IsFree && !IsOwn(visit.Host, names))
        {
            return (421, $"This node does not know the name '{visit.Host}': use an address, or start the node with --client-advertise-host {visit.Host}");
        }

        if (visit.IsApi && visit.FetchSite is not ("" or "same-origin" or "none"))
        {
            return (403, "Pages of others may not ask this console");
        }

        return visit.IsChange && visit.ContentType?.Split(';')[0].Trim().Equals("application/json", StringComparison.OrdinalIgnoreCase) != true
            ? (415, "Changes come as application/json")
            : null;
    }

    private static bool IsOwn(string host, IReadOnlySet<string> names) =>
        host.Equals("localhost", StringComparison.OrdinalIgnoreCase) || IPAddress.TryParse(host.Trim('[', ']'), out _) || names.Contains(host);
}
