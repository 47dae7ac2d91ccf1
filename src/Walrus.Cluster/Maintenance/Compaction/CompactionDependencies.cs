using Walrus.Cluster.Metadata;
using Walrus.Storage;

namespace Walrus.Cluster;

/// <summary>The components that log compaction uses.</summary>
internal sealed record CompactionDependencies(
    IClusterView View,
    IMetadataProposer Proposer,
    CommittedReader Reader,
    ISegmentReplicas Replicas,
    ISegmentPeers Peers,
    CompactionOptions Options,
    TimeProvider Time)
{
    /// <summary>
    /// The clock for computing the age of segments that exist only in the object store. If it is null, compaction treats their age as zero.
    /// </summary>
    public ClusterClock? Clock { get; init; }

    /// <summary>No pass starts while this pause is active.</summary>
    public CompactionPause? Pause { get; init; }

    public IoBudget? IoBudget { get; init; }

    public EntryTimestamp Now => new(Math.Max(Time.GetUtcNow().ToUnixTimeMilliseconds(), 0));

    /// <summary>Returns a partition's policy at this moment, or null if it is deleted or not compacted.</summary>
    public CompactionPolicy? PolicyOf(PartitionId id)
    {
        ClusterMetadata state = View.State;
        return state.FindTopic(id.Topic) is { } topic && state.Compacts(topic) && topic.Find(id.Number) is { } partition
            ? new CompactionPolicy(partition, CompactionSettings.Of(topic.Configuration.Extra), Options.MinAge, Now, !Options.DoubtsClock())
            {
                KeepsTombstones = topic.IsMirror,
                StableEnd =
                    state.HasTransactions() ? Replicas.FindStableEnd(new SegmentId(id, partition.Last.Number)) ?? Offset.Zero : null,
            }
            : null;
    }
}
