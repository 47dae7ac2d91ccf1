using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Backup;

/// <summary>What the partitions of one cut share while they are copied.</summary>
internal sealed record BackupContext(
    RetryingClient Retrying, BackupStore Store, ICopyProgress Progress, CompactionLease Lease, ClusterCut Cut)
{
    /// <summary>True if the cluster's format level has hidden retries. An older broker rejects a request for them.</summary>
    public required bool HasRetries { get; init; }
}

/// <summary>A partition's current log start offset and segments, and the files that the backup location has of it.</summary>
internal sealed record PartitionLayout(long Start, DescribedPartitionDocument Described, IReadOnlyCollection<BackupRun> Files)
{
    /// <summary>The end offset of the segment that the last compaction pass wrote, or 0.</summary>
    public long CompactedEnd { get; private init; }

    /// <summary>Returns the layouts of a topic's partitions, by number.</summary>
    /// <exception cref="UnknownTopicException">The topic was deleted, and perhaps created again.</exception>
    public static async Task<PartitionLayout[]> ReadAsync(
        BackupContext context, SavedTopicDocument topic, CancellationToken cancellationToken)
    {
        var files = (await context.Store.FilesOfAsync(topic.Uuid, cancellationToken)).ToLookup(file => file.Partition, file => file.Run);

        // STATE comes second, so that it reflects every compaction pass and deletion that the segments do.
        var described = await context.Retrying.RetryAsync(client => client.DescribeAsync(topic.Name, cancellationToken), cancellationToken);
        var state = await context.Retrying.RetryAsync(client => client.KnownStateAsync(topic.Name, cancellationToken), cancellationToken);
        return state.Id.Value != topic.Id || described.Id != topic.Id
            ? throw new UnknownTopicException(topic.Name)
            :
            [
                .. state.Partitions.Zip(described.Partitions, (partition, segments) =>
                    new PartitionLayout(partition.StartOffset, segments, [.. files[partition.Partition]])
                    {
                        CompactedEnd = partition.CompactedEnd ?? 0,
                    }),
            ];
    }

    /// <summary>Returns the part of a cut that can still be copied.</summary>
    public PartitionCutDocument Adjust(PartitionCutDocument cut)
    {
        // A compacted segment is copied whole, because a prefix would lack the keys whose newest values follow it.
        var stable = Math.Max(cut.Stable, Math.Max(Start, CompactedEnd));
        return new PartitionCutDocument(Math.Max(cut.Start, Start), stable, Math.Max(cut.End, stable));
    }

    /// <summary>True if a segment that once had an offset still exists, and still covers that offset.</summary>
    public bool Has(int segment, long offset) =>
        offset >= Start && Described.Segments.LastOrDefault(item => item.Base <= offset)?.Segment == segment;
}
