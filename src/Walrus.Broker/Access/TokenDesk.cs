using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Protocols;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Microsoft.IdentityModel.Tokens;
using Walrus.Broker.Options;

namespace Walrus.Broker.Access;

/// <summary>A token that is good.</summary>
/// <param name="User">Whose it is.</param>
/// <param name="Ends">Until when.</param>
internal readonly record struct GoodToken(string User, DateTimeOffset Ends);

/// <summary>Checks bearer tokens against the keys of their issuer, which are fetched when they are needed and again when it has new ones.</summary>
internal sealed class TokenDesk
{
    private readonly JsonWebTokenHandler _handler = new() { MapInboundClaims = false };
    private readonly TokenValidationParameters _rules;
    private readonly string _userClaim;

    /// <summary>Takes over the settings. <paramref name="keys"/>: those of the issuer; null to fetch them.</summary>
    public TokenDesk(TokenOptions options, IReadOnlyList<SecurityKey>? keys)
    {
        _userClaim = options.UserClaim;
        _rules = new TokenValidationParameters
        {
            ValidIssuers = [options.Issuer.OriginalString, options.Issuer.OriginalString.TrimEnd('/')],
            ValidAudience = options.Audience,
            ValidAlgorithms = [.. Algorithms],
            ClockSkew = Limits.TokenClockSkew,
        };
        if (keys is not null)
        {
            _rules.IssuerSigningKeys = keys;
        }
        else
        {
            _rules.ConfigurationManager = new ConfigurationManager<OpenIdConnectConfiguration>(
                options.Issuer.OriginalString.TrimEnd('/') + "/.well-known/openid-configuration",
                new OpenIdConnectConfigurationRetriever(),
                new HttpDocumentRetriever { RequireHttps = !options.Issuer.IsLoopback });
        }
    }

    /// <summary>Those with a key that only the issuer has: with the others, the key that checks a token can also make one.</summary>
    private static IEnumerable<string> Algorithms =>
    [
        SecurityAlgorithms.RsaSha256, SecurityAlgorithms.RsaSha384, SecurityAlgorithms.RsaSha512, SecurityAlgorithms.RsaSsaPssSha256, SecurityAlgorithms.RsaSsaPssSha384,
        SecurityAlgorithms.RsaSsaPssSha512, SecurityAlgorithms.EcdsaSha256, SecurityAlgorithms.EcdsaSha384, SecurityAlgorithms.EcdsaSha512,
    ];

    /// <summary>Whose token it is; null when it is not good, with the reason in <c>Problem</c>.</summary>
    public async ValueTask<(GoodToken? Token, string? Problem)> CheckAsync(string token)
    {
        TokenValidationResult result = await _handler.ValidateTokenAsync(token, _rules);
        return !result.IsValid ? (null, result.Exception.Message.ReplaceLineEndings(" "))
            : result.Claims.TryGetValue(_userClaim, out object? claim) && claim is string { Length: > 0 } user ? (new GoodToken(user, new DateTimeOffset(result.SecurityToken.ValidTo) + _rules.ClockSkew), null)
            : (null, $"the token has no claim {_userClaim}");
    }
}
