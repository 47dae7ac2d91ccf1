using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>Changes each command before it is proposed.</summary>
internal sealed class ProposerInFront(IMetadataProposer right, Func<MetadataCommand, MetadataCommand> change) : IMetadataProposer
{
    /// <summary>Returns a further command to propose after a successful one, or null.</summary>
    public Func<MetadataCommand, MetadataCommand?> Then { get; init; } = _ => null;

    public async ValueTask<ProposalOutcome> ProposeAsync(MetadataCommand command, CancellationToken cancellationToken)
    {
        ProposalOutcome outcome = await right.ProposeAsync(change(command), cancellationToken);
        if (outcome.IsSuccess && Then(command) is { } next)
        {
            _ = await right.ProposeAsync(next, cancellationToken);
        }

        return outcome;
    }
}
