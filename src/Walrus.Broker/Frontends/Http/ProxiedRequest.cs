using System.Collections.Immutable;
using System.Net;
using Microsoft.AspNetCore.Http;

namespace Walrus.Broker.Frontends.Http;

/// <summary>
/// Marks a request from an address of <c>--http-trusted-proxy</c>, or from a proxy on this machine. Its client can be anywhere, so it is
/// never local, even if the proxy is.
/// </summary>
/// <param name="IsSecure">False if the proxy reports that its client did not use TLS.</param>
internal sealed record ProxiedRequest(bool IsSecure)
{
    private static readonly ImmutableArray<string> ProxyHeaders =
        ["Forwarded", "Via", "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Real-IP"];

    public static ProxiedRequest? Of(HttpContext context) => context.Features.Get<ProxiedRequest>();

    /// <summary>Whether the connection comes from the loopback or from the listener's own address.</summary>
    public static bool IsFromThisMachine(ConnectionInfo connection) =>
        connection.RemoteIpAddress is { } address && (IPAddress.IsLoopback(address) || address.Equals(connection.LocalIpAddress));

    /// <summary>Ignores the value of <c>X-Forwarded-For</c>: through a port forwarder, a client could choose what grants see.</summary>
    public static void Mark(HttpContext context, ImmutableArray<IPNetwork> proxies)
    {
        if (context.Connection.RemoteIpAddress is not { } address)
        {
            return;
        }

        bool isListed = proxies.Any(network => network.Contains(address));
        if (!isListed && !(IsFromThisMachine(context.Connection) && IsForwarded(context.Request)))
        {
            return;
        }

        string[] schemes = context.Request.Headers.GetCommaSeparatedValues("X-Forwarded-Proto");
        bool isTrusted = isListed || context.Request.IsHttps || IPAddress.IsLoopback(address);
        bool isSecure = isTrusted && Array.TrueForAll(schemes, static scheme => scheme.Equals("https", StringComparison.OrdinalIgnoreCase));
        context.Features.Set(new ProxiedRequest(isSecure));
        if (isSecure && schemes.Length > 0)
        {
            context.Request.IsHttps = true; // For secure cookies, and the redirects of single sign-on.
        }
    }

    /// <summary>A bare <c>proxy_pass</c> of nginx adds no header, but uses HTTP/1.0, which no browser does.</summary>
    private static bool IsForwarded(HttpRequest request) =>
        HttpProtocol.IsHttp10(request.Protocol) || ProxyHeaders.Any(request.Headers.ContainsKey) || NamesAnotherAddress(request);

    /// <summary>A TCP forwarder changes nothing, but the browser has then connected to another address than this request.</summary>
    private static bool NamesAnotherAddress(HttpRequest request) =>
        IPAddress.TryParse(request.Host.Host, out IPAddress? named)
        && !IPAddress.IsLoopback(named) && !named.Equals(IPAddress.Any) && !named.Equals(IPAddress.IPv6Any)
        && !named.MapToIPv6().Equals(request.HttpContext.Connection.LocalIpAddress?.MapToIPv6());
}
