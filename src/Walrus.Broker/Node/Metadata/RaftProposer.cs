using Walrus.Cluster;
using Walrus.Consensus.Runtime;

namespace Walrus.Broker.Node.Metadata;

/// <summary>Proposes metadata commands through the Raft leader. Rejects commands that the cluster's format level does not allow.</summary>
internal sealed class RaftProposer(RaftClient raft, MetadataFeed feed) : IMetadataProposer
{
    /// <inheritdoc/>
    public async ValueTask<ProposalOutcome> ProposeAsync(MetadataCommand command, CancellationToken cancellationToken)
    {
        // A stale local format level is safe, because levels only increase.
        if (CommandLevels.Fit(command, feed.State.Level) is not { } fitting)
        {
            return ProposalOutcome.LevelTooLow;
        }

        RaftAnswer response = await raft.ProposeAsync(CommandCodec.Encode(fitting), cancellationToken);
        return response.End switch
        {
            RaftEnd.Done => new ProposalOutcome(ProposalFate.Applied, (MetadataResult?)response.Answer),
            RaftEnd.Unknown => new ProposalOutcome(ProposalFate.Unknown, null),
            _ => new ProposalOutcome(ProposalFate.Rejected, null),
        };
    }
}
