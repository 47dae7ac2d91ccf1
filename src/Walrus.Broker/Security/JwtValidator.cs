using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;
using Walrus.Broker.Configuration;

namespace Walrus.Broker.Security;

/// <summary>A validated token.</summary>
/// <param name="User">The value of the user claim.</param>
/// <param name="Ends">The expiry time, including the allowed clock skew.</param>
internal readonly record struct ValidatedToken(string User, DateTimeOffset Ends);

/// <summary>
/// Validates JSON Web Tokens. If a signature does not verify, the issuer's keys are reloaded before the token is rejected.
/// </summary>
internal sealed class JwtValidator(TokenOptions options, ITokenKeys keys)
{
    private readonly JsonWebTokenHandler _handler = new() { MapInboundClaims = false };

    /// <summary>Asymmetric algorithms only: a key that verifies an HMAC can also forge one.</summary>
    private static IEnumerable<string> Algorithms =>
    [
        SecurityAlgorithms.RsaSha256, SecurityAlgorithms.RsaSha384, SecurityAlgorithms.RsaSha512,
        SecurityAlgorithms.RsaSsaPssSha256, SecurityAlgorithms.RsaSsaPssSha384, SecurityAlgorithms.RsaSsaPssSha512,
        SecurityAlgorithms.EcdsaSha256, SecurityAlgorithms.EcdsaSha384, SecurityAlgorithms.EcdsaSha512,
    ];

    /// <summary>Returns the validated token, or the reason for rejecting it.</summary>
    public async ValueTask<(ValidatedToken? Token, string? Problem)> CheckAsync(string token)
    {
        TokenValidationResult result = await ValidateAsync(token, await keys.GetAsync(reload: false));
        if (result.Exception is SecurityTokenInvalidSignatureException)
        {
            result = await ValidateAsync(token, await keys.GetAsync(reload: true));
        }

        return !result.IsValid ? (null, result.Exception.Message.ReplaceLineEndings(" "))
            : result.Claims.TryGetValue(options.UserClaim, out object? claim) && claim is string { Length: > 0 } user
                ? (new ValidatedToken(user, new DateTimeOffset(result.SecurityToken.ValidTo) + Limits.TokenClockSkew), null)
                : (null, $"the token has no claim {options.UserClaim}");
    }

    private Task<TokenValidationResult> ValidateAsync(string token, TokenKeySet set) =>
        _handler.ValidateTokenAsync(token, new TokenValidationParameters
        {
            ValidIssuer = set.Issuer,
            ValidIssuers = [options.Issuer.OriginalString, options.Issuer.OriginalString.TrimEnd('/')],
            ValidAudience = options.Audience,
            ValidAlgorithms = Algorithms,
            ClockSkew = Limits.TokenClockSkew,
            IssuerSigningKeys = set.Keys,
        });
}
