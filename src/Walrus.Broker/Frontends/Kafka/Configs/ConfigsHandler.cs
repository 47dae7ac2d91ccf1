using System.Globalization;
using Walrus.Broker.Node.KafkaGroups;
using Walrus.Broker.Results;
using Walrus.Broker.Security;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Configs;

/// <summary>Handles DescribeConfigs, AlterConfigs, IncrementalAlterConfigs and ListConfigResources.</summary>
internal sealed class ConfigsHandler(KafkaContext context) : IKafkaHandler
{
    /// <inheritdoc/>
    public IEnumerable<ApiKey> Keys =>
        [ApiKey.DescribeConfigs, ApiKey.AlterConfigs, ApiKey.IncrementalAlterConfigs, ApiKey.ListConfigResources];

    /// <inheritdoc/>
    public async ValueTask<KafkaReply> HandleAsync(KafkaCall call)
    {
        if (call.Fields is ListConfigResourcesRequest list)
        {
            return new KafkaReply(await ListAsync(list));
        }

        if (call.Fields is DescribeConfigsRequest describe)
        {
            List<DescribedResource> described = [];
            foreach (ConfigQuery query in describe.Resources)
            {
                described.Add(await DescribeAsync(query));
            }

            return new KafkaReply(new DescribeConfigsResponse(described, describe.WantsSynonyms));
        }

        AlterConfigsRequest alter = (AlterConfigsRequest)call.Fields;
        List<AlteredResource> altered = [];
        foreach (ConfigChanges changes in alter.Resources)
        {
            (KafkaError error, string? reason) = await ChangeAsync(changes, alter);
            altered.Add(new AlteredResource(changes.Type, changes.Name, error, reason));
        }

        return new KafkaReply(new AlterConfigsResponse(altered));
    }

    /// <summary>
    /// Lists topics and live brokers. Groups are omitted, because ListGroups already returns every group that has configs.
    /// </summary>
    private async ValueTask<ListConfigResourcesResponse> ListAsync(ListConfigResourcesRequest request)
    {
        if (!await context.Topics.TryCatchUpAsync())
        {
            return new ListConfigResourcesResponse(KafkaError.RequestTimedOut, []);
        }

        ClusterMetadata state = context.View.State;
        IEnumerable<(ConfigResource Type, string Name)> all = state.Topics.Values.Where(static topic => !topic.IsInternal)
            .Select(static topic => (ConfigResource.Topic, topic.Name.Value))
            .Concat(state.Nodes.Keys.Where(context.View.IsLive).Select(static node => (ConfigResource.Broker, $"{node}")));
        return new(KafkaError.None, [.. all.Where(resource => request.Types.Count == 0 || request.Types.Contains(resource.Type))]);
    }

    private async ValueTask<GroupConfigResult> SendAsync(GroupConfigRequest request) =>
        request.Group.Length == 0 ? new(KafkaError.InvalidRequest, "the group ID is empty")
        : context.View.State.Level < FormatLevel.Two
            ? new(KafkaError.InvalidRequest, "group configs need format level 2: run `walrus-cli cluster level 2`")
        : await context.EnsureCoordinatorsAsync(GroupTopic.Name) ? await context.Data.KafkaGroups.Configs.SendAsync(request)
        : new(KafkaError.RequestTimedOut);

    private async ValueTask<DescribedResource> DescribeAsync(ConfigQuery query)
    {
        if (query.Type == ConfigResource.Group)
        {
            GroupConfigResult group = await SendAsync(new GroupConfigRequest(query.Name, []));
            return new DescribedResource(
                group.Error, query.Type, query.Name,
                group.Error == KafkaError.None ? Wanted(query, group.Settings.Describe(context.Options.ConsumerHeartbeatInterval)) : [],
                group.Reason);
        }

        if (query.Type == ConfigResource.Topic)
        {
            (TopicMetadata? topic, KafkaError error, string? reason) = await FindAsync(query.Name);
            return topic is null
                ? new DescribedResource(error, query.Type, query.Name, [], reason)
                : new DescribedResource(
                    KafkaError.None, query.Type, query.Name, Wanted(query, context.Configs.Describe(topic.Configuration)));
        }

        // An empty name requests the defaults of all brokers.
        string? rack = query.Name.Length == 0 ? null : context.View.State.FindNode(context.View.Own.Node)?.Rack;
        return IsOwn(query)
            ? new DescribedResource(
                KafkaError.None,
                query.Type,
                query.Name,
                Wanted(query, BrokerConfigs.Describe(context.View.State.Configuration.TopicDefaults, context.Options, rack)))
            : new DescribedResource(KafkaError.InvalidRequest, query.Type, query.Name, [], NotMine(query.Type, query.Name));
    }

    private async ValueTask<(KafkaError Error, string? Reason)> ChangeAsync(ConfigChanges changes, AlterConfigsRequest request)
    {
        if (changes.Type == ConfigResource.Group)
        {
            GroupConfigResult group = await ChangeAsync(new(changes.Name, changes.Changes, request.ReplacesAll, request.ValidateOnly));
            return (group.Error, group.Reason);
        }

        if (changes.Type != ConfigResource.Topic)
        {
            return (KafkaError.InvalidRequest, changes.Type == ConfigResource.Broker
                ? "broker configs are read-only: use startup flags (walrus --help), or `walrus-cli cluster defaults` for topic defaults"
                : NotMine(changes.Type, changes.Name));
        }

        (TopicMetadata? topic, KafkaError error, string? reason) = await FindAsync(changes.Name);
        if (topic is null)
        {
            return (error, reason);
        }

        ConfigOutcome outcome = context.ChangeConfigs(topic.Configuration, changes.Changes, request.ReplacesAll);
        if (outcome.Configuration is not { } configuration || request.ValidateOnly)
        {
            return (outcome.Error, outcome.Reason);
        }

        BrokerError? failure = await context.Services.Topics.ConfigureAsync(topic, configuration);
        return (AdminErrors.Of(failure), failure?.Message);
    }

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

    private async ValueTask<(TopicMetadata? Topic, KafkaError Error, string? Reason)> FindAsync(string name)
    {
        (TopicMetadata? topic, KafkaError error) = await context.FindAsync(new TopicReference(Guid.Empty, name));
        return topic is { IsInternal: false } ? (topic, KafkaError.None, null)
            : TopicName.TryParse(name, out _) ? (null, error == KafkaError.None ? KafkaError.InvalidTopic : error, null)
            : (null, KafkaError.InvalidTopic, "the topic name is invalid");
    }

    /// <summary>Whether the query targets this broker. An empty name means the cluster-wide broker defaults.</summary>
    private bool IsOwn(ConfigQuery query) =>
        query.Type == ConfigResource.Broker
        && (query.Name.Length == 0 || query.Name == context.View.Own.Node.Value.ToString(CultureInfo.InvariantCulture));

    private static string NotMine(ConfigResource type, string name) => type == ConfigResource.Broker
        ? $"this is not broker '{name}'; send the request to that broker"
        : $"unsupported config resource type {(sbyte)type}";

    private static DescribedConfig[] Wanted(ConfigQuery query, IEnumerable<DescribedConfig> all) =>
        query.Keys is { Count: > 0 } keys ? [.. all.Where(config => keys.Contains(config.Name, StringComparer.Ordinal))] : [.. all];
}
