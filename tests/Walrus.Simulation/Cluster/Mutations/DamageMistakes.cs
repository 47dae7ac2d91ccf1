using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Storage;
using Walrus.Storage.Files;

namespace Walrus.Simulation.Cluster;

/// <summary>A flush that fails counts as one that succeeded.</summary>
internal sealed class AcknowledgesAFailedFlush : Mistake
{
    public override bool CanShowIn(ClusterPlan plan) => plan.Faults
        .SkipWhile(static fault => fault.Kind != FaultKind.FlushFails)
        .Any(static fault => fault.Kind == FaultKind.PowerCutAll);

    public override IFileSystem Files(IFileSystem right) => new Deaf(right);

    private sealed class Deaf(IFileSystem disk) : FilesInFront(disk)
    {
        protected override void Flush(IFile file)
        {
            try
            {
                file.Flush();
            }
            catch (FlushFailedException)
            {
                // The injected bug ignores the failure.
            }
        }
    }
}

/// <summary>No node replaces a corrupt replica.</summary>
internal sealed class LeavesDamageAlone : Mistake
{
    public override ISealedReplicas SealedCopies(ISealedReplicas right) => new Front(right);

    private sealed class Front(ISealedReplicas right) : SealedCopiesInFront(right)
    {
        public override ValueTask<SealedReplacement?> BeginReplacementAsync(SegmentId segment, CancellationToken cancellationToken) =>
            ValueTask.FromResult<SealedReplacement?>(null);
    }
}

/// <summary>The scrubber treats corruption as the end of the replica.</summary>
internal sealed class TakesDamageForTheEnd : Mistake
{
    public override ISealedReplicas SealedCopies(ISealedReplicas right) => new Front(right);

    private sealed class Front(ISealedReplicas right) : SealedCopiesInFront(right)
    {
        public override SealedPiece Check(SegmentId segment, Offset? from, int bytesMax)
        {
            try
            {
                return base.Check(segment, from, bytesMax);
            }
            catch (StoreCorruptException)
            {
                return SealedPiece.Gone;
            }
        }
    }
}
