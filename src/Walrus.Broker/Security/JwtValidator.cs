using System.Text.Json;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;
using Walrus.Broker.Configuration;
using Walrus.Security;
using static Walrus.Broker.Security.TokenClaims;

namespace Walrus.Broker.Security;

/// <summary>
/// Validates JSON Web Tokens. If a signature does not verify, the issuer's keys are reloaded before the token is rejected.
/// </summary>
internal sealed class JwtValidator(TokenOptions options, ITokenKeys keys)
{
    /// <summary>Allowed clock skew between a node and the token issuer.</summary>
    public static readonly TimeSpan TokenClockSkew = TimeSpan.FromSeconds(30);

    /// <summary>The bytes that a SASL message adds to its token.</summary>
    public static readonly int SaslBytes = OAuthBearerMessage.Write("").Length;

    private const string OpaqueTokenFix = "have the provider issue signed JWT access tokens for this cluster. "
        + "Many do so only if the request names the API, with --sign-in-scope or with --sign-in-parameter audience=API";

    private static readonly int BytesMax = FrameLimits.LoginBytesMax - SaslBytes;

    private readonly JsonWebTokenHandler _handler = new() { MapInboundClaims = false };

    /// <summary>Asymmetric algorithms only: a key that verifies an HMAC can also forge one.</summary>
    private static IEnumerable<string> Algorithms =>
    [
        SecurityAlgorithms.RsaSha256, SecurityAlgorithms.RsaSha384, SecurityAlgorithms.RsaSha512,
        SecurityAlgorithms.RsaSsaPssSha256, SecurityAlgorithms.RsaSsaPssSha384, SecurityAlgorithms.RsaSsaPssSha512,
        SecurityAlgorithms.EcdsaSha256, SecurityAlgorithms.EcdsaSha384, SecurityAlgorithms.EcdsaSha512,
    ];

    public TokenOptions Options => options;

    public ITokenKeys Keys => keys;

    public static LoginFailure TooLarge(int bytes) =>
        new($"the token has {bytes} bytes, but the limit is {BytesMax}; have the provider emit fewer groups or claims");

    /// <summary>Returns the validated token, or the reason for not accepting it.</summary>
    public async ValueTask<(ValidatedToken? Token, LoginFailure? Failure)> CheckAsync(string text)
    {
        if (text.Length > BytesMax)
        {
            return (null, TooLarge(text.Length));
        }

        try
        {
            JsonWebToken token = new(text);
            return Algorithms.Contains(token.Alg, StringComparer.Ordinal)
                ? await CheckAsync(token)
                : (null, new($"the token's algorithm is {Quote(token.Alg)}, but one of {string.Join(", ", Algorithms)} is required"
                    + (token.IsEncrypted ? $"; it is encrypted: {OpaqueTokenFix}" : "")));
        }
        catch (Exception malformed) when (malformed is ArgumentException or FormatException or JsonException or InvalidOperationException)
        {
            return (null, new($"the token of {text.Length} bytes is not a JSON Web Token; {OpaqueTokenFix}"));
        }
    }

    private async Task<(ValidatedToken?, LoginFailure?)> CheckAsync(JsonWebToken token)
    {
        TokenKeySet set = await keys.GetAsync(reload: false);
        TokenValidationResult result = await ValidateAsync(token, set);
        if (result.Exception is SecurityTokenInvalidSignatureException)
        {
            result = await ValidateAsync(token, set = await keys.GetAsync(reload: true));
        }

        if (!result.IsValid)
        {
            return (null, result.Exception is SecurityTokenInvalidSignatureException && set.Problem is not null
                ? new($"this node cannot check the token, because it cannot fetch the keys of {options.Issuer}; retry", IsTransient: true)
                : new(Explain(token, set, result.Exception)));
        }

        (ValidatedToken? valid, string? problem) = Read(
            JsonElement.Parse(Base64UrlEncoder.DecodeBytes(token.EncodedPayload)),
            new DateTimeOffset(token.ValidTo) + TokenClockSkew,
            options);
        return (valid, problem is null ? null : new(problem));
    }

    /// <summary>The library's own messages hide the values.</summary>
    private string Explain(JsonWebToken token, TokenKeySet set, Exception error) => error switch
    {
        _ when !IssuersOf(set).Contains(token.Issuer, StringComparer.Ordinal) =>
            $"the token's issuer is {Quote(token.Issuer)}, but --token-issuer is '{options.Issuer.OriginalString}'"
                + (token.Issuer?.StartsWith("https://sts.windows.net/", StringComparison.Ordinal) == true
                    ? "; it is a version 1 token of Entra ID: set requestedAccessTokenVersion to 2 in the API's manifest"
                    : ""),
        SecurityTokenInvalidAudienceException =>
            $"the token's audience is {Quote(token.Audiences)}, but --token-audience requires '{options.Audience}'; "
                + "add that audience at the provider",
        SecurityTokenExpiredException => $"the token expired at {token.ValidTo:u}",
        SecurityTokenNotYetValidException => $"the token is not valid before {token.ValidFrom:u}; check the clocks",
        SecurityTokenNoExpirationException => "the token has no claim exp",
        SecurityTokenInvalidSignatureException => $"the token's signature with the key {Quote(token.Kid)} matches none of the issuer's "
            + $"keys, which are {Quote(set.Keys.Select(static key => key.KeyId).Distinct(StringComparer.Ordinal))}",
        _ => $"the token is invalid: {Quote(error.Message)}",
    };

    private string[] IssuersOf(TokenKeySet set) => options.Issuer.OriginalString is var name && set.Discovery?["issuer"] is { } published
        ? [name, name.TrimEnd('/'), published]
        : [name, name.TrimEnd('/')];

    private Task<TokenValidationResult> ValidateAsync(JsonWebToken token, TokenKeySet set) =>
        _handler.ValidateTokenAsync(token, new TokenValidationParameters
        {
            ValidIssuers = IssuersOf(set),
            ValidAudience = options.Audience,
            ValidAlgorithms = Algorithms,
            ClockSkew = TokenClockSkew,
            IssuerSigningKeys = set.Keys,
        });
}
