using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Broker.Node.Clustering;

/// <summary>Raises the store's format level to the cluster's. Until then, the previous release can still open the store.</summary>
internal sealed class StoreFormatUpgrader(IClusterView view, LogEngine engine)
{
    /// <summary>Runs until it is cancelled.</summary>
    /// <exception cref="StorageException">The store cannot be written.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            ClusterMetadata state = view.State;
            if (engine.Level < state.Level)
            {
                await engine.RaiseLevelAsync(state.Level, cancellationToken);
            }

            await view.SettingsChangedAsync(state, cancellationToken);
        }
    }
}
