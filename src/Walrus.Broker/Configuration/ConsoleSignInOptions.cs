using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.IdentityModel.Tokens;

namespace Walrus.Broker.Configuration;

/// <summary>Configures the console's sign-in at the token issuer.</summary>
/// <param name="ClientId">The console's OAuth client.</param>
/// <param name="ReadSecret">Returns the client's current secret, or null for a public client.</param>
/// <param name="PublicUrl">The console's URL in a browser. Null takes it from each request.</param>
/// <param name="Flow">The executable supplies it, so that embedding applications need no OpenID Connect packages.</param>
internal sealed record ConsoleSignInOptions(string ClientId, Func<string?> ReadSecret, Uri? PublicUrl, ICodeFlow Flow)
{
    /// <summary>Returns why the secret's file cannot be used now, or null. <see cref="ReadSecret"/> then returns the last secret.</summary>
    public Func<string?>? FindSecretProblem { get; init; }
}

/// <summary>The authorization code flow with PKCE. Its state is in the browser, so any node can complete it.</summary>
internal interface ICodeFlow
{
    /// <summary>Redirects the browser to the provider.</summary>
    Task ChallengeAsync(HttpContext context, CodeFlowSettings settings, CodeFlowRequest request);

    /// <summary>Validates the callback's state, redeems its code, and validates the ID token and its nonce.</summary>
    Task<CodeFlowResult> CompleteAsync(HttpContext context, CodeFlowSettings settings);
}

/// <summary><c>RedeemAsync</c> posts a form to the token endpoint, and adds the client's credentials.</summary>
internal sealed record CodeFlowSettings(
    string ClientId,
    Uri Callback,
    OAuthResponse Discovery,
    IReadOnlyList<SecurityKey> Keys,
    IDataProtectionProvider Protection,
    Func<(string Name, string? Value)[], Task<OAuthResponse>> RedeemAsync);

/// <summary><c>Parameters</c> are added to the authorization request, and include its scope.</summary>
internal sealed record CodeFlowRequest(string ReturnPath, IReadOnlyDictionary<string, string> Parameters);

/// <summary>Has either a problem or an access token.</summary>
internal sealed record CodeFlowResult(string? Problem)
{
    public string AccessToken { get; init; } = "";

    public string? RefreshToken { get; init; }

    public string? IdToken { get; init; }

    public string ReturnPath { get; init; } = "/";

    /// <summary>The parameter <c>prompt</c> of the request that started the flow.</summary>
    public string? Prompt { get; init; }

    /// <summary>Whether the problem is that this browser has no such sign-in in progress.</summary>
    public bool IsStale { get; init; }

    /// <summary>Omits the secrets.</summary>
    public override string ToString() => $"{nameof(CodeFlowResult)} {{ Problem = {Problem} }}";
}
