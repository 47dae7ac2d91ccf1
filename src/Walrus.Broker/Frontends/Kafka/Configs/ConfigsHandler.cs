using System.Globalization;
using Walrus.Broker.Results;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Configs;

/// <summary>Handles DescribeConfigs, AlterConfigs, IncrementalAlterConfigs and ListConfigResources.</summary>
internal sealed class ConfigsHandler(KafkaContext context, GroupConfigs groups) : IKafkaHandler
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

        TopicFinder finder = new(context);
        if (call.Fields is DescribeConfigsRequest describe)
        {
            List<DescribedResource> described = [];
            foreach (ConfigQuery query in describe.Resources)
            {
                DescribedResource resource = await DescribeAsync(finder, query);
                described.Add(query.Type == ConfigResource.Topic && MirrorMaker.IsSourceAdmin(call.Header.ClientId)
                    ? resource with { Configs = [.. resource.Configs.Select(MirrorMaker.Protect)] }
                    : resource);
            }

            return new KafkaReply(new DescribeConfigsResponse(described, describe.WantsSynonyms));
        }

        AlterConfigsRequest alter = (AlterConfigsRequest)call.Fields;
        List<AlteredResource> altered = [];
        foreach (ConfigChanges changes in alter.Resources)
        {
            (KafkaError error, string? reason) = await ChangeAsync(finder, changes, alter, call.Header.ClientId);
            altered.Add(new AlteredResource(changes.Type, changes.Name, error, reason));
        }

        return new KafkaReply(new AlterConfigsResponse(altered));
    }

    /// <summary>
    /// Lists topics, live brokers and the groups with queue configs. ListGroups returns the groups that have other configs.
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
            .Concat(from queue in state.Queues.Groups where !queue.Value.Configs.IsEmpty select (ConfigResource.Group, queue.Key))
            .Concat(state.Nodes.Keys.Where(context.View.IsLive).Select(static node => (ConfigResource.Broker, $"{node}")));
        return new(KafkaError.None, [.. all.Where(resource => request.Types.Count == 0 || request.Types.Contains(resource.Type))]);
    }

    private async ValueTask<DescribedResource> DescribeAsync(TopicFinder finder, ConfigQuery query)
    {
        if (query.Type == ConfigResource.Group)
        {
            (KafkaError failure, string? why, DescribedConfig[] configs) = await groups.DescribeAsync(query.Name);
            return new DescribedResource(failure, query.Type, query.Name, Wanted(query, configs), why);
        }

        if (query.Type == ConfigResource.Topic)
        {
            (TopicMetadata? topic, KafkaError error, string? reason) = await FindAsync(finder, query.Name);
            return topic is null
                ? new DescribedResource(error, query.Type, query.Name, [], reason)
                : new DescribedResource(
                    KafkaError.None, query.Type, query.Name, Wanted(query, context.Configs.Describe(topic.Configuration)));
        }

        // An empty name requests the defaults of all brokers.
        NodeMetadata? node = query.Name.Length == 0 ? null : context.View.State.FindNode(context.View.Own.Node);
        return IsOwn(query)
            ? new DescribedResource(
                KafkaError.None,
                query.Type,
                query.Name,
                Wanted(query, BrokerConfigs.Describe(context.View.State, context.Options, node)))
            : new DescribedResource(KafkaError.InvalidRequest, query.Type, query.Name, [], NotMine(query.Type, query.Name));
    }

    private async ValueTask<(KafkaError Error, string? Reason)> ChangeAsync(
        TopicFinder finder, ConfigChanges changes, AlterConfigsRequest request, string? clientId)
    {
        if (changes.Type == ConfigResource.Group)
        {
            return await groups.AlterAsync(changes, request);
        }

        // Kafka's reassignment tool sets and deletes these. A reassignment copies no records, so there is nothing to throttle.
        if (changes is { Type: ConfigResource.Broker, Changes.Count: > 0 } && changes.Changes.All(static one => IsThrottle(one.Name)))
        {
            return (KafkaError.None, null);
        }

        if (changes.Type != ConfigResource.Topic)
        {
            return (KafkaError.InvalidRequest, changes.Type == ConfigResource.Broker
                ? "broker configs are read-only: use startup flags (walrus --help), or `walrus-cli cluster defaults` for topic defaults"
                : NotMine(changes.Type, changes.Name));
        }

        (TopicMetadata? topic, KafkaError error, string? reason) = await FindAsync(finder, changes.Name);
        if (topic is null)
        {
            return (error, reason);
        }

        // As Kafka does, ignore the deletion of an unknown config. MirrorMaker deletes each config that has its default on its source.
        ConfigChange[] known = [.. changes.Changes.Where(static one => one.Operation != ConfigOperation.Delete || IsKnown(one.Name))];
        if (MirrorMaker.IsTargetAdmin(clientId))
        {
            known = MirrorMaker.Adapt(changes.Name, topic.Configuration, known, context);
        }

        ConfigOutcome outcome = context.ChangeConfigs(topic.Configuration, known, request.ReplacesAll);
        if (outcome.Configuration is not { } configuration)
        {
            return (outcome.Error, outcome.Reason);
        }

        BrokerError? failure = await context.Services.Topics.CheckTargetAsync(topic.Name, topic.Partitions.Length, configuration)
            ?? (request.ValidateOnly ? null : await context.Services.Topics.ConfigureAsync(topic, configuration));
        return (AdminErrors.Of(failure), failure?.Message);
    }

    private static async ValueTask<(TopicMetadata? Topic, KafkaError Error, string? Reason)> FindAsync(TopicFinder finder, string name)
    {
        (TopicMetadata? topic, KafkaError error) = await finder.FindAsync(new TopicReference(Guid.Empty, name));
        return topic is { IsInternal: false } ? (topic, KafkaError.None, null)
            : TopicName.TryParse(name, out _) ? (null, error == KafkaError.None ? KafkaError.InvalidTopic : error, null)
            : (null, KafkaError.InvalidTopic, "the topic name is invalid");
    }

    private static bool IsThrottle(string name) => name
        is "leader.replication.throttled.rate" or "follower.replication.throttled.rate" or "replica.alter.log.dirs.io.max.bytes.per.second";

    private static bool IsKnown(string name) => TopicConfig.All.ContainsKey(name);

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
