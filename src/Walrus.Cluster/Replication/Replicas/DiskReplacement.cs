using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster.Replication;

/// <summary>Startup after a disk replacement: flags the replicas whose records may have been lost with the old disk.</summary>
internal sealed class DiskReplacement(ReplicaCatalog catalog, LogEngine engine, SegmentHostOptions options)
{
    /// <summary>
    /// After a node's data directory was replaced, the node marks its replicas of open segments as having lost records. This is the maximum
    /// number that it marks concurrently.
    /// </summary>
    public const int SegmentDoubtsAtOnceMax = 256;

    private readonly TaskCompletionSource _settled = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _isSettling;

    /// <inheritdoc cref="SegmentHost.Settled"/>
    public Task Settled => _settled.Task;

    /// <summary>True if the disk was replaced, and the affected replicas are not all durably marked yet.</summary>
    public bool IsPending => options.ReplacesStore && engine.FindValue(SettledMark) is null;

    /// <summary>
    /// The key of a value in the storage engine that is set after a disk replacement, once all affected replicas are marked as possibly
    /// truncated.
    /// </summary>
    private static ValueName SettledMark { get; } = new("__seg.settled");

    /// <summary>
    /// After a disk replacement, starts marking the affected replicas as possibly truncated. Returns false until those marks are durable.
    /// </summary>
    public bool HasSettled(RunningHost running, ClusterMetadata state)
    {
        if (_settled.Task.IsCompleted)
        {
            return true;
        }

        if (!IsPending)
        {
            return _settled.TrySetResult();
        }

        // Wait until the metadata includes this node's registration after startup. Older metadata may lack segments that the lost disk
        // held.
        if (!Volatile.Read(ref _isSettling) && catalog.IncludesThisIncarnation(state))
        {
            Volatile.Write(ref _isSettling, true);
            running.Work.Begin(
                "After a disk replacement, marking the incomplete open replicas",
                segment: null,
                cancellationToken => SettleAsync(running, state, cancellationToken));
        }

        return false;
    }

    private async Task SettleAsync(RunningHost running, ClusterMetadata state, CancellationToken cancellationToken)
    {
        var unsealed = state.Partitions().Select(item => (item.Id, item.Partition.Last))
            .Where(item => !item.Last.IsSealed && item.Last.Replicas.Contains(catalog.Own.Node));
        foreach (var some in unsealed.Chunk(SegmentDoubtsAtOnceMax))
        {
            await Task.WhenAll(
                some.Select(item =>
                    running.Copies.MarkPossiblyTruncatedAsync(
                        new SegmentId(item.Id, item.Last.Number), item.Last.Base, cancellationToken)));
        }

        await engine.SetValueAsync(SettledMark, new byte[] { 1 }, cancellationToken);
        _ = _settled.TrySetResult();
    }
}
