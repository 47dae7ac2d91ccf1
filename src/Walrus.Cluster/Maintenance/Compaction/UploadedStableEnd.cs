using Walrus.Cluster.Metadata;

namespace Walrus.Cluster;

/// <summary>
/// Tracks the offset below which every transaction of a tiered partition has its marker in the object store. Compaction must stop there.
/// It turns committed records into plain ones, so a rebuild could no longer abort a transaction of which it has only the first records.
/// </summary>
internal readonly record struct UploadedStableEnd
{
    /// <summary>A lower bound of that offset.</summary>
    public Offset Value { get; private init; }

    /// <summary>An observation whose log end is not uploaded yet.</summary>
    private (Offset StableEnd, Offset LogEnd)? Waiting { get; init; }

    /// <summary>
    /// Adds an observation of the leader. It must read <paramref name="logEnd"/> after <paramref name="stableEnd"/>: the transactions
    /// below the stable end then have their markers below the log end.
    /// </summary>
    public UploadedStableEnd Observe(PartitionMetadata partition, Offset stableEnd, Offset logEnd)
    {
        Offset uploaded = Offset.Max((PartitionTiers.Of(partition).Pending.FirstOrDefault() ?? partition.Last).Base, partition.Start);
        if (logEnd <= uploaded)
        {
            return new UploadedStableEnd { Value = Offset.Max(Value, stableEnd) };
        }

        if (Waiting is { } earlier && earlier.LogEnd <= uploaded)
        {
            return new UploadedStableEnd { Value = Offset.Max(Value, earlier.StableEnd), Waiting = (stableEnd, logEnd) };
        }

        // Keep an observation of a sealed segment. Under constant writes, the newest one is never uploaded.
        return Waiting?.LogEnd <= partition.Last.Base ? this : this with { Waiting = (stableEnd, logEnd) };
    }
}
