using Walrus.Client;
using Walrus.Protocol;
using Walrus.Security;

namespace Walrus.Backup;

/// <summary>Restores users, grants and the access mode. An existing user keeps its password and its kind of login.</summary>
internal static class AccessRestore
{
    /// <summary>Small, because the broker spends milliseconds on the check of each new password.</summary>
    private const int UsersPerRequest = 100;

    /// <summary>Grants are restored last, so a rejection would otherwise come after all records.</summary>
    public static async Task CheckAsync(RetryingClient target, IReadOnlyList<GrantDocument> grants, CancellationToken cancellationToken)
    {
        if (grants.FirstOrDefault(static grant => grant is { IsGroup: true, IsDenied: true }) is { } deny
            && !(await target.RetryAsync(client => client.GetIdentityAsync(cancellationToken), cancellationToken)).CanDenyGroups)
        {
            throw new BackupException(
                $"the backup has a deny for {deny.User}, which this cluster cannot enforce: start its nodes with --token-groups-claim, "
                    + "and with --token-client or --token-scope; nothing was changed");
        }
    }

    public static async Task RunAsync(WalrusClient client, AccessPlan plan, Action<string> note, CancellationToken cancellationToken)
    {
        foreach (var omission in plan.Notes)
        {
            note(omission);
        }

        var saved = plan.Access;
        var there = await client.AccessAsync(cancellationToken);
        var existing = there.Users.Select(static user => user.Name).ToHashSet(StringComparer.Ordinal);
        List<UserPatch> users = [];
        foreach (var user in saved.Users ?? [])
        {
            if (existing.Contains(user.Name))
            {
                note($"user {user.Name} already exists and keeps its password");
            }
            else
            {
                users.Add(user);
            }
        }

        foreach (var names in (saved.RevokedUsers ?? []).Except(existing, StringComparer.Ordinal).Chunk(AccessChange.ChangesMax))
        {
            await client.ChangeAccessAsync(new AccessPatch { RevokedUsers = names }, cancellationToken);
        }

        // Allow grants come after the denies and the users, so that an interrupted restore allows no more than a complete one.
        var grants = (saved.Grants ?? []).Except(there.Grants).ToLookup(static grant => grant.IsDenied);
        AccessPatch[] patches =
        [
            .. grants[true].Chunk(AccessChange.ChangesMax).Select(static batch => new AccessPatch { Grants = batch }),
            .. users.Chunk(UsersPerRequest).Select(static batch => new AccessPatch { Users = batch }),
            .. grants[false].Chunk(AccessChange.ChangesMax).Select(static batch => new AccessPatch { Grants = batch }),
        ];
        foreach (var patch in patches)
        {
            await client.ChangeAccessAsync(patch, cancellationToken);
        }

        if (saved.Mode is null || saved.Mode == there.Mode)
        {
            return;
        }

        if (saved.Mode == "open")
        {
            note("the backup had open access, but this cluster still requires logins; run `access open` to allow anonymous clients");
        }
        else
        {
            await client.ChangeAccessAsync(new AccessPatch { Mode = saved.Mode }, cancellationToken);
        }
    }
}
