using Walrus.Cluster.Metadata;
using Walrus.ObjectStorage;

namespace Walrus.Cluster;

/// <summary>
/// Checks that the object store belongs to this cluster, and claims an empty one. A node that fails the check neither uploads nor deletes.
/// </summary>
internal sealed class TierOwnership(TierDependencies context)
{
    public const string Operation = "ownership check";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private volatile string? _conflict;

    /// <summary>Why the object store was not this cluster's when it last responded, or null.</summary>
    public string? Conflict => _conflict;

    private string Location => context.Store.Location;

    /// <summary>
    /// Returns the object store's ownership record if this node may modify the store now. Otherwise records the reason and returns null.
    /// </summary>
    /// <param name="mayClaim">
    /// Whether to claim an unowned store for this cluster. Only the metadata leader may, because conditional writes are not atomic in every
    /// object store.
    /// </param>
    /// <param name="cancellationToken">Cancels the check.</param>
    public async Task<TierOwner?> CheckAsync(bool mayClaim, CancellationToken cancellationToken)
    {
        TierOwner? owner = null;
        bool isOwn = await context.TryAsync(Operation, async () =>
        {
            WorkResult result = WorkResult.Success;
            if (!await context.Time.WithinAsync(
                Timeout, async token => (owner, result) = await ReadAsync(mayClaim, token).WaitAsync(token), cancellationToken))
            {
                return WorkResult.Failure($"{Location} did not respond within {Timeout.TotalSeconds} s");
            }

            _conflict = result.IsSuccess ? null : result.Reason;
            return result;
        });
        return isOwn ? owner : null;
    }

    /// <summary>
    /// Records in the metadata that this cluster uses the object store that <c>restore --adopt</c> transferred to it from a lost cluster.
    /// </summary>
    /// <exception cref="ObjectStoreException">The store cannot be read.</exception>
    public async Task<WorkResult> BeginAdoptionAsync(CancellationToken cancellationToken)
    {
        if (await TierOwner.ReadAsync(context.Store, cancellationToken) is not { IsAdopting: true } owner
            || owner.Cluster != context.View.State.Cluster.ToString())
        {
            return WorkResult.Failure($"this node's --tier is {Location}, which is not the object store given to `restore --adopt`");
        }

        if (context.View.State.TierId == owner.Tier)
        {
            return WorkResult.Success;
        }

        ProposalOutcome outcome = await context.Proposer.ProposeAsync(new BindTier(owner.Tier), cancellationToken);
        return outcome.IsSuccess ? WorkResult.Success : WorkResult.Failure(outcome.Describe());
    }

    /// <summary>
    /// Returns the object store's ownership record, or a failure if this cluster may not use the store. The record is null until the
    /// metadata leader has claimed a new store.
    /// </summary>
    private async Task<(TierOwner? Owner, WorkResult Result)> ReadAsync(bool mayClaim, CancellationToken cancellationToken)
    {
        ClusterMetadata state = context.View.State;
        if (context.Options.IsPrivate && state.Nodes.Values.Count(static node => node.Status != NodeStatus.Removed) > 1)
        {
            return Failure($"only this node can read {Location}: give all nodes one shared object store");
        }

        TierOwner? owner = await TierOwner.ReadAsync(context.Store, cancellationToken);
        if (owner is null && state.TierId == Guid.Empty)
        {
            // Claim only an empty store. A non-empty store may hold a cluster's segments and have lost its ownership record. After a claim,
            // this cluster would delete those segments as obsolete.
            if (await context.Store.ListAsync("", cancellationToken).AnyAsync(static item => item.Key != TierOwner.Key, cancellationToken))
            {
                return Failure($"{Location} contains other objects: set --tier to an empty prefix or directory");
            }

            byte[] claim = new TierOwner(state.Cluster.ToString(), context.Options.NewId(), Epoch: 0, IsAdopting: false).Encode();
            if (mayClaim)
            {
                _ = await context.Store.TryCreateAsync(TierOwner.Key, claim, cancellationToken);
            }

            owner = await TierOwner.ReadAsync(context.Store, cancellationToken);
        }

        if (mayClaim && state.TierId == Guid.Empty && owner?.Cluster == state.Cluster.ToString())
        {
            _ = await context.Proposer.ProposeAsync(new BindTier(owner.Tier), cancellationToken);
        }

        state = context.View.State;
        return owner is not null && owner.Cluster != state.Cluster.ToString()
            ? Failure($"{Location} belongs to cluster {owner.Cluster}: change --tier, or rebuild that cluster with `restore --adopt`")
            : owner is { IsAdopting: true }
                ? Failure($"the transfer of {Location} to this cluster is not complete: finish `restore --adopt`")
            : state.TierId == Guid.Empty ? (null, WorkResult.Success)
            : owner?.Tier != state.TierId ? Failure($"{Location} is not this cluster's object store: set the same --tier on all nodes")
            : (owner, WorkResult.Success);

        static (TierOwner?, WorkResult) Failure(string reason) => (null, WorkResult.Failure(reason));
    }
}
