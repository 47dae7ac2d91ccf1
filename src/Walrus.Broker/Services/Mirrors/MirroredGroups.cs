using System.Text;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Coordinators;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka;
using Walrus.Kafka.Groups;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>Stores a mirror's offsets and group configs. It changes no group that is in use.</summary>
internal sealed class MirroredGroups(
    IClusterView view, DataPlane data, KafkaGroupClient kafka, GroupRestorer restorer, ShareGroupService shares,
    ConsumerGroupService groups)
{
    public async Task<Result<MirrorOffsetsDocument>> StoreAsync(TopicMetadata topic, MirrorOffsetsRequest request)
    {
        if (request.Kind == ReaderKind.ConsumerGroup)
        {
            return await CommitAsync(request);
        }

        if (!CursorName.TryParse(request.Group, out CursorName name))
        {
            return BrokerError.Invalid(GroupErrors.InvalidGroupName(request.Group));
        }

        if (request.Kind == ReaderKind.Cursor)
        {
            return await PlaceCursorAsync(topic, name, request);
        }

        return await PlaceQueueAsync(topic, name, request);
    }

    public async Task<Result<MirrorConfigsDocument>> ConfigureAsync(MirrorConfigsRequest request)
    {
        Result<Dictionary<string, string>> found = await restorer.FindConfigsAsync(request.Group);
        if (found.Error is { } unknown)
        {
            return unknown;
        }

        Dictionary<string, string> configs = found.Value;
        string[] ignored = [.. request.Configs.Where(config => !IsSupported(request.Group, config)).Select(static config => config.Key)];
        KeyValuePair<string, string?>[] changes =
            [.. request.Configs.ExceptBy(ignored, static one => one.Key, StringComparer.Ordinal)
                .Where(one => configs.GetValueOrDefault(one.Key) != one.Value)];
        Result<bool> isKept = true;
        if (changes is not [])
        {
            isKept = await ReadsWritableTopicAsync(request.Group);
        }

        if (isKept.Error is not null)
        {
            return isKept.Error;
        }

        if (!isKept.Value)
        {
            if (!request.DryRun && await restorer.ConfigureAsync(request.Group, changes) is { } error)
            {
                return error;
            }

            Apply(changes, configs);
        }

        string? problem = TopicName.TryParse(configs.GetValueOrDefault(QueueConfig.DeadLetterTopic.Name), out TopicName letters)
            ? QueueConfigService.FindDeadLetterProblem(view.State, letters)
            : null;
        return new MirrorConfigsDocument(configs, ignored, problem);
    }

    private static void Apply(KeyValuePair<string, string?>[] changes, Dictionary<string, string> configs)
    {
        foreach ((string name, string? value) in changes)
        {
            _ = configs.Remove(name);
            if (value is not null)
            {
                configs.Add(name, value);
            }
        }
    }

    /// <summary>Checks one config by itself. Limits that relate two configs are checked when they are stored.</summary>
    private static bool IsSupported(string group, KeyValuePair<string, string?> config) => QueueConfig.Find(config.Key) is { } known
        ? GroupAdminService.TryParseName(group, out _) && (config.Value is null || known.IsValid(config.Value))
        : default(GroupSettings).Describe().Any(other => other.Name == config.Key);

    private async Task<Result<bool>> ReadsWritableTopicAsync(string group)
    {
        Result<GroupDetailsDocument> described =
            await groups.DescribeAsync(group, only: null, name => view.State.FindTopic(name) is { IsMirror: false });
        return described.Map(static found => found.Groups.Any(static one => one.Offsets.Count > 0));
    }

    private async Task<Result<MirrorOffsetsDocument>> CommitAsync(MirrorOffsetsRequest request)
    {
        CommittedPosition[] offsets =
        [
            .. request.Offsets.Select(offset =>
                new CommittedPosition(offset.Key, offset.Value, -1, request.Details?.GetValueOrDefault(offset.Key)?.Metadata ?? "")),
        ];
        if (offsets.Any(static offset => Encoding.UTF8.GetByteCount(offset.Metadata!) > KafkaLimits.OffsetMetadataBytesMax))
        {
            return KafkaGroupClient.ErrorOf(request.Group, KafkaError.OffsetMetadataTooLarge);
        }

        string origin = request.IsFinal ? RelayOrigin.RestoreClientId : RelayOrigin.MirrorClientId;
        BrokerError? error = await kafka.CommitAsync(request.Group, [new(request.Topic, offsets)], origin);
        bool hasMembers = error == KafkaGroupClient.ErrorOf(request.Group, KafkaError.NonEmptyGroup);
        if (error is not null && !hasMembers)
        {
            return error;
        }

        Result<GroupPositions> committed = await kafka.FetchOffsetsAsync(request.Group);
        if (committed.Error is not null)
        {
            return committed.Error;
        }

        Dictionary<int, long> stored = committed.Value.Topics
            .Where(topic => topic.Topic == request.Topic)
            .SelectMany(static topic => topic.Partitions)
            .ToDictionary(static offset => offset.Partition, static offset => offset.Offset);
        return new MirrorOffsetsDocument(stored, hasMembers);
    }

    private async Task<Result<MirrorOffsetsDocument>> PlaceCursorAsync(TopicMetadata topic, CursorName name, MirrorOffsetsRequest request)
    {
        foreach ((int number, long offset) in request.Offsets)
        {
            CursorRpcResponse after = await data.Cursors.CommitAsync(topic.PartitionId(number), name, new(offset), CancellationToken.None);
            if (after.Status != CursorStatus.Done)
            {
                return GroupAdminService.ErrorOf(after.Status, topic.Name, after.Reason);
            }
        }

        return new MirrorOffsetsDocument(request.Offsets, HasMembers: false);
    }

    private async Task<Result<MirrorOffsetsDocument>> PlaceQueueAsync(TopicMetadata topic, CursorName name, MirrorOffsetsRequest request)
    {
        QueueRpcResponse before = await data.Groups.DescribeAsync(topic.Id, name, CancellationToken.None);
        BrokerError? error = before.Status == CursorStatus.Empty ? null : GroupAdminService.ErrorOf(before, topic.Name);
        if (error is null)
        {
            error = await shares.CheckUnusedAsync(new QueueKey(topic.Id, name));
        }

        GroupPartitionProgress[] places = before.Status == CursorStatus.Done ? [.. before.Places] : [];
        Dictionary<int, long> stored = places.ToDictionary(static place => place.Partition.Value, static place => place.Position.Value);
        if (error == KafkaGroupClient.ErrorOf(request.Group, KafkaError.NonEmptyGroup) || places.Any(static place => place.InFlight > 0))
        {
            return new MirrorOffsetsDocument(stored, HasMembers: true);
        }

        if (error is not null)
        {
            return error;
        }

        foreach ((int number, long offset) in request.Offsets)
        {
            bool isThere = places.Any(place => place.Partition.Value == number && place.Position.Value == offset && place.DoneAbove == 0);
            if (isThere && !request.IsFinal)
            {
                continue;
            }

            OffsetDetails? details = request.Details?.GetValueOrDefault(number);
            SavedGroupDocument progress = new(request.Topic, request.Id, number, request.Group, offset, details?.Done ?? [])
            {
                Failures = details?.Failures,
                IsShareGroup = request.Kind == ReaderKind.ShareGroup,
            };
            if (await restorer.ResumeAsync(topic.PartitionId(number), progress, isMirrored: !request.IsFinal) is { } resumeError)
            {
                return resumeError;
            }

            stored[number] = offset;
        }

        return new MirrorOffsetsDocument(stored, HasMembers: false);
    }
}
