using Walrus.Cluster;
using Walrus.Consensus.Runtime;

namespace Walrus.Broker.Node.Metadata;

/// <summary>Proposes metadata commands through Raft's leader, wherever it is; none that the cluster's level does not allow yet.</summary>
internal sealed class RaftProposer(RaftClient raft, MetadataFeed feed) : IMetadataProposer
{
    /// <inheritdoc/>
    public async ValueTask<ProposalOutcome> ProposeAsync(MetadataCommand command, CancellationToken cancellationToken)
    {
        // The level that this node has seen may be an older one; what was allowed then is allowed for ever.
        if (CommandLevels.Fit(command, feed.State.Level) is not { } fitting)
        {
            return ProposalOutcome.LevelTooLow;
        }

        RaftAnswer answer = await raft.ProposeAsync(CommandCodec.Encode(fitting), cancellationToken);
        return answer.End switch
        {
            RaftEnd.Done => new ProposalOutcome(ProposalFate.Applied, (MetadataResult?)answer.Answer),
            RaftEnd.Unknown => new ProposalOutcome(ProposalFate.Unknown, null),
            _ => new ProposalOutcome(ProposalFate.Rejected, null),
        };
    }
}
