using Walrus.Client;
using Walrus.ObjectStorage;
using Walrus.Protocol;

namespace Walrus.Backup;

/// <summary>The parameters of a restore.</summary>
/// <param name="Backup">The backup.</param>
/// <param name="Topics">The topics to restore. Null restores all, with users, grants and defaults.</param>
/// <param name="Name">A new name for a single topic.</param>
/// <param name="Resumes">Whether to resume an interrupted restore.</param>
internal sealed record RestoreRequest(BackupManifest Backup, IReadOnlyList<string>? Topics, string? Name, bool Resumes)
{
    /// <summary>Whether a topic that is restored under a new name gets the offsets of the original's consumer groups.</summary>
    public bool IncludesGroups { get; init; }

    /// <summary>Whether a restore of single topics leaves the schema registry unchanged.</summary>
    public bool OmitsSchemas { get; init; }

    /// <summary>Supplies users and grants. Take the cluster's newest backup, or deleted users and replaced passwords return.</summary>
    public SavedClusterDocument AccessSource { get; init; } = Backup.Cluster;
}

/// <summary>Restores a backup into a running cluster and preserves offsets. Reports adjustments to <paramref name="note"/>.</summary>
internal sealed class RestoreRunner(RetryingClient retrying, ICopyProgress progress, Action<string> note)
{
    /// <summary>The number of consumer offsets per request.</summary>
    private const int PositionsAtOnce = 200;

    /// <summary>zstd's default. On large batches, it compresses at least as well as most producers do on their small ones.</summary>
    private const int CompressionLevel = 3;

    /// <summary>
    /// Permissive Kafka topic settings that apply while records are restored. Backups hold decompressed batches, which may exceed the
    /// topic's own <c>max.message.bytes</c>.
    /// </summary>
    private static readonly string AnyBatch = $"max.message.bytes={BatchLimits.BytesMax}\nmessage.timestamp.after.max.ms={long.MaxValue}\n";

    /// <summary>Restores the requested topics, with their records from <paramref name="store"/>.</summary>
    public async Task<IReadOnlyList<BackupTopic>> RunAsync(IObjectStore store, RestoreRequest request, CancellationToken cancellationToken)
    {
        BackupTopic[] topics =
            [.. request.Backup.Topics.Where(topic => request.Topics?.Contains(topic.Saved.Name, StringComparer.Ordinal) ?? true)];
        if (request.Topics?.FirstOrDefault(name => topics.All(topic => topic.Saved.Name != name)) is { } missing)
        {
            throw new BackupException($"the backup has no topic '{missing}': `backup list` shows what it has") { IsUsage = true };
        }

        foreach (var warning in request.Backup.AllWarnings)
        {
            note($"warning: {warning}");
        }

        var live = await retrying.RetryAsync(client => client.SaveAsync(cancellationToken), cancellationToken);
        var access = request.Topics is null ? AccessPlan.Of(request.AccessSource, live) : AccessPlan.None;
        await AccessRestore.CheckAsync(retrying, access.Access.Grants ?? [], cancellationToken);
        using var compressor = new BatchCompressor(CompressionLevel);
        var targets = new Dictionary<string, (PartitionRestore[] Partitions, Present Present)>(StringComparer.Ordinal);
        foreach (var topic in topics)
        {
            var name = new TopicName(NameOf(topic, request));
            PartitionRestore[] partitions =
                [.. topic.Partitions.Select(part => new PartitionRestore(store, topic, part, name, compressor))];

            // A restored topic has a new UUID. Resuming into the original would only rewind its consumers.
            var isOriginal = live.Topics.Any(other => other.Name == name.Value && other.Uuid == topic.Saved.Uuid);
            targets[topic.Saved.Name] =
                (partitions, await CheckTargetTopicAsync(partitions, name.Value, request.Resumes, isOriginal, cancellationToken));
        }

        if (request.Topics is null)
        {
            await EmptyClusterCheck.RunAsync(
                retrying, live, request.Backup, "name the topics to restore, or use an empty cluster", cancellationToken);
        }
        else if (request is { OmitsSchemas: false, Backup.Registry: { } registry })
        {
            await TopicSchemas.RestoreAsync(retrying, registry, topics, cancellationToken);
        }

        await ApplyAsync(
            request, topics, access,
            topic => CopyAsync(topic, NameOf(topic, request), targets[topic.Saved.Name], cancellationToken),
            cancellationToken);
        return topics;
    }

    /// <summary>Restores schemas, then topics, then consumer offsets, then cluster-wide settings.</summary>
    /// <param name="request">The parameters.</param>
    /// <param name="topics">The selected topics.</param>
    /// <param name="access">The users and grants of a full restore.</param>
    /// <param name="fill">Creates a topic without its retention and Kafka settings, and restores its records.</param>
    /// <param name="cancellationToken">Interrupts the restore.</param>
    public async Task ApplyAsync(
        RestoreRequest request, IReadOnlyList<BackupTopic> topics, AccessPlan access, Func<BackupTopic, Task> fill,
        CancellationToken cancellationToken)
    {
        // Import the schemas before the records, because a schema ID conflict would make the records unreadable.
        foreach (var import in request is { Topics: null, Backup.Registry: { IsUnused: false } registry } ? registry.Requests() : [])
        {
            await retrying.RetryAsync(client => client.ImportSchemasAsync(import, cancellationToken), cancellationToken);
        }

        var settings = await RestoredSettings.PrepareAsync(retrying, request, topics, note, cancellationToken);
        progress.Expect(topics.Sum(topic => topic.Entries));
        var schedules = new List<RestoredTopicDocument>();
        foreach (var topic in topics)
        {
            // Restore the records before the topic's settings. Otherwise retention could delete old records that compaction has kept, and
            // Kafka settings could reject old records or replace their timestamps.
            await fill(topic);
            var name = NameOf(topic, request);
            var preserved = KeptHistory.Preserve(request.Backup, topic, name, note);
            var own = await settings.ChooseAsync(preserved, name, cancellationToken);
            var restored = new RestoredTopicDocument(name, [], own, RestoredSettings.KeptOf(preserved.Saved, own));
            await SendAsync(new RestorePatch { Topic = restored }, cancellationToken);
            if (topic.Saved.IsSchedule && name == topic.Saved.Name)
            {
                schedules.Add(restored with { ResumesSchedule = true });
            }
            else if (topic.Saved.IsSchedule)
            {
                note($"schedule topic '{name}' is paused: to deliver its pending records, set {ScheduleNames.Paused}=false");
            }
        }

        // A queue needs its dead-letter topic before it gets the records that await their dead letters.
        foreach (var configs in (request.Topics is null ? request.Backup.Positions.GroupConfigs ?? [] : []).Chunk(PositionsAtOnce))
        {
            await SendAsync(new RestorePatch { Positions = new([], [], []) { GroupConfigs = configs } }, cancellationToken);
        }

        await PlaceAsync(request, topics, cancellationToken);
        if (request.Topics is null)
        {
            await RestoreClusterAsync(request.Backup.Cluster, access, cancellationToken);
        }

        // Deliveries append to restored topics, after which an interrupted restore could not be resumed.
        foreach (var schedule in schedules)
        {
            await SendAsync(new RestorePatch { Topic = schedule }, cancellationToken);
        }
    }

    private static string NameOf(BackupTopic topic, RestoreRequest request) => request.Name ?? topic.Saved.Name;

    /// <summary>Checks the target topic without changing it, so that a conflict stops the restore before any write.</summary>
    private async Task<Present> CheckTargetTopicAsync(
        PartitionRestore[] partitions, string name, bool resumes, bool isOriginal, CancellationToken cancellationToken)
    {
        TopicState state;
        try
        {
            state = await retrying.RetryAsync(client => client.KnownStateAsync(name, cancellationToken), cancellationToken);
        }
        catch (UnknownTopicException)
        {
            return default;
        }

        if (resumes && !isOriginal && state.Partitions.Count == partitions.Length
            && partitions.Zip(state.Partitions).All(pair => pair.First.CanResume(pair.Second)))
        {
            foreach (var partition in partitions)
            {
                await partition.CheckRestoredAsync(retrying, state, cancellationToken);
            }

            return new Present(state, IsUnused: false);
        }

        return state.Partitions.All(partition => partition.EndOffset == 0)
            ? await CheckEmptyTopicAsync(name, cancellationToken)
            : throw new BackupException(resumes
                ? $"topic '{name}' has records, but no restore of this backup created it: use --as NAME, or run `topics delete {name}`; "
                    + $"nothing was changed"
                : $"topic '{name}' exists and has records: use --as NAME, run `topics delete {name}`, "
                    + $"or continue an interrupted restore with --resume; nothing was changed");
    }

    private async Task<Present> CheckEmptyTopicAsync(string name, CancellationToken cancellationToken)
    {
        var topic = await retrying.RetryAsync(client => client.DescribeAsync(name, cancellationToken), cancellationToken);
        return topic.Configs?.GetValueOrDefault("deletion.protection") == "true"
            ? throw new BackupException($"topic '{name}' is protected, and a restore replaces an empty topic: use --as NAME, "
                + "or set deletion.protection=false; nothing was changed")
            : new Present(Begun: null, IsUnused: true);
    }

    private async Task CopyAsync(
        BackupTopic topic, string name, (PartitionRestore[] Partitions, Present Present) target, CancellationToken cancellationToken)
    {
        var (partitions, present) = target;
        if (present.IsUnused)
        {
            await retrying.Client.DeleteAsync(name, cancellationToken);
        }

        var permissive = new RestoredTopicDocument(
            name,
            present.Begun is null ? [.. topic.Partitions.Select(static partition => partition.Start)] : [],
            topic.Saved.Settings with { RetentionAge = 0, RetentionBytes = 0 },
            AnyBatch);
        await retrying.Client.RestoreAsync(new RestorePatch { Topic = permissive }, cancellationToken);

        var id = (await retrying.RetryAsync(client => client.StateAsync(name, cancellationToken), cancellationToken)).Id;
        var options = new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, partitions.Length, options, async (number, token) =>
            await partitions[number].RunAsync(retrying, present.Begun?.Partitions[number].EndOffset, id, progress, token));
    }

    /// <summary>Leaves out the groups of a renamed topic. Their consumers do not read it, so its offsets would only add lag.</summary>
    private PositionsDocument SelectPositions(RestoreRequest request, IReadOnlyList<BackupTopic> topics)
    {
        var positions = request.Backup.Positions;
        if (request.IncludesGroups || topics is not [{ Saved: var topic }] || request.Name is not { } name || name == topic.Name)
        {
            return positions;
        }

        if (positions.KafkaGroups.Any(item => item.Id == topic.Id) || positions.Groups.Any(item => item.Id == topic.Id))
        {
            note($"the consumer groups of '{topic.Name}' got no offsets in '{name}': to add them, repeat with --resume --with-groups");
        }

        return positions with { Groups = [], KafkaGroups = [] };
    }

    /// <summary>Restores consumer offsets, clamped to the end of each partition.</summary>
    private async Task PlaceAsync(RestoreRequest request, IReadOnlyList<BackupTopic> topics, CancellationToken cancellationToken)
    {
        var byId = topics.ToDictionary(topic => topic.Saved.Id);
        var positions = SelectPositions(request, topics);
        foreach (var cursors in positions.Cursors.Where(item => byId.ContainsKey(item.Id)).Chunk(PositionsAtOnce))
        {
            await PutAsync(new PositionsDocument(
                [
                    .. cursors.Select(item =>
                        item with
                        {
                            Topic = NameOf(byId[item.Id], request),
                            Position = Bounded(byId[item.Id], item.Partition, item.Position, $"cursor {item.Cursor}"),
                        }),
                ], [], []));
        }

        foreach (var group in positions.Groups.Where(item => byId.ContainsKey(item.Id)))
        {
            var end = byId[group.Id].Partitions[group.Partition].End;
            var position = Bounded(byId[group.Id], group.Partition, group.Position, $"group {group.Group}");
            long[] done =
                [.. group.Done.Chunk(2).Where(range => range[0] < end).SelectMany(range => new[] { range[0], Math.Min(range[1], end) })];
            var restored = WithQueueState(group, request, end) with { Topic = NameOf(byId[group.Id], request) };
            await PutAsync(new PositionsDocument([], [restored with { Position = position, Done = done }], []));
        }

        foreach (var group in positions.KafkaGroups.Where(item => byId.ContainsKey(item.Id))
            .GroupBy(item => item.Group, StringComparer.Ordinal))
        {
            try
            {
                foreach (var commits in group.Chunk(PositionsAtOnce))
                {
                    await PutAsync(new PositionsDocument([], [],
                        [
                            .. commits.Select(item =>
                                item with
                                {
                                    Topic = NameOf(byId[item.Id], request),
                                    Position = Bounded(byId[item.Id], item.Partition, item.Position, $"Kafka group {item.Group}"),
                                }),
                        ]));
                }
            }
            catch (ServerErrorException rejected) when (!rejected.IsTransient)
            {
                note($"the offsets of Kafka group {group.Key} were not restored: {rejected.Message}, and repeat with --resume");
            }
        }

        Task PutAsync(PositionsDocument some) => SendAsync(new RestorePatch { Positions = some }, cancellationToken);
    }

    /// <summary>Sends a RESTORE request with retries. The requested change must be idempotent.</summary>
    private Task SendAsync(RestorePatch patch, CancellationToken cancellationToken) =>
        retrying.RetryAsync(client => client.RestoreAsync(patch, cancellationToken), cancellationToken);

    private long Bounded(BackupTopic topic, int partition, long position, string whose)
    {
        var end = topic.Partitions[partition].End;
        if (position > end)
        {
            note(
                $"{whose} was at offset {position} of partition {partition} of topic '{topic.Saved.Name}', which ends at {end}: "
                    + $"its offset was reset to the end");
        }

        return Math.Min(position, end);
    }

    /// <summary>Restores defaults, users and grants. Existing users stay unchanged.</summary>
    private async Task RestoreClusterAsync(SavedClusterDocument cluster, AccessPlan access, CancellationToken cancellationToken)
    {
        var json = System.Text.Json.JsonSerializer.SerializeToUtf8Bytes(cluster.Defaults, ProtocolJson.Default.OwnSettingsDocument);
        if (SettingsPatchJson.TryRead(new System.Buffers.ReadOnlySequence<byte>(json), out var defaults, out _))
        {
            // A backup omits a partitioner that was not set. The target's own would move the keys of topics that have none.
            if (cluster.Defaults.Partitioner is null && (await retrying.Client.DefaultsAsync(cancellationToken)).Partitioner is not null)
            {
                defaults = defaults with { Partitioner = new SettingChange<Partitioner>(null) };
            }

            await DefaultsChange.ApplyAsync(retrying.Client, defaults, note, cancellationToken);
        }

        await AccessRestore.RunAsync(retrying.Client, access, note, cancellationToken);
    }

    /// <summary>The state of a target topic. The default value means that it does not exist.</summary>
    /// <param name="Begun">The state that an interrupted restore left.</param>
    /// <param name="IsUnused">True if the topic never had an entry and can be replaced.</param>
    private readonly record struct Present(TopicState? Begun, bool IsUnused);

    /// <summary>A restore of single topics has no group configs. Failed records are then delivered again, instead of dropped.</summary>
    private static SavedGroupDocument WithQueueState(SavedGroupDocument group, RestoreRequest request, long end) => request.Topics is null
        ? group with { Failures = group.Failures?.Chunk(3).Where(triple => triple[0] < end).SelectMany(triple => triple).ToArray() }
        : group with { Failures = null, IsShareGroup = false };
}
