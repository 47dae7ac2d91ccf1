using System.Net.Http.Headers;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Walrus.Broker.Configuration;
using Walrus.Broker.Security;

namespace Walrus.Broker.Frontends.Http.SignIn;

/// <summary>Calls the identity provider as the console's OAuth client.</summary>
internal sealed class SignInProvider(ConsoleSignInOptions client, JwtValidator tokens, AuditLog audit)
{
    private const string SecretInBody = "client_secret_post";
    private const string SecretInHeader = "client_secret_basic";

    /// <summary>Common servers reject a request line above 8 KiB.</summary>
    private const int HintCharsMax = 6_000;

    private readonly OAuthClient _http = new(tokens.Options.Issuer, tokens.Options.CaFile);
    private string? _secretProblem;

    public static LoginFailure Unavailable(string problem) =>
        new($"the identity provider is unavailable ({problem}); retry later, or log in with a password", IsTransient: true);

    /// <summary>The console's URL in the browser.</summary>
    public Uri RootOf(HttpContext context) => client.PublicUrl ?? new Uri($"{context.Request.Scheme}://{context.Request.Host}/");

    public bool OffersCodeFlow(OAuthResponse discovery) =>
        _http.IsSecure(discovery["authorization_endpoint"]) && _http.IsSecure(discovery["token_endpoint"]);

    /// <summary>
    /// Posts a form with the client's credentials. The discovery document lists the provider's methods, but a client may be registered
    /// for only one of them, so a rejection is followed by the next. A rejected client has not used up its code or token.
    /// </summary>
    public async Task<OAuthResponse> PostAsync(string endpoint, params (string Name, string? Value)[] form)
    {
        OAuthResponse discovery = await DiscoverAsync();
        if (ReadSecret() is not { } secret)
        {
            return await _http.CallAsync(discovery, endpoint, [("client_id", client.ClientId), .. form]);
        }

        string[] methods = discovery.ListOf($"{endpoint}_auth_methods_supported")
            ?? discovery.ListOf("token_endpoint_auth_methods_supported")
            ?? [SecretInBody, SecretInHeader];
        OAuthResponse? response = null;
        if (methods.Contains(SecretInBody, StringComparer.Ordinal))
        {
            response = await _http.CallAsync(discovery, endpoint, [("client_id", client.ClientId), ("client_secret", secret), .. form]);
        }

        if (response is null or { RejectsClient: true } && methods.Contains(SecretInHeader, StringComparer.Ordinal))
        {
            string pair = $"{Uri.EscapeDataString(client.ClientId)}:{Uri.EscapeDataString(secret)}"; // RFC 6749, section 2.3.1
            AuthenticationHeaderValue basic = new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(pair)));
            response = await _http.CallAsync(discovery, endpoint, basic, form);
        }

        return response ?? new(
            default, $"it takes no client secret, only {TokenClaims.Quote(methods)}; enable {SecretInHeader}, or use a public client");
    }

    /// <summary>Returns the provider's sign-out page, which leads back to the console, or null if it has none.</summary>
    public async Task<string?> FindSignOutUrlAsync(HttpContext context, string? idToken)
    {
        TokenKeySet keys = await tokens.Keys.GetAsync(reload: false); // A reload would wait for a provider that hangs.
        if (keys.Discovery?["end_session_endpoint"] is not { } url || !_http.IsSecure(url))
        {
            return null;
        }

        return QueryHelpers.AddQueryString(url, new Dictionary<string, string?>(StringComparer.Ordinal)
        {
            ["client_id"] = client.ClientId,
            ["post_logout_redirect_uri"] = RootOf(context).AbsoluteUri,
            ["id_token_hint"] = idToken?.Length <= HintCharsMax ? idToken : null,
        });
    }

    /// <summary>Logs a problem of the secret's file once, until it changes.</summary>
    private string? ReadSecret()
    {
        string? problem = client.FindSecretProblem?.Invoke();
        string? previous = Interlocked.Exchange(ref _secretProblem, problem);
        if (problem is not null && problem != previous)
        {
            audit.ClientSecretUnusable(problem);
        }

        return client.ReadSecret();
    }

    private async Task<OAuthResponse> DiscoverAsync()
    {
        TokenKeySet keys = await tokens.Keys.GetAsync(reload: false);
        if (keys.Discovery is null)
        {
            keys = await tokens.Keys.GetAsync(reload: true);
        }

        return keys.Discovery ?? new(default, keys.Problem);
    }
}
