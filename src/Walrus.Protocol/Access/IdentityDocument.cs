namespace Walrus.Protocol;

/// <summary>The response to <c>WHOAMI</c>.</summary>
/// <param name="User">The name that grants must use, or null without a login.</param>
/// <param name="DisplayName">A readable name from the token, if it differs.</param>
/// <param name="Groups">The token's groups, as <c>Group:</c> grants must name them.</param>
/// <param name="ReadsGroups">Whether the node reads groups from tokens.</param>
/// <param name="CanDenyGroups">Whether the node accepts a deny grant for a group.</param>
/// <param name="DeviceLogin">How <c>walrus-cli login</c> gets a token, or null if the node does not offer that.</param>
internal sealed record IdentityDocument(
    string? User, string? DisplayName, IReadOnlyList<string> Groups, bool ReadsGroups, bool CanDenyGroups,
    DeviceLoginDocument? DeviceLogin)
{
    /// <summary>The newest format level that the node supports, which identifies its release. Null before release 0.4.</summary>
    public int? Level { get; init; }
}

/// <summary>The settings for the device authorization flow (RFC 8628).</summary>
/// <param name="Issuer">The OpenID Connect issuer.</param>
/// <param name="ClientId">The ID of a public client.</param>
/// <param name="Scopes">The scopes to request.</param>
internal sealed record DeviceLoginDocument(string Issuer, string ClientId, IReadOnlyList<string> Scopes)
{
    /// <summary>Further parameters of the authorization request, such as <c>audience</c>.</summary>
    public IReadOnlyDictionary<string, string>? Parameters { get; init; }
}
