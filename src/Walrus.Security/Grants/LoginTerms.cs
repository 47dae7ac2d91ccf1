namespace Walrus.Security;

/// <summary>The facts about a login that determine how long it stays valid.</summary>
/// <param name="TableVersion">The version of the access table that the login was checked against.</param>
/// <param name="WasStored">
/// Whether the access table contained the user. A user who logs in with a certificate or token need not be in the table.
/// </param>
public readonly record struct LoginTerms(long TableVersion, bool WasStored)
{
    /// <summary>The subject of the client certificate; null for other logins.</summary>
    public string? Subject { get; init; }

    /// <summary>The groups of the token; null for other logins.</summary>
    public IReadOnlySet<string>? Groups { get; init; }

    /// <summary>A readable name for a token's user ID. It is only displayed and logged.</summary>
    public string? DisplayName { get; init; }

    /// <summary>When the token or cookie expires; null for other logins.</summary>
    public DateTimeOffset? Expires { get; init; }

    /// <summary>Whether the client authenticated with a password.</summary>
    public bool UsedPassword { get; init; }

    /// <summary>Whether the client authenticated with a token.</summary>
    public bool UsedToken { get; init; }

    /// <summary>Set if the token's name has the form of a certificate subject.</summary>
    public SubjectLookalike? Lookalike { get; init; }

    /// <summary>Set for a certificate or token, except in a request that another node has authenticated.</summary>
    public LoginPolicy? Policy { get; init; }

    /// <summary>Records the access table's version, and whether it contains the user, at the time of a login.</summary>
    public static LoginTerms At(AccessTable table, string user) => new(table.Version, table.Users.ContainsKey(user));

    /// <summary>
    /// Whether the login is still valid under this access table. False once the user has been deleted, even if it was created again.
    /// </summary>
    public bool HoldIn(AccessTable table, string user) =>
        !IsRevoked(table, user) && (Subject is null || !IsRevoked(table, Subject)) && FindWrongKind(table, user) is null
        && Lookalike?.TakesGrantsIn(table) != true
        && (!WasStored || (table.Users.GetValueOrDefault(user) is { } stored
            && stored.LoginsValidFrom <= TableVersion && !(UsedPassword && stored.Credentials.IsEmpty)));

    /// <summary>Returns why the user may not log in with this certificate or token, and the fix. Otherwise null.</summary>
    public string? FindWrongKind(AccessTable table, string user) =>
        UsedToken ? Policy?.CheckToken(table, user) : Policy?.CheckCertificate(table, user, Subject!);

    private bool IsRevoked(AccessTable table, string name) =>
        table.IsRevoked(name) || table.Revocations.GetValueOrDefault(name) > TableVersion;
}
