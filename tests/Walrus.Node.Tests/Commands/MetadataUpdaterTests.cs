using Walrus.Broker.Results;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Node.Tests.Commands;

public sealed class MetadataUpdaterTests
{
    [Theory]
    [InlineData(true, "did not commit in time")]
    [InlineData(false, "has no leader")]
    public async Task Proposal_AfterItsTimeout_BlamesTheLeaderOnlyWithoutAMajority(bool hasMajority, string reason)
    {
        SilentCluster cluster = new(hasMajority);
        MetadataUpdater updater = new(cluster, cluster, TimeProvider.System);

        Result<MetadataResult> result = await updater.ProposeAsync(new ReserveProducers(1), new CancellationToken(canceled: true));

        result.Error.ShouldNotBeNull().Code.ShouldBe(BrokerErrorCode.OutcomeUnknown);
        result.Error.Message.ShouldContain(reason);
    }

    private sealed class SilentCluster(bool hasMajority) : IClusterView, IMetadataProposer
    {
        public NodeIncarnation Own => default;

        public ClusterMetadata State => ClusterMetadata.Empty;

        public bool HasMajority => hasMajority;

        public bool IsLive(NodeId node) => hasMajority;

        public Task ChangedAsync(ClusterMetadata seen, CancellationToken cancellationToken) =>
            Task.Delay(Timeout.Infinite, cancellationToken);

        public ValueTask<ProposalOutcome> ProposeAsync(MetadataCommand command, CancellationToken cancellationToken) =>
            ValueTask.FromCanceled<ProposalOutcome>(cancellationToken);
    }
}
