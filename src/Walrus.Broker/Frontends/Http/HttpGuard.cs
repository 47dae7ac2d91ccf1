using System.Collections.Frozen;
using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;
using Walrus.Broker.Configuration;
using Walrus.Broker.Frontends.Http.Pages;
using Walrus.Broker.Node.Clustering;
using Walrus.Security;

namespace Walrus.Broker.Frontends.Http;

/// <summary>
/// Protects the console and the schema registry from other web sites: sets security headers and applies <see cref="ConsoleRules"/>.
/// </summary>
internal sealed class HttpGuard(ClusterNodeHandle cluster, NodeOptions options, IHostApplicationLifetime lifetime)
{
    /// <summary>The Content-Security-Policy: same-origin resources only, no inline scripts and no framing.</summary>
    private const string Policy =
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; "
            + "frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'";

    private readonly FrozenSet<string> _names =
        NamesOf(options).OfType<string>().Select(static name => name.TrimEnd('.')).ToFrozenSet(StringComparer.OrdinalIgnoreCase);

    private bool IsFree => cluster.Part?.View.State.Access.Mode != AccessMode.Required || options.RecoversAccess;

    public static bool IsChange(HttpRequest request) => !HttpMethods.IsGet(request.Method) && !HttpMethods.IsHead(request.Method);

    /// <summary>Returns the status and reason for rejecting a request, or null to accept it.</summary>
    public (int Status, string Reason)? Reject(HttpContext context, bool isApi, bool isRegistry)
    {
        IHeaderDictionary headers = context.Response.Headers;
        headers.ContentSecurityPolicy = Policy;
        headers.XContentTypeOptions = "nosniff";
        headers["Referrer-Policy"] = "no-referrer";
        headers["Cross-Origin-Resource-Policy"] = "same-origin";
        if (isApi && (cluster.Part is null || lifetime.ApplicationStopping.IsCancellationRequested))
        {
            return (503, "this node is starting or stopping; retry later");
        }

        ConsoleRequest request = new()
        {
            IsLocal = ProxiedRequest.IsFromThisMachine(context.Connection) && ProxiedRequest.Of(context) is null,
            IsFree = IsFree,
            RecoversAccess = options.RecoversAccess,

            // Registry clients send DELETE without a content type, so DELETE is exempt from the content type check. This is safe because
            // browsers send a cross-site DELETE only after a CORS preflight.
            IsChange = IsChange(context.Request) && !(isRegistry && HttpMethods.IsDelete(context.Request.Method)),
            IsApi = isApi,
            IsRegistry = isRegistry,
            Host = context.Request.Host.Host,
            FetchSite = context.Request.Headers["Sec-Fetch-Site"].ToString(),
            ContentType = context.Request.ContentType,
        };
        return ConsoleRules.Reject(request, _names, isRegistry ? options.IsSchemaRegistrySet : options.IsConsoleSet);
    }

    /// <summary>Like <see cref="Reject"/>, for the metrics. Scrapers are remote, and may send no Host header.</summary>
    public (int Status, string Reason)? RejectScrape(HttpContext context) =>
        IsFree && context.Request.Host.HasValue ? ConsoleRules.RejectHost(context.Request.Host.Host, _names) : null;

    /// <summary>The host names that are valid for this node in a Host header.</summary>
    private static IEnumerable<string?> NamesOf(NodeOptions options) =>
    [
        Dns.GetHostName(), options.Http?.Host, options.Client.Host, options.ClientAdvertisedHost, options.ClientAdvertised?.Host,
        options.RaftAdvertisedHost ?? options.Raft.Host,
        .. options.Listeners.Select(static listener => listener.Advertised?.Host ?? listener.Bind.Host),
        .. options.HttpAllowedHosts,
    ];
}
