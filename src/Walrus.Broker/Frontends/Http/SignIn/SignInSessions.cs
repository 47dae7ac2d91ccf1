using Microsoft.AspNetCore.Http;
using Walrus.Broker.Security;
using Walrus.Security;

namespace Walrus.Broker.Frontends.Http.SignIn;

/// <summary>Continues, refreshes and ends the console sessions that <see cref="ConsoleSignIn"/> has started.</summary>
internal sealed class SignInSessions(SignInProvider provider, SignInCookie cookie, SecurityContext security, TimeProvider time)
{
    public const string Mechanism = "single sign-on";

    /// <summary>The browser stays signed in until the sign-out's response deletes its cookie.</summary>
    private static readonly TimeSpan SignOutWaitMax = TimeSpan.FromSeconds(3);

    private readonly RefreshCache _refreshes = new(time);

    /// <summary>What an operator must do for the console to get refresh tokens.</summary>
    public string RefreshTokenFix => security.Tokens!.Options.SignInScopes.Contains(OAuthClient.OfflineScope, StringComparer.Ordinal)
        ? "allow refresh tokens and offline_access for the console's client at the provider"
        : "start the nodes with --sign-in-scope offline_access";

    private AccessRules Rules => security.Authorizer.Table.Rules;

    /// <summary>Logs a request in by its cookie, and refreshes the cookie if necessary. Otherwise gives the session the reason.</summary>
    public async ValueTask<bool> TryLogInAsync(HttpContext context, ClientSession session, bool mayRefresh)
    {
        (SignInTicket? ticket, string? ending) = cookie.Read(context);
        if (ticket is null)
        {
            session.TokenFailure ??= ending is null ? null : new LoginFailure(ending);
            return false;
        }

        LoginFailure? failure = null;
        if (mayRefresh && ticket.RefreshToken is not null && ticket.NeedsRefresh(Rules, time.GetUtcNow()))
        {
            SignInTicket received = ticket;
            (ticket, failure) = await RefreshAsync(_refreshes.WithMissedTokens(ticket));
            if (failure is not null)
            {
                security.Audit.LoginFailed(session, Mechanism, $"the session of {ticket.User} was not refreshed: {failure.Reason}");
            }

            if (failure is { IsTransient: false })
            {
                End(context, session, ticket, failure);
                return false;
            }

            // An unchanged cookie could overwrite the one that another request has refreshed meanwhile.
            if (ticket != received)
            {
                Save(context, ticket);
            }
        }

        context.Features.Set(ticket);
        if (!ticket.IsValid(Rules, time.GetUtcNow()))
        {
            session.TokenFailure = ticket.RefreshToken is null
                ? new("the token has expired or the group grants have changed, and the provider sent no refresh token; "
                    + $"sign in again. For longer sessions, {RefreshTokenFix}")
                : failure ?? new("the group grants have just changed; retry", IsTransient: true);
            return false;
        }

        if (await security.Authenticator.LogInAsync(session, Mechanism, ticket.ToToken()))
        {
            return true;
        }

        End(context, session, ticket, session.TokenFailure!);
        return false;
    }

    /// <summary>Writes the cookie. Call it after the response's other large headers are set.</summary>
    public void Save(HttpContext context, SignInTicket ticket)
    {
        if (cookie.Write(context, ticket) is var bytes and > SignInCookie.ProxyHeaderBytes)
        {
            security.Audit.LargeHeaders(ticket.User, bytes);
        }
    }

    /// <summary>Ends the request's session, if any. Returns the provider's sign-out page, where the browser must go next.</summary>
    public async Task<string?> SignOutAsync(HttpContext context, ClientSession session)
    {
        cookie.Delete(context);
        if (context.Features.Get<SignInTicket>() is not { } ticket)
        {
            return null;
        }

        Task<string?> revocation = RevokeAsync(session, ticket);
        string? idToken;
        try
        {
            idToken = await revocation.WaitAsync(SignOutWaitMax, time, CancellationToken.None);
        }
        catch (TimeoutException)
        {
            idToken = ticket.IdToken; // The revocation continues, and logs its outcome.
        }

        return await provider.FindSignOutUrlAsync(context, idToken);
    }

    private static LoginFailure ExplainRefresh(OAuthResponse response)
    {
        // A wrong client secret is the node's fault, and the session continues once it is corrected.
        if (response.RejectsClient)
        {
            return new LoginFailure(
                $"the identity provider rejects the console's client ({response.Problem}); "
                    + "check --console-client-id and --console-client-secret-file",
                IsTransient: true);
        }

        return response.RejectsGrant
            ? new LoginFailure($"the identity provider has ended the session ({response.Problem}); sign in again")
            : SignInProvider.Unavailable(response.Problem ?? "it sent no access token");
    }

    /// <summary>Revokes the refresh token, and audits the sign-out. Returns the ID token, if there is one.</summary>
    private async Task<string?> RevokeAsync(ClientSession session, SignInTicket ticket)
    {
        ticket = _refreshes.WithMissedTokens(ticket);
        if (await _refreshes.TakeAsync(ticket) is { } refreshed)
        {
            ticket = ticket.WithTokensOf(refreshed); // It may have replaced the cookie's refresh token.
        }

        if (ticket is { IdToken: null, RefreshToken: not null })
        {
            // The cookie had no space for the ID token, which the provider's sign-out may require. A refresh returns another.
            ticket = ticket.WithTokensOf(await RequestTokensAsync(ticket));
        }

        string outcome = "signed out of the console";
        if (ticket.RefreshToken is { } token)
        {
            OAuthResponse revoked = await provider.PostAsync("revocation_endpoint", ("token", token), ("token_type_hint", "refresh_token"));
            outcome += revoked.Problem is { } problem ? $", but the refresh token was not revoked: {problem}" : "";
        }

        security.Audit.ConsoleSession(ticket.User, ticket.DisplayName, session.Host, outcome);
        return ticket.IdToken;
    }

    /// <summary>The reason stays in the cookie, because the request that ends a session is often not one that a person sees.</summary>
    private void End(HttpContext context, ClientSession session, SignInTicket ticket, LoginFailure failure)
    {
        session.TokenFailure = failure;
        cookie.Delete(context); // A large cookie has further chunks.
        _ = cookie.Write(context, ticket.End(failure.Reason));
    }

    private Task<OAuthResponse> RequestTokensAsync(SignInTicket ticket) =>
        provider.PostAsync("token_endpoint", ("grant_type", "refresh_token"), ("refresh_token", ticket.RefreshToken));

    /// <summary>After a failure, the ticket still has the newest refresh token.</summary>
    private async Task<(SignInTicket Ticket, LoginFailure? Failure)> RefreshAsync(SignInTicket ticket)
    {
        OAuthResponse response = await _refreshes.GetAsync(ticket, () => RequestTokensAsync(ticket));
        if (response["access_token"] is not { } accessToken)
        {
            return (ticket, ExplainRefresh(response));
        }

        AccessRules rules = Rules;
        (ValidatedToken? token, LoginFailure? failure) = await security.Authenticator.CheckAsync(accessToken);
        SignInTicket next = ticket.WithTokensOf(response);
        if (token is { } valid)
        {
            next = SignInTicket.Of(valid, rules, next.SessionEnds) with { RefreshToken = next.RefreshToken, IdToken = next.IdToken };
        }

        return (next, failure);
    }
}
