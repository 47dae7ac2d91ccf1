using Walrus.Broker.Node.KafkaGroups;
using Walrus.Broker.Results;
using Walrus.Broker.Security;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Configs;

/// <summary>A group's configs. Its coordinator stores those of consumer groups, and the cluster metadata those of queues.</summary>
internal sealed class GroupConfigs(KafkaContext context, QueueConfigService queues)
{
    private bool HasQueues => context.View.State.Level >= FormatLevel.Three;

    public async ValueTask<(KafkaError Error, string? Reason, DescribedConfig[] Configs)> DescribeAsync(string group)
    {
        GroupConfigResult own = await SendAsync(new GroupConfigRequest(group, []));
        Result<QueueSettings> queue = own.Error == KafkaError.None && HasQueues ? await queues.FindAsync(group) : QueueSettings.None;
        return own.Error != KafkaError.None ? (own.Error, own.Reason, [])
            : queue.Error is { } error ? (AdminErrors.Of(error), error.Message, [])
            : (KafkaError.None, null,
            [
                .. own.Settings.Describe(context.Options.ConsumerHeartbeatInterval),
                .. QueueConfig.All.Where(config => config.Level <= context.View.State.Level).Select(one => Describe(one, queue.Value)),
            ]);
    }

    public async ValueTask<(KafkaError Error, string? Reason)> AlterAsync(ConfigChanges changes, AlterConfigsRequest request)
    {
        ILookup<bool, ConfigChange> isOfQueue = changes.Changes.ToLookup(static change => IsOfQueue(change.Name));
        if (isOfQueue[true].Any(static change => change.Operation is not (ConfigOperation.Set or ConfigOperation.Delete)))
        {
            return (KafkaError.InvalidConfig, "queue configs are not lists: set or delete them");
        }

        bool resetsQueue = request.ReplacesAll && HasQueues && GroupAdminService.TryParseName(changes.Name, out _);
        KeyValuePair<string, string?>[] ofQueue =
        [
            .. resetsQueue ? QueueConfig.All.Select(static config => KeyValuePair.Create(config.Name, default(string))) : [],
            .. isOfQueue[true].Select(static one => KeyValuePair.Create(one.Name, one.Operation == ConfigOperation.Set ? one.Value : null)),
        ];
        GroupConfigRequest own = new(changes.Name, [.. isOfQueue[false]], request.ReplacesAll, request.ValidateOnly);

        // Neither part is stored if the other is invalid.
        GroupConfigResult result = ofQueue is [] ? new(KafkaError.None) : await SendAsync(own with { ValidateOnly = true });
        if (result.Error == KafkaError.None && ofQueue is not []
            && (await queues.ChangeAsync(changes.Name, ofQueue, request.ValidateOnly)).Error is { } error)
        {
            return (AdminErrors.Of(error), error.Message);
        }

        result = result.Error == KafkaError.None ? await ChangeAsync(own) : result;
        return (result.Error, result.Reason);
    }

    private static bool IsOfQueue(string name) => name.Split('.', 2)[0] is "share" or "errors" or "walrus";

    private DescribedConfig Describe(QueueConfig config, QueueSettings settings) => new(
        config.Name,
        config == QueueConfig.HeartbeatInterval
            ? $"{(long)GroupHost.TimeoutsOf(settings).HeartbeatIntervalOr(context.Options.ConsumerHeartbeatInterval).TotalMilliseconds}"
            : settings.Text(config) ?? "",
        settings.Configs.ContainsKey(config.Name) ? ConfigSource.Group : ConfigSource.Default,
        config.IsNumber ? ConfigType.Int : config.Default is "true" or "false" ? ConfigType.Boolean : ConfigType.Text);

    private async ValueTask<GroupConfigResult> SendAsync(GroupConfigRequest request) =>
        request.Group.Length == 0 ? new(KafkaError.InvalidRequest, "the group ID is empty")
        : context.View.State.Level < FormatLevel.Two
            ? new(KafkaError.InvalidRequest, "group configs need format level 2: run `walrus-cli cluster level 2`")
        : await context.EnsureCoordinatorsAsync(GroupTopic.Name) ? await context.Data.KafkaGroups.Configs.SendAsync(request)
        : new(KafkaError.RequestTimedOut);

    private async ValueTask<GroupConfigResult> ChangeAsync(GroupConfigRequest request)
    {
        if (request.ValidateOnly || AuditScope.Current is not { } audit)
        {
            return await SendAsync(request);
        }

        GroupConfigResult before = await SendAsync(new GroupConfigRequest(request.Group, []));
        GroupConfigResult after = before.Error == KafkaError.None ? await SendAsync(request) : before;
        if (after.Error == KafkaError.None && AuditScope.Differences(ValuesOf(before), ValuesOf(after)) is { } changes)
        {
            audit.Record($"configured group {request.Group}: {changes}");
        }
        else if (before.Error == KafkaError.None && after.Error == KafkaError.RequestTimedOut)
        {
            audit.Record($"configured group {request.Group}", isConfirmed: false);
        }

        return after;

        IEnumerable<(string, string?)> ValuesOf(GroupConfigResult group) =>
            group.Settings.Describe(context.Options.ConsumerHeartbeatInterval).Select(static config => (config.Name, config.Value));
    }
}
