namespace Walrus.Security;

/// <summary>
/// Decides which names a node's certificates and tokens may have. An outside authority issues both, so neither logs in as a user who was
/// created for another kind of login, unless the operator has set a rule.
/// </summary>
public sealed record LoginPolicy
{
    private const string CreateUser = "the certificate's name is not a user; "
        + "if it should be, an administrator must run `walrus-cli users create NAME --no-password --login-by certificate`";

    /// <summary>Whether the operator has chosen which subjects log in (<c>--client-cert-rules</c>).</summary>
    public bool HasCertificateRules { get; init; }

    /// <summary>Whether the node has a token issuer.</summary>
    public bool AcceptsTokens { get; init; }

    /// <summary>Whether people can edit the claim that is a token's name.</summary>
    public bool HasChosenTokenNames { get; init; }

    /// <summary>Whether a token may name a user who has a password (<c>--token-allow password-users</c>).</summary>
    public bool AllowsPasswordUsers { get; init; }

    /// <summary>Returns why a certificate may not log in with this name, and the fix. Null if it may, or if the name is revoked.</summary>
    public string? CheckCertificate(AccessTable table, string user, string subject)
    {
        if (table.Users.GetValueOrDefault(user) is not { } stored)
        {
            return table.IsRevoked(user) || AdmitsUnstored(table, user, subject) ? null : CreateUser;
        }

        if (stored.LoginBy == LoginBy.Certificate || (stored.LoginBy == LoginBy.Password && HasCertificateRules))
        {
            return null;
        }

        return $"user {user} cannot log in with a certificate; "
            + $"if it should, an administrator must run `walrus-cli users login-by {user} certificate`";
    }

    /// <summary>Returns why a token may not log in with this name, and the fix. Null if it may.</summary>
    public string? CheckToken(AccessTable table, string user)
    {
        if (table.Users.GetValueOrDefault(user) is not { } stored || AdmitsToken(stored))
        {
            return null;
        }

        if (HasChosenTokenNames && !stored.Credentials.IsEmpty && !AllowsPasswordUsers)
        {
            return $"user {user} has a password, and cannot log in with a token whose name people can choose; "
                + "use another name, or start every node with --token-allow password-users";
        }

        return $"user {user} cannot log in with a token; if it should, an administrator must run `walrus-cli users login-by {user} token`";
    }

    /// <summary>Whether a token may log in as a stored user.</summary>
    public bool AdmitsToken(User user)
    {
        if (user.Credentials.IsEmpty)
        {
            return user.LoginBy == LoginBy.Token;
        }

        if (AllowsPasswordUsers)
        {
            return user.LoginBy != LoginBy.Certificate;
        }

        // The manual of 0.3 advised LoginBy.Token to keep certificates away from a user with a password. That must not admit chosen names.
        return user.LoginBy == LoginBy.Token && !HasChosenTokenNames;
    }

    /// <summary>
    /// With single sign-on, a name that has only grants belongs to tokens. <see cref="SubjectLookalike"/> keeps tokens from the grants of a
    /// subject, and a name with a colon cannot be stored.
    /// </summary>
    private bool AdmitsUnstored(AccessTable table, string name, string subject)
    {
        if (HasCertificateRules)
        {
            bool couldBeChosen = HasChosenTokenNames && new User(name).IsValid && SubjectName.Normalize(name) is null;
            return !couldBeChosen;
        }

        // Otherwise every certificate of a company's CA would get the grants to all users.
        return !AcceptsTokens && (table.Rules.IsGranted(name) || table.Rules.IsGranted(subject));
    }
}
