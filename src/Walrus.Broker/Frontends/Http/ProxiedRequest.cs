using System.Collections.Immutable;
using System.Net;
using Microsoft.AspNetCore.Http;

namespace Walrus.Broker.Frontends.Http;

/// <summary>
/// Marks a request from an address of <c>--http-trusted-proxy</c>. Its client can be anywhere, so it is never local, even if the proxy is.
/// </summary>
/// <param name="IsSecure">False if the proxy reports that its client did not use TLS.</param>
internal sealed record ProxiedRequest(bool IsSecure)
{
    public static ProxiedRequest? Of(HttpContext context) => context.Features.Get<ProxiedRequest>();

    /// <summary>Ignores <c>X-Forwarded-For</c>: through a port forwarder, a client could choose the address that grants see.</summary>
    public static void Mark(HttpContext context, ImmutableArray<IPNetwork> proxies)
    {
        if (context.Connection.RemoteIpAddress is not { } address || !proxies.Any(network => network.Contains(address)))
        {
            return;
        }

        string[] schemes = context.Request.Headers.GetCommaSeparatedValues("X-Forwarded-Proto");
        bool isSecure = Array.TrueForAll(schemes, static scheme => scheme.Equals("https", StringComparison.OrdinalIgnoreCase));
        context.Features.Set(new ProxiedRequest(isSecure));
        if (isSecure && schemes.Length > 0)
        {
            context.Request.IsHttps = true; // For secure cookies, and the redirects of single sign-on.
        }
    }
}
