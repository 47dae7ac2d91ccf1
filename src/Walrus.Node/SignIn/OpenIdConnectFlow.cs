using System.Text.Encodings.Web;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Walrus.Broker.Configuration;

namespace Walrus.Node.SignIn;

/// <summary>Runs ASP.NET Core's OpenID Connect handler without its middleware, with the node's own keys and discovery document.</summary>
internal sealed class OpenIdConnectFlow : ICodeFlow
{
    private const string SchemeName = "walrus";

    public async Task ChallengeAsync(HttpContext context, CodeFlowSettings settings, string returnPath)
    {
        using HttpClient http = OAuthClient.CreateHttpClient(withSecrets: true);
        await (await CreateAsync(context, settings, http)).ChallengeAsync(new AuthenticationProperties { RedirectUri = returnPath });
    }

    public async Task<CodeFlowResult> CompleteAsync(HttpContext context, CodeFlowSettings settings)
    {
        using HttpClient http = OAuthClient.CreateHttpClient(withSecrets: true);
        HandleRequestResult result = await (await CreateAsync(context, settings, http)).CompleteAsync();
        return result is { Succeeded: true, Properties: { } saved } && saved.GetTokenValue("access_token") is { } token
            ? new(null, token, saved.GetTokenValue("refresh_token"), saved.RedirectUri!)
            : new(result.Failure switch
            {
                { } error when error.Data["error"] is { } code =>
                    $"the identity provider rejected the sign-in ({code}: {error.Data["error_description"]})",
                OpenIdConnectProtocolInvalidNonceException => "the ID token's nonce does not belong to this browser; sign in again",
                AuthenticationFailureException or null =>
                    "the sign-in's state has expired, or does not belong to this browser and host name; sign in again",
                var error => $"the identity provider's response is missing or invalid: {error.Message}",
            });
    }

    private static async Task<Handler> CreateAsync(HttpContext context, CodeFlowSettings settings, HttpClient http)
    {
        OpenIdConnectOptions options = new()
        {
            ClientId = settings.Client.ClientId,
            ClientSecret = settings.Client.ReadSecret(),
            CallbackPath = settings.Callback.AbsolutePath,
            ResponseType = OpenIdConnectResponseType.Code,
            ResponseMode = OpenIdConnectResponseMode.Query,
            UsePkce = true,
            SaveTokens = true,
            DisableTelemetry = true,
            Backchannel = http,
            Configuration = new()
            {
                Issuer = settings.Discovery["issuer"],
                AuthorizationEndpoint = settings.Discovery["authorization_endpoint"],
                TokenEndpoint = settings.Discovery["token_endpoint"],
            },
            TokenValidationParameters = { IssuerSigningKeys = settings.Keys },
            CorrelationCookie = { SameSite = SameSiteMode.Lax, SecurePolicy = CookieSecurePolicy.SameAsRequest },
            NonceCookie = { SameSite = SameSiteMode.Lax, SecurePolicy = CookieSecurePolicy.SameAsRequest },
        };
        options.Events.OnRedirectToIdentityProvider = redirect =>
        {
            redirect.ProtocolMessage.RedirectUri = settings.Callback.AbsoluteUri;
            redirect.ProtocolMessage.Scope = string.Join(' ', settings.Scopes);
            return Task.CompletedTask;
        };
        new OpenIdConnectPostConfigureOptions(settings.Protection).PostConfigure(SchemeName, options);
        Handler handler = new(options);
        await handler.InitializeAsync(new AuthenticationScheme(SchemeName, displayName: null, typeof(Handler)), context);
        return handler;
    }

    private sealed class Handler(OpenIdConnectOptions options)
        : OpenIdConnectHandler(new FixedOptions(options), NullLoggerFactory.Instance, HtmlEncoder.Default, UrlEncoder.Default)
    {
        public Task<HandleRequestResult> CompleteAsync() => HandleRemoteAuthenticateAsync();
    }

    private sealed class FixedOptions(OpenIdConnectOptions options) : IOptionsMonitor<OpenIdConnectOptions>
    {
        public OpenIdConnectOptions CurrentValue => options;

        public OpenIdConnectOptions Get(string? name) => options;

        public IDisposable? OnChange(Action<OpenIdConnectOptions, string?> listener) => null;
    }
}
