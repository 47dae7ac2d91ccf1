using Walrus.Cluster;

namespace Walrus.Broker.Node.Metadata;

internal static class ProposerExtensions
{
    /// <summary>
    /// One step of a loop that derives <paramref name="command"/> from the metadata <paramref name="seen"/>. Returns when the loop should
    /// decide again: at once if the outcome is unknown, otherwise when the metadata has changed.
    /// </summary>
    public static async Task ProposeOrWaitAsync(
        this IMetadataProposer proposer,
        MetadataCommand command,
        IClusterView view,
        ClusterMetadata seen,
        CancellationToken cancellationToken)
    {
        if ((await proposer.ProposeAsync(command, cancellationToken)).Fate != ProposalStatus.Unknown)
        {
            await view.ChangedAsync(seen, cancellationToken);
        }
    }
}
