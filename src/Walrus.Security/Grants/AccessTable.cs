using System.Collections.Immutable;

namespace Walrus.Security;

/// <summary>Specifies whether clients must authenticate.</summary>
public enum AccessMode : byte
{
    /// <summary>Anonymous clients have full access. An authenticated client is still limited to its grants.</summary>
    Open = 0,

    /// <summary>Clients must authenticate and are limited to their grants.</summary>
    Required = 1,
}

/// <summary>An immutable snapshot of a cluster's users and grants (ACLs).</summary>
public sealed record AccessTable
{
    /// <summary>Maximum users per cluster. Each takes about 300 bytes on every node.</summary>
    public const int UsersMax = 10_000;

    /// <summary>Maximum ACL entries per cluster.</summary>
    public const int GrantsMax = 20_000;

    /// <summary>
    /// The maximum number of deleted user names that are remembered in order to reject their certificates and tokens. At the limit, the
    /// oldest name is evicted, so deleting a user never fails.
    /// </summary>
    public const int RevocationsMax = 50_000;

    private readonly Lazy<AccessRules> _rules;

    private AccessTable() => _rules = new Lazy<AccessRules>(() => new AccessRules(this));

    private AccessTable(AccessTable other)
    {
        Mode = other.Mode;
        Version = other.Version;
        Users = other.Users;
        Grants = other.Grants;
        Revocations = other.Revocations;
        _rules = new Lazy<AccessRules>(() => new AccessRules(this));
    }

    /// <summary>The initial table: open access, with no users or grants.</summary>
    public static AccessTable Empty { get; } = new();

    /// <summary>Whether clients must authenticate.</summary>
    public AccessMode Mode { get; init; }

    /// <summary>The version, which each change increments.</summary>
    public long Version { get; init; }

    /// <summary>The users by name.</summary>
    public ImmutableSortedDictionary<string, User> Users { get; init; } =
        ImmutableSortedDictionary.Create<string, User>(StringComparer.Ordinal);

    /// <summary>The set of all grants.</summary>
    public ImmutableSortedSet<Grant> Grants { get; init; } = [];

    /// <summary>
    /// Maps each deleted user name to the table version in which it was last deleted. The entry remains if the user is created again.
    /// </summary>
    public ImmutableSortedDictionary<string, long> Revocations { get; init; } =
        ImmutableSortedDictionary.Create<string, long>(StringComparer.Ordinal);

    /// <summary>The authorization rules for this table, built on first use.</summary>
    public AccessRules Rules => _rules.Value;

    /// <summary>True when there is an administrator.</summary>
    public bool HasAdministrator => Users.Values.Any(user => user.IsAdministrator);

    /// <summary>Returns a user's credential for a SCRAM mechanism, or null.</summary>
    public ScramCredential? FindCredential(string user, ScramMechanism mechanism) => Users.GetValueOrDefault(user)?.Find(mechanism);

    /// <summary>Whether the user was deleted and not created again. Certificates and tokens with that name are then rejected.</summary>
    /// <remarks>
    /// Some token names, such as <c>system:app</c>, are not valid user names and so cannot be created again. Adding an allow grant for such
    /// a name ends its revocation.
    /// </remarks>
    public bool IsRevoked(string name) => Revocations.ContainsKey(name) && !Users.ContainsKey(name)
        && (new User(name).IsValid || !Grants.Any(grant => grant.IsOfUser(name) && !grant.IsDenied));

    /// <inheritdoc/>
    public bool Equals(AccessTable? other) =>
        other is not null && Mode == other.Mode && Version == other.Version && Users.Values.SequenceEqual(other.Users.Values)
        && Grants.SequenceEqual(other.Grants) && Revocations.SequenceEqual(other.Revocations);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Mode, Version, Users.Count, Grants.Count);
}
