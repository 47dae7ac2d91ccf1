using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>The rollover monitor's interface to the segments that this node leads.</summary>
public interface ILedSegments
{
    /// <summary>The open segments that this node leads.</summary>
    IReadOnlyCollection<OpenSegmentFacts> Open { get; }

    /// <summary>
    /// Rejects new appends, waits until all records are committed and returns the final end offset. Returns null if this node is not the
    /// leader in <paramref name="epoch"/>. The segment stays closed until <see cref="Reopen"/>, even after cancellation.
    /// </summary>
    ValueTask<Offset?> DrainAsync(SegmentId segment, SegmentEpoch epoch, CancellationToken cancellationToken);

    /// <summary>Aborts a rollover and accepts appends again, if this node is still the leader.</summary>
    void Reopen(SegmentId segment);
}
