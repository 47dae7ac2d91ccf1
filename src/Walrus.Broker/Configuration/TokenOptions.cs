namespace Walrus.Broker.Configuration;

/// <summary>Whose tokens clients may log in with.</summary>
/// <param name="Issuer">The address of the service that makes them; its document there names its keys, unless <paramref name="KeysFile"/> holds them.</param>
/// <param name="Audience">The audience that a token must name.</param>
/// <param name="UserClaim">The part of a token that names the user.</param>
/// <param name="KeysFile">A JSON Web Key Set, for nodes that cannot reach the issuer.</param>
internal sealed record TokenOptions(Uri Issuer, string Audience, string UserClaim, string? KeysFile);
