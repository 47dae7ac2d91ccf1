using Walrus.Cluster;
using Walrus.Cluster.Metadata;

namespace Walrus.Simulation.Cluster;

/// <summary>Changes the facts about a node's open segments that the rollover policy receives.</summary>
internal sealed class ChangedLedSegments(ILedSegments led, Func<OpenSegmentFacts, OpenSegmentFacts> change) : ILedSegments
{
    public IReadOnlyCollection<OpenSegmentFacts> Open => [.. led.Open.Select(change)];

    public ValueTask<Offset?> DrainAsync(SegmentId segment, SegmentEpoch epoch, CancellationToken cancellationToken) =>
        led.DrainAsync(segment, epoch, cancellationToken);

    public void Reopen(SegmentId segment) => led.Reopen(segment);
}
