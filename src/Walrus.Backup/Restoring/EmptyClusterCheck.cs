using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Backup;

/// <summary>
/// A full restore changes defaults, grants, group configs and schemas. In a cluster that is in use, they would delete or expose the
/// records of its own topics.
/// </summary>
internal static class EmptyClusterCheck
{
    /// <summary>Every new cluster has this topic.</summary>
    private const string FirstTopic = "logs";

    /// <summary>Throws if a topic that the backup lacks has ever had a record, or would get a shorter retention.</summary>
    public static async Task RunAsync(
        RetryingClient target, SavedClusterDocument live, BackupManifest backup, string fix, CancellationToken cancellationToken)
    {
        var saved = backup.Topics.Select(static topic => topic.Saved.Name);
        string[] others = [.. live.Topics.Select(static topic => topic.Name).Except(saved, StringComparer.Ordinal)];
        foreach (var name in others)
        {
            var state = await target.RetryAsync(client => client.KnownStateAsync(name, cancellationToken), cancellationToken);
            if (state.Partitions.Any(static partition => partition.EndOffset != 0))
            {
                throw new BackupException(
                    $"this cluster is in use, because topic '{name}' has records, and the restored defaults and grants would apply to "
                        + $"it: {fix}; nothing was changed");
            }
        }

        string[] created = [.. others.Where(static name => name != FirstTopic)];
        if (created.Length == 0 || backup.Cluster.Defaults is { RetentionAge: null or 0, RetentionBytes: null or 0 })
        {
            return;
        }

        var retention = DefaultsChange.RetentionOf(backup.Cluster.Defaults);
        var shortened = await target.RetryAsync(client => client.PreviewDefaultsAsync(retention, cancellationToken), cancellationToken);
        if (shortened.FirstOrDefault(created.Contains) is { } affected)
        {
            throw new BackupException(
                $"the backup's default retention would shorten that of topic '{affected}': set its own retention.ms and retention.bytes, "
                    + "or delete it; nothing was changed");
        }
    }
}
