using Walrus.Cluster.Producers;
using Walrus.Cluster.Replication;

namespace Walrus.Cluster;

/// <summary>Finds out what a leader has to know of producers before it takes their batches.</summary>
internal interface ISequencePreparer
{
    /// <summary>Begins, unless it has begun; <see cref="SegmentLeader.OpenSequences"/> is called when it is known. Returns at once.</summary>
    void Prepare(SegmentLeader leader);

    /// <summary>
    /// Whether, at some moment after this call, no seal of the leader's segment had begun, so that no other leader can have acknowledged anything; null when
    /// that is not known in time. A linearizable read of the metadata, not of the local state.
    /// </summary>
    ValueTask<bool?> IsStillOpenAsync(SegmentLeader leader);
}
