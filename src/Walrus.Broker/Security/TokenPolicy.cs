using Walrus.Broker.Configuration;
using Walrus.Security;

namespace Walrus.Broker.Security;

/// <summary>Decides whether a valid token may log in, given the cluster's users and grants.</summary>
internal static class TokenPolicy
{
    /// <summary>What makes a group deny unavoidable.</summary>
    public const string GroupDenyFix = "start every node with --token-groups-claim, and with --token-client or --token-scope";

    /// <summary>Returns the reason for rejecting the token, or null.</summary>
    public static string? FindProblem(ValidatedToken token, AccessTable table, TokenOptions options)
    {
        if (table.Rules.HasGroupDeny && !options.SeesAllGroups && (options.GroupsClaims.Count == 0 || token.AbsentClaims.Count > 0))
        {
            return $"a grant denies a group, but this node cannot tell all groups of the token; {GroupDenyFix}";
        }

        TokenRisks risks = token.Risks & ~options.AllowedRisks;
        if (risks.HasFlag(TokenRisks.IdTokens))
        {
            return "the token is an ID token; send an access token, or set --token-allow id-tokens";
        }

        if (risks.HasFlag(TokenRisks.UnverifiedEmail))
        {
            return $"the token's email {TokenClaims.Quote(token.User)} is not verified; verify it, or set --token-allow unverified-email";
        }

        SubjectLookalike? lookalike = FindLookalike(token.User, options, rules: null);
        return lookalike?.TakesGrantsIn(table) == true ? Explain(lookalike, table) : null;
    }

    /// <summary>Returns the policy that follows from a node's token flags. <paramref name="options"/> is null without an issuer.</summary>
    public static LoginPolicy ForLogins(TokenOptions? options) => new()
    {
        AcceptsTokens = options is not null,
        HasChosenTokenNames = options is not null && !IsAssignedByProvider(options.UserClaim),
        AllowsPasswordUsers = options is not null && options.AllowedRisks.HasFlag(TokenRisks.PasswordUsers),
    };

    /// <summary>Whether the user has a password, and tokens with its name are rejected.</summary>
    public static bool RejectsForItsPassword(User user, TokenOptions? options) =>
        options is not null && !user.Credentials.IsEmpty && !ForLogins(options).AdmitsToken(user);

    /// <summary>Returns what a login must watch for if its name has the form of a subject. A grant can be added after the login.</summary>
    public static SubjectLookalike? FindLookalike(string name, TokenOptions options, SubjectRules? rules) =>
        SubjectLookalike.Of(name, rules, needsUser: !IsAssignedByProvider(options.UserClaim));

    /// <summary>Returns the reason for rejecting a token that would get a certificate's grants.</summary>
    public static string Explain(SubjectLookalike lookalike, AccessTable table)
    {
        string problem = $"the token's name is {TokenClaims.Quote(lookalike.Name)}, a certificate subject with grants";
        return lookalike.IsCertificateOnlyIn(table)
            ? $"{problem}, and its user {lookalike.CertificateUser} is limited to certificates; use another name"
            : $"{problem}; use another name, or create a user with this one and --no-password --login-by token";
    }

    private static bool IsAssignedByProvider(string claim) => claim is "sub" or "oid" or "azp" or "appid" or "client_id";
}
