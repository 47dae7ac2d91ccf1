using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// Copies a segment to this node for a reassignment. The new replica is protected from deletion until
/// <see cref="ClusterTimeouts.CopyKeptMax"/> after the last copy request. Thread-safe.
/// </summary>
internal sealed class CopyWork(ISegmentReplicas replicas, SegmentFill fill, TimeProvider time) : IDisposable
{
    /// <summary>Maximum concurrent replica repairs per node. They share one rate limit.</summary>
    public const int RepairsPerNodeMax = 4;

    // Limits concurrent copies. The semaphore is never disposed, because its waiters would then hang and block shutdown.
    private readonly SemaphoreSlim _places = new(RepairsPerNodeMax);
    private volatile bool _isDisposed;

    /// <summary>
    /// Copies records for up to <see cref="ClusterTimeouts.CopyTurnMax"/> and returns the progress. Records already copied are kept if the
    /// call is cancelled. <paramref name="start"/> is the segment's base offset.
    /// </summary>
    /// <exception cref="StorageException">The records could not be stored.</exception>
    public async ValueTask<CopyResponse> RunTurnAsync(CopyRequest request, Offset start, CancellationToken cancellationToken)
    {
        if (_isDisposed || replicas.Damaged.Contains(request.Segment))
        {
            return new CopyResponse(CopyProgress.NotNow, start);
        }

        replicas.KeepDuringCopy(request.Segment);
        if (!await time.WithinAsync(ClusterTimeouts.CopyTurnMax, _places.WaitAsync, cancellationToken))
        {
            return new CopyResponse(CopyProgress.UnderWay, End(request.Segment, start));
        }

        try
        {
            CopyResponse filled = await fill.RunAsync(
                request.Segment,
                request.Source,
                End(request.Segment, start),
                request.SealedEnd,
                ClusterTimeouts.CopyTurnMax,
                cancellationToken);
            if (filled.Progress != CopyProgress.Whole)
            {
                return filled;
            }

            // Flush before reporting the replica as complete, because that report allows other replicas to be deleted.
            Offset end = await replicas.FillAsync(request.Segment, request.SealedEnd, default, cancellationToken);
            return new CopyResponse(end < request.SealedEnd ? CopyProgress.NotNow : CopyProgress.Whole, end);
        }
        finally
        {
            _places.Release();
            replicas.KeepDuringCopy(request.Segment);
        }
    }

    /// <summary>
    /// Rejects further copy requests. Partly copied replicas stay on disk, and are kept for a grace period after the node restarts.
    /// </summary>
    public void Dispose() => _isDisposed = true;

    private Offset End(SegmentId segment, Offset start) => replicas.Find(segment)?.End ?? start;
}
