using System.Collections.Immutable;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Results;
using Walrus.Broker.Security;
using Walrus.Cluster;
using Walrus.Cluster.Coordinators;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>Stores the queue progress and the group configs that a restore or a mirror brings from another cluster.</summary>
internal sealed class GroupRestorer(DataPlane data, KafkaGroupClient kafka, QueueConfigService queues)
{
    /// <summary>Replaces a queue's progress in one partition. See <see cref="QueueRouter.ResumeAsync"/>.</summary>
    public async ValueTask<BrokerError?> ResumeAsync(PartitionId partition, SavedGroupDocument group, bool isMirrored)
    {
        if (!CursorName.TryParse(group.Group, out CursorName name)
            || RangesOf(group) is not { } done || FailuresOf(group) is not { } failed)
        {
            return BrokerError.Invalid(SavingErrors.Invalid($"group {group.Group} has an invalid name or offset"));
        }

        Offset position = new(group.Position);
        return (group.IsShareGroup ? await queues.SetSharedAsync(new QueueKey(partition.Topic, name), isShared: true) : null)
            ?? GroupAdminService.ErrorOf(
                await data.Groups.ResumeAsync(partition, name, position, done, failed, isMirrored, CancellationToken.None),
                new TopicName(group.Topic));
    }

    /// <summary>Returns the configs that a group overrides, both as a queue and as a consumer group.</summary>
    public async ValueTask<Result<Dictionary<string, string>>> FindConfigsAsync(string group)
    {
        Result<QueueSettings> queue = await queues.FindAsync(group);
        GroupConfigResult own = queue.Error is null && kafka.HasGroups
            ? await data.KafkaGroups.Configs.SendAsync(new GroupConfigRequest(group, []))
            : new(KafkaError.None);
        return ErrorOf(group, own) ?? queue.Map(settings => own.Settings.Describe()
            .Where(static config => config.Source == ConfigSource.Group)
            .Select(static config => KeyValuePair.Create(config.Name, config.Value!))
            .Concat(settings.Configs).ToDictionary(StringComparer.Ordinal));
    }

    /// <summary>Sets a group's configs, and resets those with a null value. Its dead-letter topic need not exist yet.</summary>
    public async ValueTask<BrokerError?> ConfigureAsync(string group, IEnumerable<KeyValuePair<string, string?>> configs)
    {
        ILookup<bool, KeyValuePair<string, string?>> isOfQueue = configs.ToLookup(static one => QueueConfig.Find(one.Key) is not null);
        BrokerError? error = isOfQueue.Contains(true) ? (await queues.ChangeAsync(group, isOfQueue[true], isRestore: true)).Error : null;
        if (error is not null || !isOfQueue.Contains(false))
        {
            return error;
        }

        await kafka.CreateGroupLogAsync(group);
        ConfigChange[] changes = [.. isOfQueue[false].Select(SettingsMapper.ChangeOf)];
        error = ErrorOf(group, await data.KafkaGroups.Configs.SendAsync(new GroupConfigRequest(group, changes, IsRestore: true)));
        if (error is null)
        {
            AuditScope.Current?.Record($"restored the configs of group {group}: {string.Join(", ", isOfQueue[false])}");
        }

        return error;
    }

    private static BrokerError? ErrorOf(string group, GroupConfigResult result) => result.Error == KafkaError.None ? null
        : result.Reason is { } reason ? BrokerError.Invalid(SavingErrors.Invalid($"group {group}: {reason}"))
        : BrokerError.Unavailable($"no coordinator responded for group {group}; retry later");

    /// <summary>Decodes the acknowledged ranges above the committed offset. Returns null if they are invalid.</summary>
    private static ImmutableArray<OffsetRange>? RangesOf(SavedGroupDocument group)
    {
        long before = group.Position;
        bool isValid = before >= 0 && group.Done.Count % 2 == 0;
        ImmutableArray<OffsetRange>.Builder ranges = ImmutableArray.CreateBuilder<OffsetRange>();
        for (int index = 0; isValid && index < group.Done.Count; index += 2)
        {
            (long from, long to) = (group.Done[index], group.Done[index + 1]);
            isValid = from >= before && to > from && to <= Offset.NumberMax;
            ranges.Add(isValid ? new OffsetRange(new Offset(from), new Offset(to)) : default);
            before = to;
        }

        return isValid ? ranges.ToImmutable() : null;
    }

    /// <summary>Decodes the delivery counts. Returns null if they are invalid.</summary>
    private static ImmutableArray<FailedDelivery>? FailuresOf(SavedGroupDocument group)
    {
        long[][] triples = [.. (group.Failures ?? []).Chunk(3)];
        return triples.All(static one => one is [>= 0 and < Offset.NumberMax, > 0 and < int.MaxValue, >= 0 and <= 2])
            ? [.. triples.Select(static one => new FailedDelivery(new Offset(one[0]), (int)one[1], (FailureKind)one[2]))]
            : null;
    }
}
