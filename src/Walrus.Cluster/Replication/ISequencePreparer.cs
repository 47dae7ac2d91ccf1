using Walrus.Cluster.Producers;
using Walrus.Cluster.Replication;

namespace Walrus.Cluster;

/// <summary>Recovers producer state for a segment leader before it accepts idempotent writes.</summary>
internal interface ISequencePreparer
{
    /// <summary>
    /// Starts recovery in the background, unless it is running. Calls <see cref="SegmentLeader.OpenSequences"/> on completion.
    /// </summary>
    void Prepare(SegmentLeader leader);

    /// <summary>
    /// Checks linearizably that sealing of the segment has not begun, so that no other leader exists. Returns null on timeout.
    /// </summary>
    ValueTask<bool?> IsStillOpenAsync(SegmentLeader leader);
}
