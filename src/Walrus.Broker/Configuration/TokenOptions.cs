namespace Walrus.Broker.Configuration;

/// <summary>Configures OAuth bearer token (JWT) authentication.</summary>
/// <param name="Issuer">The OpenID Connect issuer. Its discovery document provides the signing keys.</param>
/// <param name="Audience">The required audience.</param>
/// <param name="UserClaim">The claim that contains the user name.</param>
/// <param name="KeysFile">A JSON Web Key Set that replaces discovery, for nodes that cannot reach the issuer.</param>
internal sealed record TokenOptions(Uri Issuer, string Audience, string UserClaim, string? KeysFile);
