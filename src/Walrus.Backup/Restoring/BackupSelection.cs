using Walrus.Protocol;

namespace Walrus.Backup;

/// <summary>
/// Chooses a backup from a location that several clusters may have used. The newest is not always the right one: a broker that lost its
/// disk starts as a new, empty cluster, and the backup job continues.
/// </summary>
/// <param name="Last">The latest time to accept, or null for any.</param>
/// <param name="Cluster">The cluster's ID, or null to find the only cluster that had records.</param>
/// <param name="Topics">The wanted topics, or null for all.</param>
internal sealed record BackupSelection(DateTimeOffset? Last, string? Cluster, IReadOnlyList<string>? Topics)
{
    /// <summary>Returns the backup to use.</summary>
    /// <param name="location">The store's name in messages.</param>
    /// <param name="oldestFirst">The readable backups.</param>
    /// <param name="hasUnreadable">Whether the store has other backups too.</param>
    /// <exception cref="BackupException">No backup matches, or the choice would be a guess.</exception>
    public BackupManifest Choose(string location, IReadOnlyList<BackupManifest> oldestFirst, bool hasUnreadable)
    {
        var last = (Last ?? DateTimeOffset.MaxValue).ToUnixTimeMilliseconds();
        BackupManifest[] matching =
            [.. oldestFirst.Where(backup => backup.Time.ToUnixTimeMilliseconds() <= last && (Cluster ?? IdOf(backup)) == IdOf(backup))];
        if (matching is not [.., var newest])
        {
            var cluster = Cluster is null ? "" : $" of cluster {Cluster}";
            var time = Last is { } at ? $" taken at or before {BackupTime.Format(at)}" : "";
            throw new BackupException($"{location} holds no backup{cluster}{time} that can be read: see `backup list {location}`");
        }

        if (newest.Time.ToUnixTimeMilliseconds() == last)
        {
            return newest;
        }

        var chosen = ChooseCluster(location, matching);
        return hasUnreadable
            ? throw new BackupException(
                $"{location} has an unreadable backup, which may be the wanted one: to use another, pass its exact time, such as "
                    + $"--at {BackupTime.Format(chosen.Time)}")
            : chosen;
    }

    private static string IdOf(BackupManifest backup) => backup.Cluster.ClusterId;

    private static string Describe(BackupManifest backup) =>
        $"--cluster {IdOf(backup)} (newest backup: {BackupTime.Format(backup.Time)}, records: {backup.Entries})";

    /// <summary>Returns the newest backup of the only cluster that had the wanted records, or else the wanted topics.</summary>
    private BackupManifest ChooseCluster(string location, BackupManifest[] matching)
    {
        var byCluster = matching.ToLookup(IdOf, StringComparer.Ordinal);
        var mostContent = matching.Max(ContentOf);
        BackupManifest[] candidates =
            [.. byCluster.Where(backups => backups.Max(ContentOf) == mostContent).Select(static backups => backups.Last())];
        return candidates is [var only]
            ? only
            : throw new BackupException(
                $"{location} holds backups of {candidates.Length} clusters: pass {string.Join(" or ", candidates.Select(Describe))}")
            {
                IsUsage = true,
            };
    }

    private Content ContentOf(BackupManifest backup)
    {
        BackupTopic[] wanted = [.. backup.Topics.Where(topic => Topics?.Contains(topic.Saved.Name, StringComparer.Ordinal) ?? true)];
        if (wanted.SelectMany(static topic => topic.Partitions).Any(static partition => partition.End > 0))
        {
            return Content.Records;
        }

        return Topics is not null && wanted.Length > 0 ? Content.EmptyTopics : Content.Nothing;
    }

    private enum Content
    {
        Nothing,
        EmptyTopics,
        Records,
    }
}
