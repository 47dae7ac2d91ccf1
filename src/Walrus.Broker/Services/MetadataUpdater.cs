using Walrus.Broker.Results;
using Walrus.Cluster;

namespace Walrus.Broker.Services;

/// <summary>Proposes the metadata changes that clients request, and waits for the result with a timeout.</summary>
internal sealed class MetadataUpdater(IMetadataProposer proposer, TimeProvider time)
{
    public async ValueTask<BrokerError?> ChangeAsync(MetadataCommand command) => (await ProposeAsync(command)).Error;

    public async ValueTask<Result<MetadataResult>> ProposeAsync(MetadataCommand command)
    {
        using CancellationTokenSource timeout = StartTimeout();
        return await ProposeAsync(command, timeout.Token);
    }

    /// <summary>Starts a timeout that several proposals of one request can share.</summary>
    public CancellationTokenSource StartTimeout() => new(Limits.RouteWaitMax, time);

    public async ValueTask<Result<MetadataResult>> ProposeAsync(MetadataCommand command, CancellationToken timeout)
    {
        try
        {
            return await proposer.ProposeAsync(command, timeout) switch
            {
                { Result: { IsSuccess: true } result } => result,
                { Result: { } rejected } => BrokerError.Rejected(rejected),
                { Status: ProposalStatus.Unknown } => BrokerError.OutcomeUnknown("the metadata leader did not respond in time"),
                _ => BrokerError.Unavailable("the metadata service on this node has stopped"),
            };
        }
        catch (OperationCanceledException)
        {
            return BrokerError.OutcomeUnknown("the cluster has no leader at the moment");
        }
    }
}
