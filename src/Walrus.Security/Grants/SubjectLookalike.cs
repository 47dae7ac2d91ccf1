namespace Walrus.Security;

/// <summary>
/// A token's name that has the form of a certificate subject. A grant does not tell which of the two it means, so such a login must not
/// last while a grant that is meant for the certificate has its name.
/// </summary>
/// <param name="Name">The token's name.</param>
/// <param name="CertificateUser">The user to which the node's rules map a certificate with that subject, if any.</param>
/// <param name="NeedsUser">Whether the token gets grants only if an administrator has created a user with its name.</param>
public sealed record SubjectLookalike(string Name, string? CertificateUser, bool NeedsUser)
{
    /// <summary>Returns null for a name that no certificate can have as its subject.</summary>
    public static SubjectLookalike? Of(string name, SubjectRules? rules, bool needsUser)
    {
        if (!StartsWithAttribute(name) || SubjectName.Normalize(name) is not { } subject)
        {
            return null;
        }

        return new SubjectLookalike(name, rules?.Map(subject), needsUser);
    }

    /// <summary>Whether the token would get an allow grant that is meant for the certificate.</summary>
    public bool TakesGrantsIn(AccessTable table)
    {
        bool lacksUser = NeedsUser && !table.Users.ContainsKey(Name);
        return (lacksUser || IsCertificateOnlyIn(table)) && table.Grants.Any(grant => grant.IsOfUser(Name) && !grant.IsDenied);
    }

    /// <summary>Whether the certificate's user is limited to certificates.</summary>
    public bool IsCertificateOnlyIn(AccessTable table) =>
        CertificateUser is not null && table.Users.GetValueOrDefault(CertificateUser)?.LoginBy == LoginBy.Certificate;

    /// <summary>An equals sign alone proves nothing: it also ends an ID in Base64.</summary>
    private static bool StartsWithAttribute(string name) => name.Split('=', 2) is [var attribute, _]
        && (attribute.Trim().ToUpperInvariant() is "CN" or "C" or "L" or "ST" or "STREET" or "O" or "OU" or "UID" or "DC"
            || attribute.Trim().All(static letter => letter is '.' or (>= '0' and <= '9')));
}
