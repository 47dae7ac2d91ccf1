using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Backup;

/// <summary>The state that a backup copies: the metadata, the consumer offsets, and each partition's offset range, by topic ID.</summary>
internal sealed record ClusterCut(
    SavedClusterDocument Cluster, PositionsDocument Positions, IReadOnlyDictionary<long, IReadOnlyList<PartitionCutDocument>> Topics)
{
    /// <summary>When the end offsets were requested.</summary>
    public required DateTimeOffset Time { get; init; }

    /// <summary>True if a consumer had yet to read records that were in the cut, and are below <paramref name="start"/>.</summary>
    public bool HasUnreadBelow(long topic, int partition, long start)
    {
        var cut = Topics[topic][partition];
        return start > cut.Start && Positions.KafkaGroups.Select(static item => (item.Id, item.Partition, item.Position))
            .Concat(Positions.Groups.Select(static item => (item.Id, item.Partition, item.Position)))
            .Concat(Positions.Cursors.Select(static item => (item.Id, item.Partition, item.Position)))
            .Any(at => at.Id == topic && at.Partition == partition && at.Position >= cut.Start && at.Position < Math.Min(start, cut.End));
    }
}

/// <summary>Takes a <see cref="ClusterCut"/>. Consumer offsets are read before end offsets, so none points past the records.</summary>
internal sealed class ClusterCutReader(RetryingClient retrying, TimeProvider time)
{
    public async Task<ClusterCut> ReadAsync(CancellationToken cancellationToken)
    {
        var cluster = await retrying.RetryAsync(client => client.SaveAsync(cancellationToken), cancellationToken);
        var shards = new List<PositionsDocument>();
        while (shards.Count < cluster.Shares)
        {
            shards.Add(await retrying.RetryAsync(client => client.SavePositionsAsync(shards.Count, cancellationToken), cancellationToken));
        }

        var positions = PositionsDocument.Concat(shards);

        // The first shard has the queue configs. Kafka groups are read again at the cut.
        var native = positions with { KafkaGroups = [], GroupConfigs = shards.FirstOrDefault()?.GroupConfigs };
        return await retrying.RetryAsync(client => ReadAtomicAsync(client, cluster, native, cancellationToken), cancellationToken);
    }

    /// <summary>A failed request restarts the whole method, because the group log may no longer reach back to the cut.</summary>
    private async Task<ClusterCut> ReadAtomicAsync(
        WalrusClient client, SavedClusterDocument before, PositionsDocument native, CancellationToken cancellationToken)
    {
        var began = time.GetUtcNow();
        var cut = await client.BackupCutAsync(cancellationToken);
        List<PositionsDocument> shards = [native];
        foreach (var (partition, end) in cut.GroupLogEnds.Index())
        {
            shards.Add(await client.BackupOffsetsAsync(new BackupOffsetsRequest(partition, end), cancellationToken));
        }

        var topics = cut.Topics.ToDictionary(static topic => topic.Id, static topic => topic.Partitions);
        var cluster = await client.SaveAsync(cancellationToken);

        // A topic that was deleted since the cut stays in the list, so that the backup reports it.
        cluster = cluster with { Topics = [.. cluster.Topics.UnionBy(before.Topics, static topic => topic.Id)] };
        return new ClusterCut(cluster, PositionsDocument.Concat(shards), topics) { Time = began };
    }
}
