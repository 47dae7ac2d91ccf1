using Walrus.Protocol;
using Walrus.Security;

namespace Walrus.Backup;

/// <summary>The access that a restore adds to a cluster. It never undoes a deletion that the cluster knows of.</summary>
/// <param name="Access">The users, grants, deleted names and mode to restore.</param>
/// <param name="Notes">What is left out.</param>
internal sealed record AccessPlan(AccessPatch Access, IReadOnlyList<string> Notes)
{
    public static AccessPlan None { get; } = new(new AccessPatch(), []);

    /// <summary>Plans the restore of <paramref name="source"/>'s access into <paramref name="target"/>.</summary>
    /// <exception cref="BackupException">The records needed a login, and would be open to everyone.</exception>
    public static AccessPlan Of(SavedClusterDocument source, SavedClusterDocument target)
    {
        if (source.ClusterId == target.ClusterId)
        {
            return None with { Notes = ["this is the backup's own cluster, so it keeps its current users and grants"] };
        }

        var saved = Read(source);
        var deleted = (target.Access.RevokedUsers ?? []).ToHashSet(StringComparer.Ordinal);
        var existing = (target.Access.Users ?? []).ToDictionary(static user => user.Name, StringComparer.Ordinal);
        List<string> notes = [];
        List<UserPatch> users = [];
        foreach (var user in saved.Users ?? [])
        {
            if (deleted.Contains(user.Name))
            {
                notes.Add($"user {user.Name} was deleted in this cluster, and is not restored");
            }
            else if (existing.ContainsKey(user.Name) || user.Credentials?.Any(IsEmptyPassword) != true)
            {
                users.Add(user);
            }
            else if (user.IsAdministrator == true)
            {
                // An administrator without a password would let `access required` lock everybody out.
                notes.Add(
                    $"administrator {user.Name} had an empty password, and is not restored; run `users create {user.Name} --role admin`");
            }
            else
            {
                notes.Add($"user {user.Name} had an empty password, and is restored without one; run `users password {user.Name}`");
                users.Add(user with { Credentials = [] });
            }
        }

        if (saved.Mode == "required" && !KeepsAnAdministrator(saved, users, existing))
        {
            throw new BackupException(
                "the backup's cluster required logins, but its administrators cannot be restored, so the records would be open to "
                    + "everyone: run `users create NAME --role admin` first; nothing was changed");
        }

        HashSet<string> strangers = [.. deleted];
        foreach (var user in users.Where(user => user.LoginBy is not null && existing.ContainsKey(user.Name)))
        {
            var present = existing[user.Name].LoginBy;
            if (present == user.LoginBy)
            {
                continue;
            }

            // A token and a certificate of one name can belong to different people.
            var fix = $"if it is the backup's user, run `users login-by {user.Name} {user.LoginBy}`";
            if (present is not null)
            {
                strangers.Add(user.Name);
                fix = $"it does not get the backup's grants; {fix}, and add them";
            }

            notes.Add($"user {user.Name} logs in by {present ?? "password"} in this cluster: {fix}");
        }

        var grants = (saved.Grants ?? []).Where(grant => grant.IsDenied || grant.IsGroup || !strangers.Contains(grant.User)).ToArray();
        return new AccessPlan(saved with { Users = users, Grants = grants }, notes);
    }

    /// <summary>Below format level 4, a name that begins with <c>Group:</c> was a user's.</summary>
    private static AccessPatch Read(SavedClusterDocument cluster) => cluster.Level >= FormatLevel.Four.Value
        ? cluster.Access
        : cluster.Access with { Grants = cluster.Access.Grants?.Select(static grant => grant.ForUser(grant.User)).ToArray() };

    /// <summary>An administrator without a password is enough only if the backup had none with a password either.</summary>
    private static bool KeepsAnAdministrator(AccessPatch saved, List<UserPatch> restored, Dictionary<string, UserPatch> existing)
    {
        var needsPassword = (saved.Users ?? []).Any(static user => user is { IsAdministrator: true, Credentials.Count: > 0 });
        return existing.Values.Any(static user => user.IsAdministrator == true)
            || restored.Any(user =>
                user.IsAdministrator == true && !existing.ContainsKey(user.Name) && (!needsPassword || user.Credentials?.Count > 0));
    }

    private static bool IsEmptyPassword(CredentialDocument saved) =>
        new ScramCredential(
            ScramMechanisms.Find(saved.Mechanism), saved.Iterations, [.. saved.Salt], [.. saved.StoredKey], [.. saved.ServerKey])
            is { IsValid: true } credential
        && credential.Matches("");
}
