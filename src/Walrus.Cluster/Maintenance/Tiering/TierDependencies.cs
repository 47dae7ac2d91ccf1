using Walrus.Cluster.Metadata;
using Walrus.ObjectStorage;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// The components that tiered storage uses. <paramref name="CatchUp"/> waits until this node has applied all committed metadata changes,
/// and returns false if that fails.
/// </summary>
internal sealed record TierDependencies(
    IClusterView View,
    IMetadataProposer Proposer,
    PartitionReader Reader,
    ClusterClock Clock,
    Func<CancellationToken, ValueTask<bool>> CatchUp,
    TierOptions Options,
    TierLog Log,
    TimeProvider Time)
{
    public IoBudget? IoBudget { get; init; }

    /// <summary>Returns the age of the last record in this node's replica of a segment, or null without a complete replica.</summary>
    public Func<SegmentId, TimeSpan?> LocalAge { get; init; } = static _ => null;

    public IObjectStore Store => Options.Store;

    public EntryTimestamp Now => new(Math.Max(Time.GetUtcNow().ToUnixTimeMilliseconds(), 0));

    /// <summary>Runs an operation and records the outcome. Returns true on success.</summary>
    public async Task<bool> TryAsync(string operation, Func<Task<WorkResult>> work)
    {
        WorkResult result;
        try
        {
            result = await work();
        }
        catch (ObjectStoreException failure)
        {
            result = WorkResult.Failure(failure.Message);
        }

        Log.Report(operation, result);
        return result.IsSuccess;
    }
}
