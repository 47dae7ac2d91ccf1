using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>
/// Makes copies that other nodes ask for, before the metadata names this node as their holder. Each is protected from being deleted until
/// <see cref="Limits.CopyKeptMax"/> after the last request for it. Thread-safe.
/// </summary>
internal sealed class CopyWork(ISegmentReplicas replicas, SegmentFill fill, TimeProvider time) : IDisposable
{
    private readonly SemaphoreSlim _places = new(Limits.RepairsPerNodeMax); // Never disposed: a waiter would then wait for ever, and the node could not stop.
    private volatile bool _isDisposed;

    /// <summary>Copies for one turn.</summary>
    /// <param name="request">What is wanted; its end is what the metadata says here, too.</param>
    /// <param name="start">The segment's base.</param>
    /// <param name="cancellationToken">Stops the turn; what was copied stays.</param>
    /// <exception cref="StorageException">The copy could not be stored.</exception>
    public async ValueTask<CopyAnswer> RunTurnAsync(CopyRequest request, Offset start, CancellationToken cancellationToken)
    {
        if (_isDisposed || replicas.Damaged.Contains(request.Segment))
        {
            return new CopyAnswer(CopyProgress.NotNow, start);
        }

        replicas.KeepDuringCopy(request.Segment);
        if (!await time.WithinAsync(Limits.CopyTurnMax, _places.WaitAsync, cancellationToken))
        {
            return new CopyAnswer(CopyProgress.UnderWay, End(request.Segment, start));
        }

        try
        {
            CopyAnswer filled = await fill.RunAsync(
                request.Segment, request.Source, End(request.Segment, start), request.SealedEnd, Limits.CopyTurnMax, cancellationToken);
            if (filled.Progress != CopyProgress.Whole)
            {
                return filled;
            }

            // What the segment's leader once sent may still be on its way to the disk, and others are given up on this answer.
            Offset end = await replicas.FillAsync(request.Segment, request.SealedEnd, default, cancellationToken);
            return new CopyAnswer(end < request.SealedEnd ? CopyProgress.NotNow : CopyProgress.Whole, end);
        }
        finally
        {
            _places.Release();
            replicas.KeepDuringCopy(request.Segment);
        }
    }

    /// <summary>Takes nothing any more. Copies stay protected: the node stops, and its next life keeps them for a while.</summary>
    public void Dispose() => _isDisposed = true;

    private Offset End(SegmentId segment, Offset start) => replicas.Find(segment)?.End ?? start;
}
