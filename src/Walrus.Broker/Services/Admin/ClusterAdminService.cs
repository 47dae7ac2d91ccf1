using Microsoft.Extensions.Logging;
using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>Drains and removes nodes, raises the format level and changes the topic defaults.</summary>
internal sealed partial class ClusterAdminService(
    IClusterView view, MetadataUpdater metadata, Func<NodeId, bool> hasVote, Func<NodeId, FormatLevel?> levelOf, ILogger log)
{
    public ValueTask<BrokerError?> SetDrainingAsync(NodeId node, bool isDraining) => metadata.ChangeAsync(new DrainNode(node, isDraining));

    /// <summary>
    /// Performs the next step of removing a node. The client repeats the request until the node is drained and has no vote.
    /// </summary>
    public async ValueTask<Result<RemovalProgress>> RemoveAsync(NodeId node, bool isForced)
    {
        ClusterMetadata state = view.State;
        if (state.FindNode(node) is not { } known)
        {
            return BrokerError.UnknownNode(node);
        }

        bool isDraining = known.Status == NodeStatus.Draining;
        if (isForced || known.Status is NodeStatus.Removed or NodeStatus.Joining || (isDraining && NodeUse.Count(state, node) == 0))
        {
            return await metadata.ChangeAsync(new RemoveNode(node, isForced)) is { } failed ? failed
                : hasVote(node) ? RemovalProgress.Draining(0)
                : RemovalProgress.Removed;
        }

        return !isDraining && await SetDrainingAsync(node, isDraining: true) is { } error
            ? error
            : RemovalProgress.Draining(NodeUse.Count(view.State, node));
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

    [LoggerMessage(1335, LogLevel.Warning, "The new cluster default shortens the retention of topic '{Topic}'")]
    private partial void LogShortened(string topic);
}
