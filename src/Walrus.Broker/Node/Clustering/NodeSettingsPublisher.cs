using Walrus.Broker.Node.Metadata;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Node.Clustering;

/// <summary>
/// Publishes the settings of this node that its registration does not contain. Each method waits until the node has registered, and
/// completes when the metadata has the setting.
/// </summary>
internal sealed class NodeSettingsPublisher(IClusterView view, IMetadataProposer proposer)
{
    public Task PublishListenersAsync(AdvertisedListeners listeners, CancellationToken cancellationToken) =>
        PublishAsync(new SetListeners(view.Own, listeners), node => node.Listeners == listeners, cancellationToken);

    public Task PublishRackAsync(string? rack, CancellationToken cancellationToken) =>
        PublishAsync(new SetRack(view.Own, rack), node => node.Rack == rack, cancellationToken);

    private async Task PublishAsync(MetadataCommand command, Func<NodeMetadata, bool> isPublished, CancellationToken cancellationToken)
    {
        while (true)
        {
            ClusterMetadata state = view.State;
            if (state.FindNode(view.Own.Node) is not { } node || node.CurrentIncarnation != view.Own)
            {
                await view.ChangedAsync(state, cancellationToken);
                continue;
            }

            if (isPublished(node))
            {
                return;
            }

            await proposer.ProposeOrWaitAsync(command, view, state, cancellationToken);
        }
    }
}
