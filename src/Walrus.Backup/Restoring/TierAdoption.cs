using System.Globalization;
using Walrus.Client;
using Walrus.ObjectStorage;
using Walrus.Protocol;

namespace Walrus.Backup;

/// <summary>
/// Implements <c>restore --adopt</c>: rebuilds a lost cluster by attaching the segments in its tiered storage to a new cluster, without
/// copying records. Every step is idempotent, and the new cluster deletes no objects before the last step. See
/// docs/internals/decisions/0036-tiered-storage.md.
/// </summary>
internal sealed class TierAdoption(RetryingClient retrying, IObjectStore store, ICopyProgress progress, Action<string> note)
{
    private const int SegmentsAtOnce = 200;

    /// <summary>The schema IDs to skip for each lost cluster: as many as a registry can hold.</summary>
    private const long SchemaIdsSkipped = SchemaLimits.VersionsMax;

    /// <inheritdoc cref="TierInventory.Verifies"/>
    public bool Verifies { get; init; }

    /// <summary>Attaches the tiered segments, and returns the manifest with each partition's resulting offset range.</summary>
    /// <param name="dropsUnknown">Whether to continue although objects are missing or unusable. The cluster deletes the latter.</param>
    /// <param name="cancellationToken">Interrupts the adoption.</param>
    public async Task<BackupManifest> RunAsync(bool dropsUnknown, CancellationToken cancellationToken)
    {
        var owner = await TierOwner.ReadAsync(store, cancellationToken)
            ?? throw new BackupException($"{store.Location} is not tiered storage: it has no object '{TierOwner.Key}'") { IsUsage = true };
        var target = await retrying.RetryAsync(client => client.SaveAsync(cancellationToken), cancellationToken);
        var cluster = target.ClusterId;
        var inventory = new TierInventory(store, note) { Verifies = Verifies };
        var (manifest, savedEpoch) = await inventory.LoadNewestAsync(cancellationToken);
        if (owner.Cluster == cluster && !owner.IsAdopting)
        {
            note($"{store.Location} already belongs to this cluster; nothing was changed");
            return manifest with { Topics = [] };
        }

        if (manifest.Cluster.ClusterId == cluster)
        {
            // This cluster wrote the manifest, so another cluster took over the tiered storage by mistake. Only restore the ownership.
            await store.PutAsync(TierOwner.Key, (owner with { Cluster = cluster, IsAdopting = false }).Encode(), cancellationToken);
            note($"{store.Location} belongs to this cluster again");
            return manifest with { Topics = [] };
        }

        var plans = await inventory.PlanAsync(manifest, dropsUnknown, cancellationToken);
        manifest = manifest with
        {
            Topics =
            [
                .. manifest.Topics.Select(topic => topic with
                {
                    Partitions =
                        [.. plans[topic.Saved.Uuid].Select(static (plan, number) => new BackupPartition(number, plan.Start, plan.End, []))],
                }),
            ],
        };
        var access = AccessPlan.Of(manifest.Cluster, target);
        var unused = await CheckTopicsAsync(manifest, cancellationToken);
        if (owner.Cluster != cluster) // An adoption that has begun must be able to finish.
        {
            await EmptyClusterCheck.RunAsync(retrying, target, manifest, "--adopt needs an empty cluster", cancellationToken);
        }

        owner = owner with { Cluster = cluster, Epoch = owner.Epoch + 1, IsAdopting = true };
        await store.PutAsync(TierOwner.Key, owner.Encode(), cancellationToken);

        // Send an empty request first, to detect a node that is configured with a different object store before anything changes.
        await SendAsync(new AdoptionDocument(), cancellationToken);
        foreach (var name in unused)
        {
            await retrying.Client.DeleteAsync(name, cancellationToken);
        }

        await SkipSchemaIdsAsync(manifest, owner.Epoch - savedEpoch, cancellationToken);
        await new RestoreRunner(retrying, progress, note).ApplyAsync(
            new RestoreRequest(manifest, Topics: null, Name: null, Resumes: true),
            manifest.Topics,
            access,
            topic => AttachAsync(topic.Saved, plans[topic.Saved.Uuid], cancellationToken),
            cancellationToken);
        await store.PutAsync(TierOwner.Key, (owner with { IsAdopting = false }).Encode(), cancellationToken);
        ReportLosses(manifest);
        return manifest;
    }

    private void ReportLosses(BackupManifest adopted)
    {
        note(string.Create(
            CultureInfo.InvariantCulture,
            $"not restored: records that were not uploaded, transactions whose commit marker was not uploaded, "
                + $"and changes to metadata and consumer offsets after {adopted.Time:u}"));
        if (!Verifies)
        {
            note("without --verify, only the objects' trailers were checked: a read of a corrupt record will fail");
        }

        foreach (var warning in adopted.Warnings ?? [])
        {
            note($"warning: {warning}");
        }

        string[] empty = [.. adopted.Topics.Where(static topic => topic.Entries == 0).Select(static topic => topic.Saved.Name)];
        if (empty.Length > 0)
        {
            note($"these topics are empty, because {store.Location} has none of their records: {string.Join(", ", empty)}");
        }
    }

    /// <summary>
    /// Returns the cluster's empty topics whose names conflict with topics in the manifest. These can be replaced. Throws if a conflicting
    /// topic has ever had a record.
    /// </summary>
    private async Task<List<string>> CheckTopicsAsync(BackupManifest manifest, CancellationToken cancellationToken)
    {
        var saved =
            manifest.Topics.ToDictionary(static topic => topic.Saved.Name, static topic => topic.Saved.Uuid, StringComparer.Ordinal);
        var present = (await retrying.RetryAsync(client => client.SaveAsync(cancellationToken), cancellationToken)).Topics;
        var unused = new List<string>();
        foreach (
            var name in present.Where(topic => saved.GetValueOrDefault(topic.Name, topic.Uuid) != topic.Uuid).Select(topic => topic.Name))
        {
            var state = await retrying.RetryAsync(client => client.KnownStateAsync(name, cancellationToken), cancellationToken);
            unused.Add(state.Partitions.All(static partition => partition.EndOffset == 0)
                ? name
                : throw new BackupException(
                    $"topic '{name}' already has records, and --adopt needs an empty cluster; nothing was changed"));
        }

        return unused;
    }

    /// <summary>
    /// Skips the IDs that may have been assigned after the manifest was written, because clients and backups still use them. Each of the
    /// <paramref name="owners"/> that the store has had since then may have assigned some without writing a manifest.
    /// </summary>
    private async Task SkipSchemaIdsAsync(BackupManifest manifest, int owners, CancellationToken cancellationToken)
    {
        var saved = manifest.Registry?.Subjects.NextId ?? 1;
        var next = (int)Math.Min(saved + (Math.Max(owners, 1) * SchemaIdsSkipped), int.MaxValue);
        var request = new ImportSchemaSettingsRequest(new(), NextId: next);
        await retrying.RetryAsync(client => client.ImportSchemasAsync(request, cancellationToken), cancellationToken);

        var registry = await retrying.RetryAsync(client => client.ListSubjectsAsync(null, cancellationToken), cancellationToken);
        foreach (var subject in registry.Subjects.Where(subject => subject.Versions.Any(one => one.Id >= saved && one.Id < next)))
        {
            note($"subject '{subject.Subject}' was registered before the rebuild, so the lost cluster may have used its schema IDs too");
        }
    }

    private async Task AttachAsync(SavedTopicDocument topic, AdoptionPlan[] plans, CancellationToken cancellationToken)
    {
        await SendAsync(
            new AdoptionDocument
            {
                Topic = new AdoptedTopicDocument(
                    topic.Name, topic.Uuid, [.. plans.Select(static plan => plan.End)], [.. plans.Select(static plan => plan.NextSegment)],
                    topic.Settings with { RetentionAge = 0, RetentionBytes = 0 }),
            },
            cancellationToken);
        var state = await retrying.RetryAsync(client => client.KnownStateAsync(topic.Name, cancellationToken), cancellationToken);
        foreach (var (number, plan) in plans.Index())
        {
            foreach (var batch in plan.Batches(state.Partitions[number].StartOffset, SegmentsAtOnce))
            {
                await SendAsync(new AdoptionDocument { Segments = new(topic.Name, number, plan.Start, batch) }, cancellationToken);
            }

            progress.Add(plan.End - plan.Start, 0);
        }
    }

    private Task SendAsync(AdoptionDocument step, CancellationToken cancellationToken) =>
        retrying.RetryAsync(client => client.RestoreAsync(new RestorePatch { Adoption = step }, cancellationToken), cancellationToken);
}
