using Microsoft.AspNetCore.Http;
using Walrus.Broker.Configuration;
using Walrus.Broker.Frontends.Http.Pages;
using Walrus.Broker.Security;
using Walrus.Security;

namespace Walrus.Broker.Frontends.Http.SignIn;

/// <summary>Starts console sessions at the token issuer. The access token is checked like any other.</summary>
internal sealed class ConsoleSignIn
{
    public const string StartPath = "/sign-in";
    public const string CallbackPath = "/sign-in/callback";

    private const string Prompt = "prompt";
    private const string Consent = "consent";
    private const string Login = "login";
    private const int ReturnPathCharsMax = 1_000;

    private readonly ConsoleSignInOptions _client;
    private readonly SecurityContext _security;
    private readonly ClusterProtector _protector;
    private readonly TimeProvider _time;
    private readonly JwtValidator _tokens;
    private readonly SignInProvider _provider;

    public ConsoleSignIn(ConsoleSignInOptions client, SecurityContext security, ClusterProtector protector, TimeProvider time)
    {
        _client = client;
        _security = security;
        _protector = protector;
        _time = time;
        _tokens = security.Tokens!;
        _provider = new SignInProvider(client, _tokens, security.Audit);

        // A change of the token settings invalidates the cookies, because their groups were read with the old ones.
        TokenOptions tokens = _tokens.Options;
        string settings = string.Join(
            '\0', [client.ClientId, tokens.Issuer.OriginalString, tokens.UserClaim, .. tokens.GroupsClaims.Order(StringComparer.Ordinal)]);
        Cookie = new SignInCookie(protector.CreateProtector(settings), time);
        Sessions = new SignInSessions(_provider, Cookie, security, time);
    }

    public SignInCookie Cookie { get; }

    public SignInSessions Sessions { get; }

    /// <summary>Handles both paths. Sets a redirect, or returns why it cannot.</summary>
    public async Task<SignInError?> HandleAsync(HttpContext context, ClientSession session)
    {
        if (!session.IsSecure || !_protector.HasSecret)
        {
            return new(new LoginFailure(session.IsSecure
                ? "the cluster has not created its secret yet; try again"
                : "single sign-on needs HTTPS; start the node with --certs-dir or --http-trusted-proxy"));
        }

        // A reload finds an outage before the browser leaves, and a new signing key before the ID token is checked.
        TokenKeySet keys = await _tokens.Keys.GetAsync(reload: true);
        if (keys is not { Problem: null, Discovery: { } discovery } || !_provider.OffersCodeFlow(discovery))
        {
            return new(SignInProvider.Unavailable(
                keys.Problem ?? "its discovery document has no HTTPS authorization_endpoint or token_endpoint"));
        }

        Uri callback = new(_provider.RootOf(context), CallbackPath);
        CodeFlowSettings settings =
            new(_client.ClientId, callback, discovery, keys.Keys, _protector, form => _provider.PostAsync("token_endpoint", form));
        if (context.Request.Path == StartPath)
        {
            await _client.Flow.ChallengeAsync(context, settings, RequestOf(context.Request.Query));
            SignInCookie.MarkCompleted(context, isCompleted: false);
            return null;
        }

        return await CompleteAsync(context, session, await _client.Flow.CompleteAsync(context, settings));
    }

    /// <summary>Browsers read <c>//host</c> and <c>/\host</c> as another site, and ignore control characters in between.</summary>
    private static string LocalPathOf(string path) =>
        path is ['/', not ('/' or '\\'), ..] && path.Length <= ReturnPathCharsMax && !path.AsSpan().ContainsAnyExceptInRange('!', '~')
        && !path.StartsWith(StartPath, StringComparison.Ordinal) ? path : "/";

    private CodeFlowRequest RequestOf(IQueryCollection query)
    {
        Dictionary<string, string> parameters = new(_tokens.Options.SignInParameters, StringComparer.Ordinal)
        {
            ["scope"] = string.Join(' ', _tokens.Options.SignInScopes),
        };

        // A link can add a prompt, but not remove the operator's.
        if (query[Prompt].ToString() is (Consent or Login) and var prompt)
        {
            string[] configured = parameters.GetValueOrDefault(Prompt)?.Split(' ') ?? [];
            parameters[Prompt] = string.Join(' ', configured.Union([prompt], StringComparer.Ordinal));
        }

        return new CodeFlowRequest(LocalPathOf(query["return"].ToString()), parameters);
    }

    private async Task<SignInError?> CompleteAsync(HttpContext context, ClientSession session, CodeFlowResult result)
    {
        if (result.IsStale && SignInCookie.IsMarkedCompleted(context))
        {
            context.Response.Redirect("/"); // The Back button has repeated a sign-in that succeeded.
            return null;
        }

        if (result.Problem is { } problem)
        {
            _security.Audit.LoginFailed(session, SignInSessions.Mechanism, problem);
            return new(new LoginFailure(problem), result.IsStale ? null : $"{StartPath}?{Prompt}={Login}");
        }

        AccessRules rules = _security.Authorizer.Table.Rules;
        (ValidatedToken? token, LoginFailure? failure) = await _security.Authenticator.CheckAsync(result.AccessToken);
        if (token is null)
        {
            _security.Audit.LoginFailed(session, SignInSessions.Mechanism, failure!.Reason);
            return await RejectAccountAsync(context, failure, result.IdToken);
        }

        if (!await _security.Authenticator.LogInAsync(session, SignInSessions.Mechanism, token.Value))
        {
            return await RejectAccountAsync(context, session.TokenFailure!, result.IdToken);
        }

        string outcome = $"signed in to the console with the groups {TokenClaims.Quote(token.Value.Groups)}";
        _security.Audit.ConsoleSession(token.Value.User, token.Value.DisplayName, session.Host, outcome);
        SignInTicket ticket = SignInTicket.Of(token.Value, rules, _time.GetUtcNow() + HttpLogin.ConsoleLoginMax);
        Enter(context, ticket with { RefreshToken = result.RefreshToken, IdToken = result.IdToken }, result);
        return null;
    }

    /// <summary>The provider remembers the person, so another sign-in would use the same account unless it follows a sign-out.</summary>
    private async Task<SignInError> RejectAccountAsync(HttpContext context, LoginFailure failure, string? idToken)
    {
        string? signOut = await _provider.FindSignOutUrlAsync(context, idToken);
        return new SignInError(failure, signOut ?? $"{StartPath}?{Prompt}={Login}");
    }

    private void Enter(HttpContext context, SignInTicket ticket, CodeFlowResult result)
    {
        // OpenID Connect Core, section 11, lets a provider ignore offline_access without prompt=consent. That prompt is not sent at first,
        // because Entra ID would then ask at every sign-in, and reject people who may not consent.
        bool needsConsent = result.RefreshToken is null
            && _tokens.Options.SignInScopes.Contains(OAuthClient.OfflineScope, StringComparer.Ordinal)
            && result.Prompt?.Contains(Consent, StringComparison.Ordinal) != true;
        if (needsConsent)
        {
            context.Response.Redirect($"{StartPath}?{Prompt}={Consent}&return={Uri.EscapeDataString(result.ReturnPath)}");
        }
        else
        {
            context.Response.Redirect(result.ReturnPath);
            if (result.RefreshToken is null)
            {
                _security.Audit.TokenAccepted($"the console got no refresh token, so the session ends early; {Sessions.RefreshTokenFix}");
            }
        }

        LoginCookie.Delete(context);
        SignInCookie.MarkCompleted(context, isCompleted: true);
        Sessions.Save(context, ticket);
    }
}
