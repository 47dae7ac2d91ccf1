using System.Collections.Immutable;
using Walrus.Cluster.Replication;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <content>Startup after a disk replacement: flags the replicas whose records may have been lost with the old disk.</content>
public sealed partial class SegmentHost
{
    private readonly TaskCompletionSource _settled = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _isSettling;

    /// <summary>
    /// Completes once the replicas affected by a disk replacement are marked as possibly truncated. Until then, the node neither leads nor
    /// follows, and should not become active. If <see cref="SegmentHostOptions.ReplacesStore"/> is false, completes as soon as metadata is
    /// first applied.
    /// </summary>
    public Task Settled => _settled.Task;

    /// <summary>
    /// The key of a value in the storage engine that is set after a disk replacement, once all affected replicas are marked as possibly
    /// truncated.
    /// </summary>
    private static ValueName SettledMark { get; } = new("__seg.settled");

    private static ImmutableArray<(NodeId Node, long Store)> StoresOf(Lease lease, ClusterMetadata state) =>
        [.. lease.Replicas.Nodes.Select(node => (node, state.FindNode(node)?.StoreNumber ?? 0))];

    /// <summary>
    /// After a disk replacement, starts marking the affected replicas as possibly truncated. Returns false until those marks are durable.
    /// </summary>
    private bool HasSettled(Running running, ClusterMetadata state)
    {
        if (_settled.Task.IsCompleted)
        {
            return true;
        }

        if (!_options.ReplacesStore || _engine.FindValue(SettledMark) is not null)
        {
            return _settled.TrySetResult();
        }

        // Wait until the metadata includes this node's registration after startup. Older metadata may lack segments that the lost disk
        // held.
        if (!Volatile.Read(ref _isSettling) && IncludesThisIncarnation(state))
        {
            Volatile.Write(ref _isSettling, true);
            running.Work.Begin(
                "After a disk replacement, marking the incomplete open replicas",
                segment: null,
                cancellationToken => SettleAsync(running, state, cancellationToken));
        }

        return false;
    }

    private async Task SettleAsync(Running running, ClusterMetadata state, CancellationToken cancellationToken)
    {
        var unsealed = state.Partitions().Select(item => (item.Id, item.Partition.Last))
            .Where(item => !item.Last.IsSealed && item.Last.Replicas.Contains(_own.Node));
        foreach (var some in unsealed.Chunk(Limits.SegmentDoubtsAtOnceMax))
        {
            await Task.WhenAll(
                some.Select(item =>
                    running.Copies.MarkPossiblyTruncatedAsync(
                        new SegmentId(item.Id, item.Last.Number), item.Last.Base, cancellationToken)));
        }

        await _engine.SetValueAsync(SettledMark, new byte[] { 1 }, cancellationToken);
        _ = _settled.TrySetResult();
    }
}
