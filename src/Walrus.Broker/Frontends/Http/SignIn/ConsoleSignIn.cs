using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Walrus.Broker.Configuration;
using Walrus.Broker.Security;
using Walrus.Security;

namespace Walrus.Broker.Frontends.Http.SignIn;

/// <summary>Starts, refreshes and ends console sessions at the token issuer. The access token is checked like any other.</summary>
internal sealed class ConsoleSignIn(ConsoleSignInOptions client, SecurityContext security, ClusterProtector protector, TimeProvider time)
{
    public const string StartPath = "/sign-in";
    public const string CallbackPath = "/sign-in/callback";

    private const string Mechanism = "single sign-on";
    private const int ReturnPathCharsMax = 1_000;

    private readonly JwtValidator _tokens = security.Tokens!;
    private readonly OAuthClient _provider = new(security.Tokens!.Options.Issuer);
    private readonly RefreshCache _refreshes = new(time);

    /// <summary>A change of the token settings invalidates it, because its groups were read with the old ones.</summary>
    public SignInCookie Cookie { get; } = new(
        protector.CreateProtector(string.Join('\0', [
            client.ClientId, security.Tokens!.Options.Issuer.OriginalString, security.Tokens.Options.UserClaim,
            .. security.Tokens.Options.GroupsClaims.Order(StringComparer.Ordinal)])),
        time);

    private AccessRules Rules => security.Authorizer.Table.Rules;

    /// <summary>Handles both paths. Sets a redirect, or returns why it cannot.</summary>
    public async Task<LoginFailure?> HandleAsync(HttpContext context, ClientSession session)
    {
        if (!session.IsSecure || !protector.HasSecret)
        {
            return new(session.IsSecure
                ? "single sign-on needs format level 2; run `walrus-cli cluster level`"
                : "single sign-on needs HTTPS; start the node with --certs-dir or --http-trusted-proxy");
        }

        // A reload finds an outage before the browser leaves, and a new signing key before the ID token is checked.
        TokenKeySet keys = await _tokens.Keys.GetAsync(reload: true);
        if (keys is not { Problem: null, Discovery: { } discovery }
            || !_provider.IsSecure(discovery["authorization_endpoint"]) || !_provider.IsSecure(discovery["token_endpoint"]))
        {
            return Unavailable(keys.Problem ?? "its discovery document has no HTTPS authorization_endpoint or token_endpoint");
        }

        CodeFlowSettings settings =
            new(client, _tokens.Options.SignInScopes, new Uri(RootOf(context), CallbackPath), discovery, keys.Keys, protector);
        if (context.Request.Path == StartPath)
        {
            await client.Flow.ChallengeAsync(context, settings, LocalPathOf(context.Request.Query["return"].ToString()));
            return null;
        }

        return await CompleteAsync(context, session, await client.Flow.CompleteAsync(context, settings));
    }

    /// <summary>Logs a request in by its cookie, and refreshes the cookie if necessary.</summary>
    public async ValueTask<bool> TryLogInAsync(HttpContext context, ClientSession session)
    {
        SignInTicket? ticket = Cookie.Read(context);
        if (ticket is { RefreshToken: not null } && ticket.NeedsRefresh(Rules, time.GetUtcNow()))
        {
            (ticket, session.TokenFailure) = await RefreshAsync(ticket);
            if (session.TokenFailure is { } failure)
            {
                security.Audit.LoginFailed(session, Mechanism, $"the session of {ticket.User} was not refreshed: {failure.Reason}");
            }

            if (session.TokenFailure is { IsTransient: false })
            {
                Cookie.Delete(context);
                return false;
            }

            Cookie.Write(context, ticket);
        }
        else if (ticket?.IsValid(Rules, time.GetUtcNow()) == false)
        {
            session.TokenFailure = new("the token has expired or the group grants have changed, and the provider sent no refresh token; "
                + "sign in again, and have --sign-in-scope offline_access set on the nodes");
        }

        context.Features.Set(ticket);
        return ticket?.IsValid(Rules, time.GetUtcNow()) == true
            && await security.Authenticator.LogInAsync(session, Mechanism, ticket.ToToken());
    }

    /// <summary>Ends the request's session, if any. Returns the provider's sign-out page, where the browser must go next.</summary>
    public async Task<string?> SignOutAsync(HttpContext context, ClientSession session)
    {
        Cookie.Delete(context);
        if (context.Features.Get<SignInTicket>() is not { } ticket)
        {
            return null;
        }

        string? problem = ticket.RefreshToken is null ? null
            : (await PostAsync("revocation_endpoint", ("token", ticket.RefreshToken), ("token_type_hint", "refresh_token"))).Problem;
        security.Audit.ConsoleSession(
            session, "signed out of the console" + (problem is null ? "" : $", but the refresh token was not revoked: {problem}"));
        return (await DiscoverAsync())["end_session_endpoint"] is { } url && _provider.IsSecure(url)
            ? QueryHelpers.AddQueryString(url, new Dictionary<string, string?>(StringComparer.Ordinal)
            {
                ["client_id"] = client.ClientId,
                ["post_logout_redirect_uri"] = RootOf(context).AbsoluteUri,
            })
            : null;
    }

    /// <summary>Browsers read <c>//host</c> and <c>/\host</c> as another site, and ignore control characters in between.</summary>
    private static string LocalPathOf(string path) =>
        path is ['/', not ('/' or '\\'), ..] && path.Length <= ReturnPathCharsMax && !path.AsSpan().ContainsAnyExceptInRange('!', '~')
        && !path.StartsWith(StartPath, StringComparison.Ordinal) ? path : "/";

    private static LoginFailure Unavailable(string problem) =>
        new($"the identity provider is unavailable ({problem}); retry later, or log in with a password", IsTransient: true);

    private async Task<LoginFailure?> CompleteAsync(HttpContext context, ClientSession session, CodeFlowResult result)
    {
        AccessRules rules = Rules;
        (ValidatedToken? token, LoginFailure? failure) =
            result.Problem is { } problem ? (null, new LoginFailure(problem)) : await security.Authenticator.CheckAsync(result.AccessToken);
        if (token is null)
        {
            security.Audit.LoginFailed(session, Mechanism, failure!.Reason);
            return failure;
        }

        if (!await security.Authenticator.LogInAsync(session, Mechanism, token.Value))
        {
            return session.TokenFailure;
        }

        if (result.RefreshToken is null)
        {
            security.Audit.TokenAccepted("the console got no refresh token, so the session ends early; add --sign-in-scope offline_access");
        }

        security.Audit.ConsoleSession(session, $"signed in to the console with the groups {TokenClaims.Quote(token.Value.Groups)}");
        Cookie.Write(context, SignInTicket.Of(token.Value, rules, time.GetUtcNow() + Limits.ConsoleLoginMax, result.RefreshToken));
        context.Response.Redirect(result.ReturnPath);
        return null;
    }

    /// <summary>After a failure, the ticket still has the newest refresh token.</summary>
    private async Task<(SignInTicket Ticket, LoginFailure? Failure)> RefreshAsync(SignInTicket ticket)
    {
        OAuthResponse response = await _refreshes.GetOrStartAsync(
            ticket, () => PostAsync("token_endpoint", ("grant_type", "refresh_token"), ("refresh_token", ticket.RefreshToken)));
        if (response["access_token"] is not { } accessToken)
        {
            // A wrong client secret is the node's fault, and the session continues once it is corrected.
            return (ticket, response.Error is null or "invalid_client" or "unauthorized_client"
                ? Unavailable(response.Problem ?? "it sent no access token")
                : new($"the identity provider has ended the session ({response.Problem}); sign in again"));
        }

        (AccessRules rules, string? next) = (Rules, response["refresh_token"] ?? ticket.RefreshToken);
        (ValidatedToken? token, LoginFailure? failure) = await security.Authenticator.CheckAsync(accessToken);
        return token is { } valid
            ? (SignInTicket.Of(valid, rules, ticket.SessionEnds, next), null)
            : (ticket with { RefreshToken = next }, failure);
    }

    private Uri RootOf(HttpContext context) => client.PublicUrl ?? new Uri($"{context.Request.Scheme}://{context.Request.Host}/");

    private async Task<OAuthResponse> PostAsync(string endpoint, params (string, string?)[] form) => await _provider.CallAsync(
        await DiscoverAsync(), endpoint, [("client_id", client.ClientId), ("client_secret", client.ReadSecret()), .. form]);

    private async Task<OAuthResponse> DiscoverAsync()
    {
        TokenKeySet keys = await _tokens.Keys.GetAsync(reload: false);
        keys = keys.Discovery is null ? await _tokens.Keys.GetAsync(reload: true) : keys;
        return keys.Discovery ?? new(default, keys.Problem);
    }
}
