using Walrus.Cluster;
using Walrus.Storage;

namespace Walrus.Broker.Node.Clustering;

/// <summary>Raises the node's store to the level of its cluster. Until an operator has raised that, the build before can open the store again.</summary>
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

            await view.ChangedAsync(state, cancellationToken);
        }
    }
}
