using Microsoft.Extensions.Logging;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>Drains and removes nodes, raises the format level and changes the topic defaults.</summary>
internal sealed partial class ClusterAdminService(
    IClusterView view,
    TopicLookup lookup,
    MetadataUpdater metadata,
    ReplicaCensus census,
    Func<NodeId, bool> hasVote,
    Func<NodeId, FormatLevel?> levelOf,
    ILogger log)
{
    public ValueTask<BrokerError?> SetDrainingAsync(NodeId node, bool isDraining) => metadata.ChangeAsync(new DrainNode(node, isDraining));

    /// <summary>
    /// Performs the next step of removing a node. The client repeats the request until the node is drained and has no vote.
    /// </summary>
    public async ValueTask<Result<RemovalProgress>> RemoveAsync(NodeId node, bool isForced)
    {
        if (view.State.FindNode(node) is not { } known)
        {
            return BrokerError.UnknownNode(node);
        }

        bool isEmpty = known.Status == NodeStatus.Draining && NodeUse.Count(view.State, node) == 0;
        if (isForced || isEmpty || known.Status is NodeStatus.Removed or NodeStatus.Joining)
        {
            return await ProposeAsync(new RemoveNode(node, isForced));
        }

        if (known.Status != NodeStatus.Draining)
        {
            BrokerError? error = await SetDrainingAsync(node, isDraining: true);
            return error is not null ? error : RemovalProgress.Draining(NodeUse.Count(view.State, node));
        }

        Dictionary<NodeId, ReplicaRepairReport> reports = await census.CollectAsync(CancellationToken.None);

        // A node that is cut off from the metadata leader may not know of a failover, and the proposal below checks nothing.
        if (await lookup.CatchUpAsync() is { } stale)
        {
            return stale;
        }

        ClusterMetadata state = view.State;
        long needed = new RemovalPolicy(state, new ReplicationHealth(state, view.IsLive, reports), node).CountNeeded();
        if (needed > 0)
        {
            return RemovalProgress.Draining(needed);
        }

        return await ProposeAsync(new RemoveNode(node, IsForced: NodeUse.Count(state, node) > 0));
    }

    public ValueTask<BrokerError?> RaiseLevelAsync(FormatLevel level) =>
        FormatUpgradeCheck.FindObstacle(view.State, level, levelOf) is { } obstacle
            ? new(BrokerError.Invalid(obstacle))
            : metadata.ChangeAsync(new RaiseLevel(level, Guid.NewGuid()));

    /// <summary>Changes the topic defaults. Returns the topics whose retention becomes shorter.</summary>
    public async ValueTask<Result<string[]>> SetDefaultsAsync(SettingsPatch patch)
    {
        ClusterMetadata state = view.State;
        Result<TopicSettings> changed = SettingsMapper.Apply(patch, state.Configuration.TopicDefaults);
        if (changed.Error is { } invalid)
        {
            return invalid;
        }

        TopicSettings settings = changed.Value;
        string[] shortened =
        [
            .. state.Topics.Values
                .Where(topic => !topic.IsInternal)
                .Where(topic => topic.Configuration.OverDefaults(settings).Retention.IsShorterThan(state.SettingsOf(topic).Retention))
                .Select(static topic => topic.Name.Value)
                .Order(StringComparer.Ordinal),
        ];
        if (patch.IsDryRun)
        {
            return shortened;
        }

        if (await metadata.ChangeAsync(
            new SetClusterConfiguration(state.ConfigurationVersion, new ClusterConfiguration(settings))) is { } error)
        {
            return error;
        }

        Array.ForEach(shortened, LogShortened);
        return shortened;
    }

    private async ValueTask<Result<RemovalProgress>> ProposeAsync(RemoveNode removal)
    {
        if (await metadata.ChangeAsync(removal) is { } error)
        {
            return error;
        }

        return hasVote(removal.Node) ? RemovalProgress.Draining(0) : RemovalProgress.Removed;
    }

    [LoggerMessage(1335, LogLevel.Warning, "The new cluster default shortens the retention of topic '{Topic}'")]
    private partial void LogShortened(string topic);
}
