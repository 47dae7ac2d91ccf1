using Walrus.Broker.Results;
using Walrus.Broker.Security;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Broker.Services;

/// <summary>Proposes the metadata changes that clients request, waits for the result with a timeout, and audits it.</summary>
internal sealed class MetadataUpdater(IClusterView view, IMetadataProposer proposer, TimeProvider time)
{
    /// <summary>Returns why this node rejects all changes and writes, or null.</summary>
    public Func<string?> FindSuspension { get; set; } = static () => null;

    public async ValueTask<BrokerError?> ChangeAsync(MetadataCommand command) => (await ProposeAsync(command)).Error;

    public async ValueTask<Result<MetadataResult>> ProposeAsync(MetadataCommand command)
    {
        using CancellationTokenSource timeout = StartTimeout();
        return await ProposeAsync(command, timeout.Token);
    }

    /// <summary>Starts a timeout that several proposals of one request can share.</summary>
    public CancellationTokenSource StartTimeout() => new(ClusterTimeouts.RouteWaitMax, time);

    public ValueTask<Result<MetadataResult>> ProposeAsync(MetadataCommand command, CancellationToken timeout) =>
        AuditScope.Current is { } audit ? AuditAsync(audit, command, timeout) : CommitAsync(command, timeout);

    private async ValueTask<Result<MetadataResult>> AuditAsync(AuditScope audit, MetadataCommand command, CancellationToken timeout)
    {
        ClusterMetadata before = view.State;
        Result<MetadataResult> result = await CommitAsync(command, timeout);
        if (result.Error is null or { Rejection: MetadataError.None })
        {
            MetadataAudit.Record(audit, before, command, isConfirmed: result.Error is null);
        }

        return result;
    }

    private async ValueTask<Result<MetadataResult>> CommitAsync(MetadataCommand command, CancellationToken timeout)
    {
        if (FindSuspension() is { } reason)
        {
            return BrokerError.Unavailable(reason);
        }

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
            return BrokerError.OutcomeUnknown(
                view.HasMajority ? "the metadata change did not commit in time" : "the cluster has no leader at the moment");
        }
    }
}
