namespace Walrus.Broker.Configuration;

/// <summary>Configures OAuth bearer token (JWT) authentication.</summary>
/// <param name="Issuer">The OpenID Connect issuer. Its discovery document provides the signing keys.</param>
/// <param name="Audience">The required audience.</param>
/// <param name="UserClaim">The claim that contains the user name.</param>
/// <param name="KeysFile">A JSON Web Key Set that replaces discovery, for nodes that cannot reach the issuer.</param>
internal sealed record TokenOptions(Uri Issuer, string Audience, string UserClaim, string? KeysFile)
{
    /// <summary>The claims that contain groups: names or dotted paths.</summary>
    public IReadOnlyList<string> GroupsClaims { get; init; } = [];

    /// <summary>The OAuth clients whose tokens are accepted. Empty accepts all.</summary>
    public IReadOnlyList<string> Clients { get; init; } = [];

    public string? RequiredScope { get; init; }

    public TokenRisks AllowedRisks { get; init; }

    /// <summary>The scopes that the console and the CLI request.</summary>
    public IReadOnlyList<string> SignInScopes { get; init; } = ["openid"];

    /// <summary>Further parameters of their authorization requests.</summary>
    public IReadOnlyDictionary<string, string> SignInParameters { get; init; } = new Dictionary<string, string>(StringComparer.Ordinal);

    /// <summary>A PEM file with the CAs of the issuer's certificate. Null uses the system's.</summary>
    public string? CaFile { get; init; }

    public string? CliClientId { get; init; }

    /// <summary>
    /// Whether a token without a groups claim proves that its user has no groups. Otherwise it may come from an unrelated client, whose
    /// tokens never have that claim.
    /// </summary>
    public bool SeesAllGroups => GroupsClaims.Count > 0 && (Clients.Count > 0 || RequiredScope is not null);
}

/// <summary>Kinds of token that log in only if the operator allows them.</summary>
[Flags]
internal enum TokenRisks
{
    None = 0,
    PasswordUsers = 1,
    IdTokens = 2,
    UnverifiedEmail = 4,
}
