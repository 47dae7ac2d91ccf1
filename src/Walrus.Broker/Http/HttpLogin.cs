using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Walrus.Broker.Access;
using Walrus.Broker.Http.Pages;
using Walrus.Security;

namespace Walrus.Broker.Http;

/// <summary>
/// Finds out which user sends an HTTP request; a password is taken only with TLS, or from this machine. A name and password that were right are remembered for
/// <see cref="Limits.HttpLoginKept"/>: to check them is slow on purpose, and Prometheus sends them with every request.
/// </summary>
internal sealed class HttpLogin(AccessDoor door, TimeProvider time)
{
    private const string Basic = "Basic ";
    private const string CookieName = "walrus";
    private const int KeptMax = 1024;

    private readonly ConcurrentDictionary<string, (string User, long Until)> _known = new(StringComparer.Ordinal);

    /// <summary>Whether the request may see how the cluster stands; otherwise it has been answered.</summary>
    public async ValueTask<bool> MayDescribeAsync(HttpContext context)
    {
        ClientSession session = await SessionOfAsync(context);
        if (session.May(door.Gate.Table, Operation.Describe, ResourceKind.Cluster, Grant.ClusterName))
        {
            return true;
        }

        door.Audit.Refused(session, "read the metrics");
        context.Response.StatusCode = session.User is null ? StatusCodes.Status401Unauthorized : StatusCodes.Status403Forbidden;
        if (session.User is null)
        {
            context.Response.Headers.WWWAuthenticate = "Basic realm=\"walrus\"";
        }

        return false;
    }

    /// <summary>Which client sends a request, by its header or by the cookie of the console.</summary>
    public async ValueTask<ClientSession> SessionOfAsync(HttpContext context)
    {
        IPAddress? address = context.Connection.RemoteIpAddress;
        address = address is { IsIPv4MappedToIPv6: true } ? address.MapToIPv4() : address;
        bool isLocal = address is not null && IPAddress.IsLoopback(address);
        ClientSession session = new(address?.ToString() ?? "unknown", context.Request.IsHttps || isLocal, isLocal);
        string header = context.Request.Headers.Authorization.ToString();
        if (session.IsSecure
            && ((BearerText.OfHeader(header) is { } token ? (await door.Desk.CheckAsync(token))?.User : await FindUserAsync(header))
                ?? LoginCookie.Read(context.Request.Cookies[CookieName], time.GetUtcNow(), KeyOf)) is { } user)
        {
            session.Enter(user);
        }

        return session;
    }

    /// <summary>
    /// Lets a user log in to the console: the browser gets a cookie, which no script reads and no other page sends along. False when name and password do not
    /// belong together.
    /// </summary>
    public async ValueTask<bool> TryEnterAsync(HttpContext context, ClientSession session, string user, string password)
    {
        if (user.Length == 0 || password.Length == 0 || !await door.Desk.IsRightAsync(user, password) || KeyOf(user) is not { } key)
        {
            door.Audit.LoginFailed(session, "a password");
            await Task.Delay(Limits.LoginPause, time);
            return false;
        }

        session.Enter(user);
        door.Audit.LoggedIn(session, "a password");
        context.Response.Cookies.Append(CookieName, LoginCookie.Write(user, time.GetUtcNow() + Limits.ConsoleLoginMax, key), Cookie(context, Limits.ConsoleLoginMax));
        return true;
    }

    /// <summary>Ends a login to the console.</summary>
    public static void Forget(HttpContext context) => context.Response.Cookies.Append(CookieName, "", Cookie(context, TimeSpan.Zero));

    private static CookieOptions Cookie(HttpContext context, TimeSpan age) =>
        new() { HttpOnly = true, SameSite = SameSiteMode.Strict, Secure = context.Request.IsHttps, Path = "/", MaxAge = age };

    private ImmutableArray<byte>? KeyOf(string user) => door.Gate.Table.Users.GetValueOrDefault(user) is { Credentials: [var credential, ..] } ? credential.ServerKey : null;

    private async ValueTask<string?> FindUserAsync(string header)
    {
        if (!header.StartsWith(Basic, StringComparison.OrdinalIgnoreCase) || header.Length > Limits.LoginBytesMax)
        {
            return null;
        }

        string key = Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(header)));
        long now = time.GetTimestamp();
        if (_known.TryGetValue(key, out (string User, long Until) known) && known.Until > now && door.Gate.Table.Users.ContainsKey(known.User))
        {
            return known.User;
        }

        byte[] bytes = new byte[header.Length];
        if (!Convert.TryFromBase64String(header[Basic.Length..].Trim(), bytes, out int length) || Encoding.UTF8.GetString(bytes, 0, length).Split(':', 2) is not [{ Length: > 0 } user, { Length: > 0 } password]
            || !await door.Desk.IsRightAsync(user, password))
        {
            return null;
        }

        if (_known.Count >= KeptMax)
        {
            _known.Clear();
        }

        _known[key] = (user, now + (long)(Limits.HttpLoginKept.TotalSeconds * time.TimestampFrequency));
        return user;
    }
}
