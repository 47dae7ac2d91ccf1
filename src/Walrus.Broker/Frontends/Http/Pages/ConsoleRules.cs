using System.Net;

namespace Walrus.Broker.Frontends.Http.Pages;

/// <summary>The properties of an HTTP request that <see cref="ConsoleRules"/> checks.</summary>
internal readonly record struct ConsoleRequest
{
    public bool IsLocal { get; init; }

    /// <summary>Whether a client can have full access without logging in.</summary>
    public bool IsFree { get; init; }

    public bool RecoversAccess { get; init; }

    public bool IsChange { get; init; }

    public bool IsApi { get; init; }

    /// <summary>Whether the request is for the schema registry's REST API.</summary>
    public bool IsRegistry { get; init; }

    /// <summary>The Host header, without the port.</summary>
    public string Host { get; init; }

    /// <summary>The <c>Sec-Fetch-Site</c> header. Empty for older browsers and for other HTTP clients.</summary>
    public string FetchSite { get; init; }

    public string? ContentType { get; init; }
}

/// <summary>
/// Protects the console against cross-site requests and DNS rebinding. Without authentication, only these rules stop an arbitrary web page
/// from reading or deleting data on a local broker.
/// </summary>
internal static class ConsoleRules
{
    /// <summary>
    /// Returns the status and reason for rejecting a request, or null to accept it. <paramref name="names"/> are this node's host names.
    /// <paramref name="servesAll"/> admits remote clients even without authentication.
    /// </summary>
    public static (int Status, string Reason)? Reject(in ConsoleRequest request, IReadOnlySet<string> names, bool servesAll)
    {
        if (request is { IsFree: true, IsLocal: false } && !servesAll)
        {
            (string name, string flag) = request.IsRegistry ? ("schema registry", "--schema-registry") : ("console", "--console");
            return (403, request.RecoversAccess
                ? $"With --recover-access, the {name} is served to this machine only. Restart the node without that flag"
                : $"While authentication is off, the {name} is served to this machine only. "
                    + $"Create users and run `walrus-cli access required`, or start the node with `{flag} on`");
        }

        // With required logins, DNS rebinding gains nothing, because a browser does not send the login cookie to another host name.
        if (request.IsFree && RejectHost(request.Host, names) is { } unknownHost)
        {
            return unknownHost;
        }

        if (request.IsApi && request.FetchSite is not ("" or "same-origin" or "none"))
        {
            return (403, "Cross-site requests to this console are not allowed");
        }

        return request.IsChange && !IsJson(request) ? (415, "Requests that change state need Content-Type: application/json") : null;
    }

    /// <summary>Blocks DNS rebinding by accepting only this node's host names, and IP addresses, which cannot be rebound.</summary>
    public static (int Status, string Reason)? RejectHost(string host, IReadOnlySet<string> names) => IsOwn(host, names)
        ? null
        : (421, $"Unknown host name '{host}': use an IP address, or start the node with --http-allowed-host {host}");

    /// <summary>
    /// Whether the content type is allowed for a request that changes state. An HTML form on another site cannot send any of these types.
    /// </summary>
    private static bool IsJson(in ConsoleRequest request) => request.ContentType?.Split(';')[0].Trim().ToLowerInvariant() switch
    {
        "application/json" => true,
        "application/vnd.schemaregistry.v1+json" or "application/vnd.schemaregistry+json" or "application/octet-stream" =>
            request.IsRegistry,
        _ => false,
    };

    private static bool IsOwn(string host, IReadOnlySet<string> names) =>
        host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
        || IPAddress.TryParse(host.Trim('[', ']'), out _)
        || names.Contains(host.TrimEnd('.'));
}
