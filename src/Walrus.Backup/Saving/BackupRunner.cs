using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Backup;

/// <summary>A saved backup. If it is not consistent, its warnings give the reason.</summary>
internal sealed record BackupResult(BackupManifest Manifest, bool IsConsistent);

/// <summary>
/// Backs up a running cluster: takes a cut, and copies the records below it. If the cluster removes such records before they are copied,
/// starts again from a new cut and reuses the files. See docs/internals/decisions/0037-consistent-backups.md.
/// </summary>
internal sealed class BackupRunner(
    RetryingClient retrying, BackupStore store, ICopyProgress progress, TimeProvider time, Action<string> note)
{
    /// <summary>
    /// The number of partitions that are copied concurrently: enough to keep a disk busy without slowing the cluster's other clients.
    /// </summary>
    private const int PartitionsAtOnce = 4;

    private const int CutsMax = 5;

    /// <summary>From this cut on, a deletion that passes no consumer is only a warning, because retention may never pause.</summary>
    private const int CutsForDeletions = 3;

    private readonly CompactionLease _lease = new(retrying, time);

    /// <summary>The topics that have invalidated a cut. They are copied first after the next one.</summary>
    private readonly HashSet<long> _urgent = [];

    private long _expected;

    /// <summary>Creates a backup.</summary>
    /// <exception cref="ObjectStorage.ObjectStoreException">The store cannot be written.</exception>
    /// <exception cref="WalrusException">The cluster is unavailable or rejected a request.</exception>
    public async Task<BackupResult> RunAsync(CancellationToken cancellationToken)
    {
        for (var cuts = 1; ; cuts++)
        {
            var cut = await new ClusterCutReader(retrying, time).ReadAsync(cancellationToken);
            var copy = await CopyAsync(cut, cancellationToken);
            var reason = copy.Conflicts.Concat(cuts < CutsForDeletions ? copy.Deletions : []).FirstOrDefault();
            if (reason is null || cuts == CutsMax)
            {
                await _lease.ReleaseAsync(cancellationToken);
                return new BackupResult(await SaveAsync(cut, copy, cancellationToken), copy.Conflicts.Count == 0);
            }

            note($"{reason}: continuing with the current end offsets");
            await _lease.AcquireAsync(cancellationToken);
        }
    }

    private async Task<Copy> CopyAsync(ClusterCut cut, CancellationToken cancellationToken)
    {
        var context = new BackupContext(retrying, store, progress, _lease, cut) { HasRetries = cut.Cluster.Level >= FormatLevel.Six.Value };
        var copy = new Copy([], [], [], []);
        var planned = new List<(SavedTopicDocument Topic, PartitionBackup[] Partitions)>();
        foreach (var topic in cut.Cluster.Topics.Where(topic => cut.Topics.ContainsKey(topic.Id)))
        {
            await UnlessDeletedAsync(topic, async () => planned.Add((topic, await PlanAsync(context, topic, cancellationToken))));
        }

        _expected += planned.SelectMany(static topic => topic.Partitions).Sum(static partition => partition.Missing);
        progress.Expect(_expected);
        foreach (var (topic, partitions) in planned
            .OrderByDescending(item => (_urgent.Contains(item.Topic.Id), item.Partitions[0].IsCompacted)))
        {
            await UnlessDeletedAsync(topic, () => CopyAsync(topic, partitions, copy, cancellationToken));
        }

        return copy;

        async Task UnlessDeletedAsync(SavedTopicDocument topic, Func<Task> step)
        {
            try
            {
                await _lease.RenewAsync(cancellationToken);
                await step();
            }
            catch (UnknownTopicException)
            {
                copy.Omissions.Add($"topic '{topic.Name}' was deleted while the backup ran, and is not in it");
            }
        }
    }

    private static async Task<PartitionBackup[]> PlanAsync(
        BackupContext context, SavedTopicDocument topic, CancellationToken cancellationToken)
    {
        var layouts = await PartitionLayout.ReadAsync(context, topic, cancellationToken);
        return [.. context.Cut.Topics[topic.Id].Select((_, number) => new PartitionBackup(context, topic, number, layouts[number]))];
    }

    private async Task CopyAsync(SavedTopicDocument topic, PartitionBackup[] partitions, Copy copy, CancellationToken cancellationToken)
    {
        var copied = new BackupPartition[partitions.Length];
        var options = new ParallelOptions { MaxDegreeOfParallelism = PartitionsAtOnce, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, copied.Length, options, async (at, token) => copied[at] = await partitions[at].RunAsync(token));
        copy.Topics.Add(new BackupTopic(topic with { Partitions = copied.Length }, copied));
        foreach (var partition in partitions.Where(static partition => (partition.Conflict ?? partition.Deletion) is not null))
        {
            _urgent.Add(topic.Id);
            (partition.Conflict is null ? copy.Deletions : copy.Conflicts).Add(partition.Conflict ?? partition.Deletion!);
        }
    }

    private async Task<BackupManifest> SaveAsync(ClusterCut cut, Copy copy, CancellationToken cancellationToken)
    {
        var ids = copy.Topics.Select(static topic => topic.Saved.Id).ToHashSet();
        var manifest = new BackupManifest(
            BackupManifest.CurrentVersion,
            // Milliseconds are the precision that is displayed, so that `restore --at` can match the time.
            DateTimeOffset.FromUnixTimeMilliseconds(cut.Time.ToUnixTimeMilliseconds()),
            cut.Cluster with { Topics = [] },
            cut.Positions with
            {
                Cursors = [.. cut.Positions.Cursors.Where(item => ids.Contains(item.Id))],
                Groups = [.. cut.Positions.Groups.Where(item => ids.Contains(item.Id))],
                KafkaGroups = [.. cut.Positions.KafkaGroups.Where(item => ids.Contains(item.Id))],
            },
            [.. copy.Topics.OrderBy(static topic => topic.Saved.Name, StringComparer.Ordinal)])
        {
            // Copy the schema registry after the records, so that the backup includes every schema that its records refer to.
            Registry = await retrying.RetryAsync(client => RegistryTransfer.ReadAsync(client, cancellationToken), cancellationToken),
            Warnings = [.. copy.Conflicts, .. copy.Deletions, .. copy.Omissions],
        };
        await store.SaveAsync(manifest, cancellationToken);
        return manifest;
    }

    /// <summary>What was copied of one cut.</summary>
    /// <param name="Topics">The copied topics.</param>
    /// <param name="Conflicts">A message for each partition whose copy does not match the cut.</param>
    /// <param name="Deletions">A message for each other partition whose oldest records were deleted.</param>
    /// <param name="Omissions">A message for each topic that was deleted.</param>
    private sealed record Copy(List<BackupTopic> Topics, List<string> Conflicts, List<string> Deletions, List<string> Omissions);
}
