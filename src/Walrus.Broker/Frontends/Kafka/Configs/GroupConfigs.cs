using Walrus.Broker.Results;
using Walrus.Broker.Security;
using Walrus.Broker.Services;
using Walrus.Cluster.Coordinators;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Configs;

/// <summary>A group's configs. Its coordinator stores those of consumer groups, and the cluster metadata those of queues.</summary>
internal sealed class GroupConfigs(KafkaContext context, QueueConfigService queues)
{
    public async ValueTask<(KafkaError Error, string? Reason, DescribedConfig[] Configs)> DescribeAsync(string group)
    {
        GroupConfigResult own = await SendAsync(new GroupConfigRequest(group, []));
        if (own.Error != KafkaError.None)
        {
            return (own.Error, own.Reason, []);
        }

        Result<QueueSettings> queue = await queues.FindAsync(group);
        if (queue.Error is { } error)
        {
            return (AdminErrors.Of(error), error.Message, []);
        }

        DescribedConfig[] configs =
        [
            .. own.Settings.Describe(context.Options.ConsumerHeartbeatInterval),
            .. QueueConfig.All.Select(one => Describe(one, queue.Value)),
        ];
        return (KafkaError.None, null, configs);
    }

    public async ValueTask<(KafkaError Error, string? Reason)> AlterAsync(ConfigChanges changes, AlterConfigsRequest request)
    {
        ILookup<bool, ConfigChange> isOfQueue = changes.Changes.ToLookup(static change => IsOfQueue(change.Name));
        if (isOfQueue[true].Any(static change => change.Operation is not (ConfigOperation.Set or ConfigOperation.Delete)))
        {
            return (KafkaError.InvalidConfig, "queue configs are not lists: set or delete them");
        }

        bool resetsQueue = request.ReplacesAll && GroupAdminService.TryParseName(changes.Name, out _);
        KeyValuePair<string, string?>[] ofQueue =
        [
            .. resetsQueue ? QueueConfig.All.Select(static config => KeyValuePair.Create(config.Name, default(string))) : [],
            .. isOfQueue[true].Select(static one => KeyValuePair.Create(one.Name, one.Operation == ConfigOperation.Set ? one.Value : null)),
        ];
        GroupConfigRequest own = new(changes.Name, [.. isOfQueue[false]], request.ReplacesAll, request.ValidateOnly);

        // Neither part is stored if the other is invalid.
        if (ofQueue is not [])
        {
            GroupConfigResult validation = await SendAsync(own with { ValidateOnly = true });
            if (validation.Error != KafkaError.None)
            {
                return (validation.Error, validation.Reason);
            }

            Result<QueueSettings> changed = await queues.ChangeAsync(changes.Name, ofQueue, request.ValidateOnly);
            if (changed.Error is { } error)
            {
                return (AdminErrors.Of(error), error.Message);
            }
        }

        GroupConfigResult result = await ChangeAsync(own);
        return (result.Error, result.Reason);
    }

    private static bool IsOfQueue(string name) => name.Split('.', 2)[0] is "share" or "errors" or "walrus";

    private static ConfigType TypeOf(QueueConfig config)
    {
        if (config.IsNumber)
        {
            return ConfigType.Int;
        }

        return config.Default is "true" or "false" ? ConfigType.Boolean : ConfigType.Text;
    }

    private DescribedConfig Describe(QueueConfig config, QueueSettings settings)
    {
        ConfigSource source = settings.Configs.ContainsKey(config.Name) ? ConfigSource.Group : ConfigSource.Default;
        return new DescribedConfig(config.Name, ValueOf(config, settings), source, TypeOf(config));
    }

    private string ValueOf(QueueConfig config, QueueSettings settings)
    {
        if (config != QueueConfig.HeartbeatInterval)
        {
            return settings.Text(config) ?? "";
        }

        TimeSpan interval = GroupHost.TimeoutsOf(settings).HeartbeatIntervalOr(context.Options.ConsumerHeartbeatInterval);
        return $"{(long)interval.TotalMilliseconds}";
    }

    private async ValueTask<GroupConfigResult> SendAsync(GroupConfigRequest request)
    {
        if (request.Group.Length == 0)
        {
            return new(KafkaError.InvalidRequest, "the group ID is empty");
        }

        if (!await context.EnsureCoordinatorsAsync(GroupTopic.Name))
        {
            return new(KafkaError.RequestTimedOut);
        }

        return await context.Data.KafkaGroups.Configs.SendAsync(request);
    }

    private async ValueTask<GroupConfigResult> ChangeAsync(GroupConfigRequest request)
    {
        if (request.ValidateOnly || AuditScope.Current is not { } audit)
        {
            return await SendAsync(request);
        }

        GroupConfigResult before = await SendAsync(new GroupConfigRequest(request.Group, []));
        if (before.Error != KafkaError.None)
        {
            return before;
        }

        GroupConfigResult after = await SendAsync(request);
        if (after.Error == KafkaError.None && AuditScope.Differences(ValuesOf(before), ValuesOf(after)) is { } changes)
        {
            audit.Record($"configured group {request.Group}: {changes}");
        }
        else if (after.Error == KafkaError.RequestTimedOut)
        {
            audit.Record($"configured group {request.Group}", isConfirmed: false);
        }

        return after;

        IEnumerable<(string, string?)> ValuesOf(GroupConfigResult group) =>
            group.Settings.Describe(context.Options.ConsumerHeartbeatInterval).Select(static config => (config.Name, config.Value));
    }
}
