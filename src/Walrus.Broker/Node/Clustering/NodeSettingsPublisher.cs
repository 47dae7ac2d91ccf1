using Microsoft.Extensions.Logging;
using Walrus.Broker.Node.Metadata;
using Walrus.Cluster;

namespace Walrus.Broker.Node.Clustering;

/// <summary>
/// Publishes the settings of this node that its registration does not contain. Each method completes when the metadata has the setting. It
/// waits until the node has registered and the cluster's format level supports the setting.
/// </summary>
internal sealed partial class NodeSettingsPublisher(IClusterView view, IMetadataProposer proposer, ILogger<NodeSettingsPublisher> log)
{
    public Task PublishListenersAsync(AdvertisedListeners listeners, CancellationToken cancellationToken) =>
        PublishAsync(new SetListeners(view.Own, listeners), node => node.Listeners == listeners, LogListenersNeedLevel, cancellationToken);

    public Task PublishRackAsync(string? rack, CancellationToken cancellationToken) =>
        PublishAsync(new SetRack(view.Own, rack), node => node.Rack == rack, LogRackNeedsLevel, cancellationToken);

    private async Task PublishAsync(
        MetadataCommand command, Func<NodeMetadata, bool> isPublished, Action warnOfLevel, CancellationToken cancellationToken)
    {
        bool hasWarned = false;
        while (true)
        {
            ClusterMetadata state = view.State;
            NodeMetadata? registered = state.FindNode(view.Own.Node) is { } node && node.CurrentIncarnation == view.Own ? node : null;
            if (registered is not null && isPublished(registered))
            {
                return;
            }

            if (registered is not null && state.Level >= CommandLevels.LevelOf(command))
            {
                await proposer.ProposeOrWaitAsync(command, view, state, cancellationToken);
                continue;
            }

            if (registered is not null && !hasWarned)
            {
                hasWarned = true;
                warnOfLevel();
            }

            await view.ChangedAsync(state, cancellationToken);
        }
    }

    [LoggerMessage(
        1333,
        LogLevel.Warning,
        "Other nodes cannot advertise this node's --listener addresses to clients below format level 2. Run `walrus-cli cluster level 2`")]
    private partial void LogListenersNeedLevel();

    [LoggerMessage(
        1339,
        LogLevel.Warning,
        "--rack has no effect below format level 3: replicas are not spread over zones yet. Run `walrus-cli cluster level 3`")]
    private partial void LogRackNeedsLevel();
}
