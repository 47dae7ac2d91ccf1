using Walrus.Cluster;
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
                // That is the mistake.
            }
        }
    }
}

/// <summary>Nobody makes another copy in place of a damaged one.</summary>
internal sealed class LeavesDamageAlone : Mistake
{
    public override ISealedReplicas SealedCopies(ISealedReplicas right) => new Front(right);

    private sealed class Front(ISealedReplicas right) : SealedCopiesInFront(right)
    {
        public override ValueTask<SealedReplacement?> BeginReplacementAsync(SegmentId segment, CancellationToken cancellationToken) =>
            ValueTask.FromResult<SealedReplacement?>(null);
    }
}

/// <summary>Where the scrubber meets damage it takes the copy to end there.</summary>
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
