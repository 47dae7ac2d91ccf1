using System.Text.Json.Serialization;
using Walrus.Broker.Security;
using Walrus.Security;

namespace Walrus.Broker.Frontends.Http.SignIn;

/// <summary>A person's console session. It has only the groups that grants name, because all of them may not fit in a cookie.</summary>
internal sealed record SignInTicket(
    string User, string? DisplayName, string[] Groups, string GroupsDigest, DateTimeOffset TokenEnds, DateTimeOffset SessionEnds)
{
    public string? RefreshToken { get; init; }

    /// <summary>Only a hint for the provider's sign-out page.</summary>
    public string? IdToken { get; init; }

    /// <summary>Why the session has ended. Such a ticket has no tokens, and is never valid.</summary>
    public string? Ending { get; init; }

    public static SignInTicket Of(ValidatedToken token, AccessRules rules, DateTimeOffset sessionEnds) => new(
        token.User, token.DisplayName, rules.SelectGranted(token.Groups)?.ToArray() ?? [], rules.GroupsDigest, token.Ends, sessionEnds);

    /// <summary>Omits the secrets.</summary>
    public override string ToString() => $"{nameof(SignInTicket)} {{ User = {User} }}";

    /// <summary>Takes the refresh token and the ID token of a token response, if it has them.</summary>
    public SignInTicket WithTokensOf(OAuthResponse response) =>
        this with { RefreshToken = response["refresh_token"] ?? RefreshToken, IdToken = response["id_token"] ?? IdToken };

    public SignInTicket End(string reason) => new(User, null, [], "", DateTimeOffset.UnixEpoch, SessionEnds) { Ending = reason };

    public bool IsValid(AccessRules rules, DateTimeOffset now) => now < TokenEnds && GroupsDigest == rules.GroupsDigest;

    /// <summary>Becomes true shortly before the ticket expires, so that it does not expire within a request.</summary>
    public bool NeedsRefresh(AccessRules rules, DateTimeOffset now) => !IsValid(rules, now + JwtValidator.TokenClockSkew);

    public ValidatedToken ToToken() => new(
        User, TokenEnds < SessionEnds ? TokenEnds : SessionEnds, Groups.ToHashSet(StringComparer.Ordinal))
    {
        DisplayName = DisplayName,
    };
}

[JsonSourceGenerationOptions(DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(SignInTicket))]
internal sealed partial class SignInJson : JsonSerializerContext;
