using Microsoft.IdentityModel.Tokens;

namespace Walrus.Broker.Security;

/// <summary>The signing keys of a token issuer.</summary>
/// <param name="Keys">The keys. Empty until the first successful load.</param>
/// <param name="Discovery">The issuer's discovery document; null for keys from a file.</param>
/// <param name="Problem">Why the last fetch failed, so that newer keys may be missing. Null if it succeeded.</param>
internal sealed record TokenKeySet(IReadOnlyList<SecurityKey> Keys, OAuthResponse? Discovery = null, string? Problem = null);

/// <summary>A source of signing keys. When a reload fails, the source logs why and returns the previous keys.</summary>
internal interface ITokenKeys
{
    /// <summary>Returns the keys. With <paramref name="reload"/>, they come from a load that starts after this call.</summary>
    ValueTask<TokenKeySet> GetAsync(bool reload);
}
