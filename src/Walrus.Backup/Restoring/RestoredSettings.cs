using System.Text.Json;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Backup;

/// <summary>Chooses a restored topic's settings so that its clients read what they would have read from the original.</summary>
internal sealed class RestoredSettings(RetryingClient target, RestoreRequest request, SettingsDocument defaults, Action<string> note)
{
    /// <summary>A partition exceeds its retention size by up to 1/16 between two deletions. Up to twice that is taken as normal.</summary>
    private const double NormalExcess = 1.125;

    private OwnSettingsDocument SavedDefaults => request.Backup.Cluster.Defaults;

    /// <summary>Runs before the first record is restored. Names what a restore of single topics leaves out.</summary>
    public static async Task<RestoredSettings> PrepareAsync(
        RetryingClient target, RestoreRequest request, IReadOnlyList<BackupTopic> topics, Action<string> note,
        CancellationToken cancellationToken)
    {
        if (request.Topics is null)
        {
            // The other defaults follow at the end. Until then, the target's own retention would apply to the restored records.
            var retention = DefaultsChange.RetentionOf(request.Backup.Cluster.Defaults);
            await target.RetryAsync(client => DefaultsChange.ApplyAsync(client, retention, note, cancellationToken), cancellationToken);
        }
        else
        {
            await NameOmissionsAsync(target, request, topics, note, cancellationToken);
        }

        var defaults = await target.RetryAsync(client => client.DefaultsAsync(cancellationToken), cancellationToken);
        return new RestoredSettings(target, request, defaults, note);
    }

    /// <summary>Returns the topic's other settings. They are sorted lines, and the broker takes the partitioner from them.</summary>
    public static string KeptOf(SavedTopicDocument topic, OwnSettingsDocument own) => own.Partitioner == topic.Settings.Partitioner
        ? topic.Kept
        : string.Concat(topic.Kept.Split('\n', StringSplitOptions.RemoveEmptyEntries).Append($"partitioner={own.Partitioner}")
            .OrderBy(static line => line.Split('=')[0], StringComparer.Ordinal).Select(static line => $"{line}\n"));

    /// <summary>Returns the settings for a topic whose records have been restored as <paramref name="name"/>.</summary>
    public async Task<OwnSettingsDocument> ChooseAsync(BackupTopic topic, string name, CancellationToken cancellationToken)
    {
        var own = topic.Saved.Settings;
        if (topic.Saved.IsSchedule)
        {
            return own; // It has no retention, and uses its target's partitioner.
        }

        var isRepartitioned = request.Topics is not null && SavedDefaults.Partitioner != defaults.Partitioner;
        own = own with
        {
            RetentionAge = own.RetentionAge ?? Inherit(SavedDefaults.RetentionAge ?? 0, defaults.RetentionAge),
            RetentionBytes = own.RetentionBytes ?? Inherit(SavedDefaults.RetentionBytes ?? 0, defaults.RetentionBytes),
            Partitioner = own.Partitioner ?? (isRepartitioned ? SavedDefaults.Partitioner ?? Partitioners.NameOf(default) : null),
        };
        if (own != topic.Saved.Settings)
        {
            note($"topic '{name}' keeps the retention and partitioner that it had from its cluster's defaults, which differ here");
        }

        var limit = own.RetentionBytes ?? defaults.RetentionBytes;
        var policy = topic.Saved.Kept.Split('\n').FirstOrDefault(static one => one.StartsWith("cleanup.policy=", StringComparison.Ordinal));
        if (limit == 0 || policy?.Contains("delete", StringComparison.Ordinal) == false)
        {
            return own;
        }

        var size = await target.RetryAsync(client => MeasureAsync(client, name, cancellationToken), cancellationToken);
        if (size <= limit || (size <= limit * NormalExcess && await KeepsUnreadAsync(topic, name, limit, cancellationToken)))
        {
            return own;
        }

        note($"warning: retention.bytes={limit} would delete restored records of topic '{name}', so it was raised to {size}: "
            + $"once its consumers have caught up, run `topics configure {name} retention.bytes={limit}`");
        return own with { RetentionBytes = size };
    }

    /// <summary>Returns the original's default as an override if the target's default is shorter. 0 is unlimited.</summary>
    private static long? Inherit(long saved, long present) => present != 0 && (saved == 0 || saved > present) ? saved : null;

    /// <summary>Returns the size of the largest partition.</summary>
    private static async Task<long> MeasureAsync(WalrusClient client, string name, CancellationToken cancellationToken) =>
        (await client.DescribeAsync(name, cancellationToken)).Partitions.Max(partition => partition.Bytes
            ?? throw new RequestTimeoutException($"The size of topic {name} is temporarily unavailable.", isOutcomeUnknown: false));

    private static async Task NameOmissionsAsync(
        RetryingClient target, RestoreRequest request, IReadOnlyList<BackupTopic> topics, Action<string> note,
        CancellationToken cancellationToken)
    {
        var (ids, positions) = (topics.Select(static topic => topic.Saved.Id).ToHashSet(), request.Backup.Positions);
        var queues = positions.Groups.Where(group => ids.Contains(group.Id)).Select(static group => group.Group)
            .ToHashSet(StringComparer.Ordinal);
        foreach (var saved in (positions.GroupConfigs ?? []).Where(saved => queues.Contains(saved.Group)))
        {
            var present = await TryAsync(client => client.GetGroupConfigsAsync(saved.Group, cancellationToken));
            var missing = saved.Configs.Where(one => !one.Key.StartsWith("consumer.", StringComparison.Ordinal)
                && one.Key != "walrus.share.declared.configs"
                && present?.GetValueOrDefault(one.Key) != one.Value);
            if (string.Join(' ', missing.Select(static one => $"{one.Key}={one.Value}")) is [_, ..] configs)
            {
                note($"warning: a restore of single topics omits group configs: run `groups config {saved.Group} {configs}`");
            }
        }

        // Without the grant to read a group's configs, all of them are named.
        async Task<T?> TryAsync<T>(Func<WalrusClient, Task<T>> ask)
            where T : class
        {
            try
            {
                return await target.RetryAsync(ask, cancellationToken);
            }
            catch (ServerErrorException rejected) when (!rejected.IsTransient)
            {
                return null;
            }
        }
    }

    /// <summary>True if the limit deletes only records that every consumer has read. False if the cluster does not tell.</summary>
    private async Task<bool> KeepsUnreadAsync(BackupTopic topic, string name, long limit, CancellationToken cancellationToken)
    {
        try
        {
            var response = await target.RetryAsync(
                client => client.AdminAsync(new RetentionPreviewRequest(name, limit), cancellationToken), cancellationToken);
            var starts = JsonSerializer.Deserialize(response, MirrorJson.Default.RetentionPreviewDocument)!.Starts;
            var all = request.Backup.Positions;
            return all.Cursors.Select(static at => (at.Id, at.Partition, at.Position))
                .Concat(all.Groups.Select(static at => (at.Id, at.Partition, at.Position)))
                .Concat(all.KafkaGroups.Select(static at => (at.Id, at.Partition, at.Position)))
                .All(at => at.Id != topic.Saved.Id || Math.Max(at.Position, topic.Partitions[at.Partition].Start) >= starts[at.Partition]);
        }
        catch (ServerErrorException rejected) when (!rejected.IsTransient)
        {
            return false;
        }
    }
}
