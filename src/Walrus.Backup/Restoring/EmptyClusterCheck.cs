using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Backup;

/// <summary>
/// A full restore changes defaults, grants, group configs and schemas. In a cluster that is in use, they would delete or expose the
/// records of its own topics.
/// </summary>
internal static class EmptyClusterCheck
{
    /// <summary>Throws if a topic of <paramref name="live"/> that the backup lacks has ever had a record.</summary>
    public static async Task RunAsync(
        RetryingClient target, SavedClusterDocument live, BackupManifest backup, string fix, CancellationToken cancellationToken)
    {
        var saved = backup.Topics.Select(static topic => topic.Saved.Name);
        foreach (var name in live.Topics.Select(static topic => topic.Name).Except(saved, StringComparer.Ordinal))
        {
            var state = await target.RetryAsync(client => client.KnownStateAsync(name, cancellationToken), cancellationToken);
            if (state.Partitions.Any(static partition => partition.EndOffset != 0))
            {
                throw new BackupException(
                    $"this cluster is in use, because topic '{name}' has records, and the restored defaults and grants would apply to "
                        + $"it: {fix}; nothing was changed");
            }
        }
    }
}
