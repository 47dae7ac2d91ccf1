using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>Converts a partition's compaction state for DESCRIBE and the HTTP API.</summary>
internal static class CompactionMapper
{
    /// <summary>Returns null for a partition that neither is nor was compacted.</summary>
    public static CompactionDocument? Of(PartitionMetadata partition, bool isCompacted) =>
        !isCompacted && partition.Compaction.Last is null ? null : new CompactionDocument(partition.Compaction.CleanEnd.Value)
        {
            RunningOn = partition.PendingOutput is null ? null : partition.Compaction.Pending!.Worker.Node.Value,
            LastPass = partition.Compaction.Last is { } last
                ? new CompactionPassDocument(
                    last.Segment.Value,
                    last.FinishedAt.UnixMilliseconds,
                    (long)last.Duration.TotalMilliseconds,
                    last.Retained,
                    last.Removed)
                : null,
        };
}
