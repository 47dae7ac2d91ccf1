using System.Collections.Immutable;
using System.Text;
using Microsoft.AspNetCore.Http;
using Walrus.Broker.Frontends.Http.Pages;
using Walrus.Broker.Frontends.Http.SignIn;
using Walrus.Broker.Security;
using Walrus.Security;

namespace Walrus.Broker.Frontends.Http;

/// <summary>Authenticates HTTP requests. Credentials are accepted only over TLS, the loopback or a trusted proxy.</summary>
internal sealed class HttpLogin(SecurityContext security, TimeProvider time)
{
    /// <summary>Lifetime of a console session.</summary>
    public static readonly TimeSpan ConsoleLoginMax = TimeSpan.FromHours(12);

    private const string Basic = "Basic ";

    private readonly LogoutCounter _logouts = new();

    /// <summary>Null unless the console offers single sign-on.</summary>
    public ConsoleSignIn? SignIn { get; init; }

    /// <summary>Returns the response for a client that lacks a required login because of its token, or null.</summary>
    public (int Status, string Reason)? RejectToken(HttpContext context, ClientSession session)
    {
        if (session.TokenFailure is not { } failure || !security.Authorizer.NeedsLogin(session))
        {
            return null;
        }

        context.Response.Headers.WWWAuthenticate = failure.IsTransient ? null : "Bearer realm=\"walrus\", error=\"invalid_token\"";
        return (failure.IsTransient ? StatusCodes.Status503ServiceUnavailable : StatusCodes.Status401Unauthorized, failure.Message);
    }

    /// <summary>Returns null if the client may read the metrics. Otherwise sets the status, and returns the reason.</summary>
    public async ValueTask<string?> AuthorizeMetricsAsync(HttpContext context)
    {
        ClientSession session = await SessionOfAsync(context);
        if (security.Authorizer.ShowsCluster(session))
        {
            return null;
        }

        if (RejectToken(context, session) is var (status, reason))
        {
            context.Response.StatusCode = status;
            return reason;
        }

        security.Audit.Rejected(session, session.IsSecure ? "read the metrics" : "read the metrics: a login needs TLS");
        context.Response.StatusCode = StatusCodes.Status403Forbidden;
        if (security.Authorizer.NeedsLogin(session))
        {
            context.Response.StatusCode = StatusCodes.Status401Unauthorized;
            context.Response.Headers.WWWAuthenticate = "Basic realm=\"walrus\"";
        }

        return session.IsSecure
            ? session.FindWrongKind(security.Authorizer.Table) ?? "log in as a user with the describe permission on the cluster"
            : "the metrics need a login, which this node accepts only over TLS: use https, with --certs-dir or --http-trusted-proxy";
    }

    /// <summary>Authenticates a request by its Authorization header, else its cookie, else its client certificate.</summary>
    /// <remarks>Unless <paramref name="mayRefresh"/> is set, a single sign-on is not refreshed at the provider.</remarks>
    public async ValueTask<ClientSession> SessionOfAsync(HttpContext context, bool mayRefresh = true)
    {
        ClientSession session = Anonymous(context);
        if (!session.IsSecure || await TryHeaderAsync(session, context.Request.Headers.Authorization.ToString()))
        {
            return session;
        }

        AccessTable table = security.Authorizer.Table;
        string? cookie = context.Request.Cookies[LoginCookie.Name];
        if (LoginCookie.Read(cookie, time.GetUtcNow(), name => KeyOf(table, name)) is var (user, expires))
        {
            session.Enter(user, LoginTerms.At(table, user) with { UsedPassword = true, Expires = expires }, time);
            return session;
        }

        if (SignIn is not null && await SignIn.Sessions.TryLogInAsync(context, session, mayRefresh))
        {
            return session;
        }

        // A certificate is used only when logins are required. Otherwise a metrics scraper that presents one would need a grant.
        if (table.Mode == AccessMode.Required && context.Connection.ClientCertificate is { } certificate)
        {
            security.Authenticator.LogIn(session, certificate);
        }

        return session;
    }

    /// <summary>Logs a user in to the console and sets the cookie. False for a wrong name or password.</summary>
    public async ValueTask<bool> TryEnterAsync(HttpContext context, string user, string password)
    {
        // Read the cookie signing key before checking the password. If the password changes during the check, the cookie is then signed
        // with the old key and is invalid.
        ImmutableArray<byte>? keyBefore = KeyOf(security.Authorizer.Table, user);
        if (!await security.Authenticator.LogInAsync(Anonymous(context), "the console", user, password) || keyBefore is not { } key)
        {
            return false;
        }

        string cookie = LoginCookie.Write(user, time.GetUtcNow() + ConsoleLoginMax, key);
        context.Response.Cookies.Append(LoginCookie.Name, cookie, LoginCookie.OptionsFor(context, ConsoleLoginMax));
        SignIn?.Cookie.Delete(context);
        return true;
    }

    /// <summary>
    /// Returns a function that a streaming response polls. It returns true once the login has ended, the user's password has changed, or
    /// the user of a cookie has logged out on this node.
    /// </summary>
    public Func<bool> WatchForEnd(HttpContext context, ClientSession session)
    {
        if (session.User is not { } user)
        {
            return static () => false;
        }

        ScramCredential? credential = Credential();
        string? digest = session.Terms.Groups is null ? null : context.Features.Get<SignInTicket>()?.GroupsDigest;
        bool mayUseCookie = context.Request.Headers.Cookie.Count > 0;
        int logouts = _logouts.Of(user);
        return () => security.Authorizer.NeedsLogin(session) || Credential() != credential || (mayUseCookie && _logouts.Of(user) != logouts)
            || (digest is not null && digest != security.Authorizer.Table.Rules.GroupsDigest);

        ScramCredential? Credential() =>
            session.Terms.UsedPassword ? security.Authorizer.Table.Users.GetValueOrDefault(user)?.NewestCredential : null;
    }

    /// <summary>Deletes the console's cookies. Returns the provider's sign-out page after a single sign-on, and otherwise null.</summary>
    public Task<string?> LogOutAsync(HttpContext context, ClientSession session)
    {
        LoginCookie.Delete(context);
        if ((context.Features.Get<SignInTicket>()?.User ?? session.User) is { } user)
        {
            // Any earlier, another window would reconnect with the cookie that this response deletes.
            context.Response.OnCompleted(() =>
            {
                _logouts.Add(user);
                return Task.CompletedTask;
            });
        }

        return SignIn?.Sessions.SignOutAsync(context, session) ?? Task.FromResult<string?>(null);
    }

    public static ClientSession Anonymous(HttpContext context)
    {
        ClientSession direct = ClientSession.Of(context.Connection.RemoteIpAddress, context.Request.IsHttps);
        return ProxiedRequest.Of(context) is { } proxied ? new ClientSession(direct.Host, proxied.IsSecure, isLocal: false) : direct;
    }

    private static ImmutableArray<byte>? KeyOf(AccessTable table, string user) =>
        table.Users.GetValueOrDefault(user)?.NewestCredential?.ServerKey;

    private ValueTask<bool> TryHeaderAsync(ClientSession session, string header)
    {
        if (OAuthBearerMessage.OfHeader(header) is { } token)
        {
            return security.Authenticator.LogInAsync(session, "HTTP Bearer", token);
        }

        if (!header.StartsWith(Basic, StringComparison.OrdinalIgnoreCase) || header.Length > FrameLimits.LoginBytesMax)
        {
            return ValueTask.FromResult(false);
        }

        byte[] bytes = new byte[header.Length];
        string pair = Convert.TryFromBase64String(header[Basic.Length..], bytes, out int size)
            ? Encoding.UTF8.GetString(bytes, 0, size)
            : "";
        string[] parts = pair.Split(':', 2);
        return security.Authenticator.LogInAsync(session, "HTTP Basic", parts[0], parts.ElementAtOrDefault(1) ?? "");
    }
}
