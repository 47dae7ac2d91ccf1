using System.Collections.Immutable;

namespace Walrus.Security;

/// <summary>One change to the users and grants (ACLs) of a cluster.</summary>
public closed record AccessChange
{
    /// <summary>Maximum user and ACL changes per command.</summary>
    public const int ChangesMax = 1_000;

    private protected AccessChange()
    {
    }
}

/// <summary>Creates a user, or replaces it completely.</summary>
public sealed record SetUser(User User) : AccessChange;

/// <summary>Deletes a user and all its grants. Only Raft logs of format level 1 contain it.</summary>
public sealed record DropUser(string Name) : AccessChange;

/// <summary>
/// Deletes a user and its allow grants, and rejects certificates and tokens with that name from then on. Deny grants remain. Requires
/// format level 2.
/// </summary>
public sealed record RevokeUser(string Name) : AccessChange;

/// <summary>Adds a grant.</summary>
public sealed record AddGrant(Grant Grant) : AccessChange;

/// <summary>Removes a grant.</summary>
public sealed record DropGrant(Grant Grant) : AccessChange;

/// <summary>Sets whether clients must authenticate.</summary>
public sealed record SetMode(AccessMode Mode) : AccessChange;

/// <summary>The reason why access changes were rejected.</summary>
public enum AccessRejection
{
    /// <summary>The changes were applied.</summary>
    None = 0,

    /// <summary>A name, credential or quota is invalid.</summary>
    Invalid = 1,

    /// <summary>The table was changed concurrently. Read it again and retry.</summary>
    Changed = 2,

    /// <summary>Authentication would be required, but no administrator would remain.</summary>
    NoAdministrator = 3,

    /// <summary>There are <see cref="AccessTable.UsersMax"/> users or <see cref="AccessTable.GrantsMax"/> grants already.</summary>
    TooMany = 4,
}

/// <summary>Applies changes to an access table atomically.</summary>
public static class AccessChanges
{
    /// <summary>
    /// Applies the changes in order, if the table's version is <paramref name="expected"/>. Returns the new table, or the original table if
    /// the changes are rejected or have no effect.
    /// </summary>
    public static (AccessTable Table, AccessRejection Rejection) Apply(
        AccessTable table, long expected, ImmutableArray<AccessChange> changes)
    {
        if (changes.Length is 0 or > AccessChange.ChangesMax || !changes.All(IsValid))
        {
            return (table, AccessRejection.Invalid);
        }

        AccessTable after = changes.Aggregate(table, Apply);
        if (after == table)
        {
            return (table, AccessRejection.None);
        }

        AccessRejection rejection = expected != table.Version ? AccessRejection.Changed
            : after.Users.Count > AccessTable.UsersMax || after.Grants.Count > AccessTable.GrantsMax ? AccessRejection.TooMany
            : after.Mode == AccessMode.Required && !after.HasAdministrator ? AccessRejection.NoAdministrator
            : AccessRejection.None;
        return (rejection == AccessRejection.None ? after with { Version = table.Version + 1 } : table, rejection);
    }

    private static bool IsValid(AccessChange change) => change switch
    {
        SetUser set => set.User.IsValid,
        RevokeUser revoke => Grant.IsText(revoke.Name) && revoke.Name != Grant.Any,
        AddGrant add => add.Grant.IsValid,
        SetMode set => set.Mode is AccessMode.Open or AccessMode.Required,
        _ => true,
    };

    private static AccessTable Apply(AccessTable table, AccessChange change) => change switch
    {
        SetUser set => Set(table, set.User),
        RevokeUser revoke => Revoke(table, revoke.Name),
        DropUser drop =>
            table with { Users = table.Users.Remove(drop.Name), Grants = [.. table.Grants.Where(grant => !grant.IsOfUser(drop.Name))] },
        AddGrant add => table with { Grants = table.Grants.Add(add.Grant) },
        DropGrant drop => table with { Grants = table.Grants.Remove(drop.Grant) },
        SetMode set => table with { Mode = set.Mode },
        _ => table,
    };

    private static AccessTable Set(AccessTable table, User user)
    {
        long validFrom = table.Users.GetValueOrDefault(user.Name) is { } old && (old.Credentials.IsEmpty || !user.Credentials.IsEmpty)
            ? old.LoginsValidFrom
            : table.Version + 1;
        return table with { Users = table.Users.SetItem(user.Name, user with { LoginsValidFrom = validFrom }) };
    }

    private static AccessTable Revoke(AccessTable table, string name)
    {
        ImmutableSortedDictionary<string, long> revocations =
            table.IsRevoked(name) ? table.Revocations : table.Revocations.SetItem(name, table.Version + 1);
        return table with
        {
            Users = table.Users.Remove(name),
            Grants = table.Grants.Except(table.Grants.Where(grant => grant.IsOfUser(name) && !grant.IsDenied)),
            Revocations = revocations.Count > AccessTable.RevocationsMax
                ? revocations.Remove(revocations.MinBy(static entry => entry.Value).Key)
                : revocations,
        };
    }
}
