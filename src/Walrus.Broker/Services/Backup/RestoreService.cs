using System.Buffers;
using System.Text.Json;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Results;
using Walrus.Broker.Security;
using Walrus.Cluster;
using Walrus.Cluster.Coordinators;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>Recreates topics and consumers' offsets from a backup. The records are restored through ordinary appends.</summary>
internal sealed class RestoreService(
    IClusterView view, TopicLookup topics, TopicService topicService, DataPlane data, KafkaGroupClient kafkaGroups,
    GroupRestorer restorer, AdoptionService adoption)
{
    public async ValueTask<BrokerError?> RestoreAsync(RestorePatch patch) =>
        (patch.Topic is null ? null : await RestoreTopicAsync(patch.Topic))
        ?? (patch.Positions is null ? null : await RestoreOffsetsAsync(patch.Positions))
        ?? await RestoreGroupConfigsAsync(patch.Positions?.GroupConfigs ?? [])
        ?? (patch.Adoption is null ? null : await adoption.AdoptAsync(patch.Adoption));

    /// <summary>Parses a topic's saved settings.</summary>
    public static Result<TopicConfiguration> ConfigurationOf(
        TopicName name, OwnSettingsDocument saved, string extraText, ClusterMetadata state)
    {
        ReadOnlySequence<byte> json = new(JsonSerializer.SerializeToUtf8Bytes(saved, ProtocolJson.Default.OwnSettingsDocument));
        return SettingsPatchJson.TryRead(json, out SettingsPatch? settings, out string? problem)
            && ExtraTopicSettings.TryParse(extraText) is { Mirror: null } extra
            ? SettingsMapper.Apply(settings, TopicConfiguration.Default, state.Configuration.TopicDefaults)
                .Map(own => own with { Extra = extra })
            : BrokerError.Invalid(SavingErrors.Invalid(problem ?? $"topic {name} has invalid partitions or settings"));
    }

    private async ValueTask<BrokerError?> RestoreTopicAsync(RestoredTopicDocument topic)
    {
        if (!TopicName.TryParse(topic.Name, out TopicName name) || name.IsReserved)
        {
            return BrokerError.Invalid(SavingErrors.Invalid($"{topic.Name} is not a valid topic name"));
        }

        Result<TopicConfiguration> parsed =
            topic.Starts.Count > PartitionNumber.PartitionsMax || topic.Starts.Any(static start => start is < 0 or > Offset.NumberMax)
                ? BrokerError.Invalid(SavingErrors.Invalid($"topic {name} has invalid partitions or settings"))
                : ConfigurationOf(name, topic.Settings, topic.Kept, view.State);
        if (parsed.Error is { } invalid)
        {
            return invalid;
        }

        TopicConfiguration configuration = parsed.Value;
        if (configuration.Extra.ScheduleTarget is not null && !topic.ResumesSchedule)
        {
            if (configuration.Extra.With(ScheduleNames.Paused, "true") is not { } paused)
            {
                return BrokerError.Invalid(SavingErrors.Invalid($"the settings of topic {name} are too long to pause its schedule"));
            }

            configuration = configuration with { Extra = paused };
        }

        if (topic.Starts.Count == 0)
        {
            TopicSearch search = await topics.FindAsync(name);
            return search.Topic is { } there ? await topicService.ConfigureAsync(there, configuration) : search.Error;
        }

        Result<TopicCreationResult> created = await topicService.CreateAsync(new TopicDefinition(name, topic.Starts.Count)
        {
            Starts = [.. topic.Starts.Select(static start => new Offset(start))],
            Configuration = configuration,
        });
        return created.Error ?? (created.Value.AlreadyExisted ? BrokerError.Invalid(SavingErrors.TopicIsThere(name)) : null);
    }

    private async ValueTask<BrokerError?> RestoreOffsetsAsync(PositionsDocument positions)
    {
        foreach (SavedCursorDocument cursor in positions.Cursors)
        {
            if (!CursorName.TryParse(cursor.Cursor, out CursorName name) || cursor.Position < 0)
            {
                return BrokerError.Invalid(SavingErrors.Invalid($"cursor {cursor.Cursor} has an invalid name or offset"));
            }

            (PartitionId partition, BrokerError? missing) = await FindAsync(cursor.Topic, cursor.Partition);
            if (missing is { } notThere)
            {
                return notThere;
            }

            CursorRpcResponse place = await data.Cursors.CommitAsync(partition, name, new Offset(cursor.Position), CancellationToken.None);
            if (place.Status != CursorStatus.Done)
            {
                return GroupAdminService.ErrorOf(place.Status, new TopicName(cursor.Topic), place.Reason);
            }

            AuditScope.Current?.Record($"restored cursor {name} of {cursor.Topic}/{cursor.Partition} at offset {cursor.Position}");
        }

        foreach (SavedGroupDocument group in positions.Groups)
        {
            if (await RestoreGroupAsync(group) is { } error)
            {
                return error;
            }
        }

        foreach (IGrouping<string, SavedCommitDocument> group in
            positions.KafkaGroups.GroupBy(static commit => commit.Group, StringComparer.Ordinal))
        {
            TopicItems<CommittedPosition>[] items =
            [
                .. group.GroupBy(static commit => commit.Topic, StringComparer.Ordinal)
                .Select(static topic => new TopicItems<CommittedPosition>(
                    topic.Key,
                    [.. topic.Select(static commit => new CommittedPosition(commit.Partition, commit.Position, -1, commit.Metadata))])),
            ];
            if (await kafkaGroups.CommitAsync(group.Key, items, RelayOrigin.RestoreClientId) is { } problem)
            {
                return problem;
            }
        }

        return null;
    }

    private async ValueTask<BrokerError?> RestoreGroupAsync(SavedGroupDocument group)
    {
        (PartitionId partition, BrokerError? error) = await FindAsync(group.Topic, group.Partition);
        error ??= await restorer.ResumeAsync(partition, group, isMirrored: false);
        if (error is null)
        {
            AuditScope.Current?.Record(
                $"restored native group {group.Group} of {group.Topic}/{group.Partition} at offset {group.Position}");
        }

        return error;
    }

    private async ValueTask<BrokerError?> RestoreGroupConfigsAsync(IReadOnlyList<SavedGroupConfigDocument?> groups)
    {
        foreach (SavedGroupConfigDocument? saved in groups)
        {
            if (saved is not { Group.Length: > 0 })
            {
                return BrokerError.Invalid(SavingErrors.Invalid("group configs need a group ID"));
            }

            if (await restorer.ConfigureAsync(saved.Group, saved.Configs!) is { } error)
            {
                return error;
            }
        }

        return null;
    }

    private async ValueTask<(PartitionId Partition, BrokerError? Missing)> FindAsync(string topic, int partition)
    {
        if (!TopicName.TryParse(topic, out TopicName name))
        {
            return (default, BrokerError.Invalid(SavingErrors.Invalid($"{topic} is not a valid topic name")));
        }

        TopicSearch search = await topics.FindAsync(name);
        return search.Topic is not { } found ? (default, search.Error)
            : partition < 0 || partition >= found.Partitions.Length ? (default, BrokerError.UnknownPartition(name, partition))
            : (found.PartitionId(partition), null);
    }
}
