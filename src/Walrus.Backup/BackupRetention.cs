using Walrus.Protocol;

namespace Walrus.Backup;

/// <summary>Decides which backups a new one replaces.</summary>
internal static class BackupRetention
{
    /// <summary>
    /// Returns the backups of <paramref name="created"/>'s cluster beyond the newest <paramref name="keep"/>. The created one counts as
    /// the newest, even if the clock moved backwards. Another cluster's backups may be all that is left of it, and never expire.
    /// </summary>
    public static BackupManifest[] FindExpired(IEnumerable<BackupManifest> oldestFirst, BackupManifest created, int keep) =>
    [
        .. oldestFirst.Where(other => other.Cluster.ClusterId == created.Cluster.ClusterId && other.Time != created.Time)
            .SkipLast(keep - 1),
    ];
}
