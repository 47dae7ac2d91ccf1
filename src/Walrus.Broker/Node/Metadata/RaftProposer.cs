using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Consensus.Runtime;

namespace Walrus.Broker.Node.Metadata;

/// <summary>Proposes metadata commands through the Raft leader. Rejects commands that the cluster's format level does not allow.</summary>
internal sealed class RaftProposer(RaftClient raft, MetadataFeed feed) : IMetadataProposer
{
    /// <inheritdoc/>
    public async ValueTask<ProposalOutcome> ProposeAsync(MetadataCommand command, CancellationToken cancellationToken)
    {
        // A stale local format level is safe, because levels only increase.
        if (!CommandLevels.MayPropose(command, feed.State.Level))
        {
            return ProposalOutcome.LevelTooLow;
        }

        RaftResult response = await raft.ProposeAsync(CommandCodec.Encode(command), cancellationToken);
        return response.End switch
        {
            RaftOutcome.Done => new ProposalOutcome(ProposalStatus.Applied, (MetadataResult?)response.Answer),
            RaftOutcome.Unknown => new ProposalOutcome(ProposalStatus.Unknown, null),
            _ => new ProposalOutcome(ProposalStatus.Rejected, null),
        };
    }
}
