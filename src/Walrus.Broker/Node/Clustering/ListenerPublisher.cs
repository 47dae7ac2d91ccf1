using Microsoft.Extensions.Logging;
using Walrus.Broker.Node.Metadata;
using Walrus.Cluster;

namespace Walrus.Broker.Node.Clustering;

/// <summary>Publishes this node's named listeners in the metadata, so that the other nodes can advertise them.</summary>
internal sealed partial class ListenerPublisher(
    IClusterView view, IMetadataProposer proposer, AdvertisedListeners listeners, ILogger<ListenerPublisher> log)
{
    /// <summary>
    /// Completes when the cluster metadata contains this node's listeners. Publishing waits until the node has registered and the cluster
    /// is at format level 2.
    /// </summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        bool hasWarned = false;
        while (true)
        {
            ClusterMetadata state = view.State;
            NodeMetadata? registered = state.FindNode(view.Own.Node) is { } node && node.CurrentIncarnation == view.Own ? node : null;
            if (registered?.Listeners == listeners)
            {
                return;
            }

            if (registered is not null && state.Level >= FormatLevel.Two)
            {
                await proposer.ProposeOrWaitAsync(new SetListeners(view.Own, listeners), view, state, cancellationToken);
                continue;
            }

            if (registered is not null && !hasWarned)
            {
                hasWarned = true;
                LogLevelTooLow();
            }

            await view.ChangedAsync(state, cancellationToken);
        }
    }

    [LoggerMessage(
        1333,
        LogLevel.Warning,
        "Other nodes cannot advertise this node's --listener addresses to clients below format level 2. Run `walrus-cli cluster level 2`")]
    private partial void LogLevelTooLow();
}
