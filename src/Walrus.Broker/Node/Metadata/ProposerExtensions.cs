using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Node.Metadata;

internal static class ProposerExtensions
{
    /// <summary>
    /// Proposes a command that the caller derived from the metadata <paramref name="seen"/>, then waits for the metadata to change. Returns
    /// at once if the proposal's outcome is unknown, so that the caller can retry.
    /// </summary>
    public static async Task ProposeOrWaitAsync(
        this IMetadataProposer proposer,
        MetadataCommand command,
        IClusterView view,
        ClusterMetadata seen,
        CancellationToken cancellationToken)
    {
        if ((await proposer.ProposeAsync(command, cancellationToken)).Status != ProposalStatus.Unknown)
        {
            await view.ChangedAsync(seen, cancellationToken);
        }
    }
}
