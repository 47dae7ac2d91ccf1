using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Backup;

/// <summary>The state that a backup copies: the metadata, the consumer offsets, and each partition's offset range, by topic ID.</summary>
internal sealed record ClusterCut(
    SavedClusterDocument Cluster, PositionsDocument Positions, IReadOnlyDictionary<long, IReadOnlyList<PartitionCutDocument>> Topics)
{
    /// <summary>When the end offsets were requested.</summary>
    public required DateTimeOffset Time { get; init; }

    /// <summary>True if all offset ranges are from one moment, which needs format level 3.</summary>
    public bool IsAtomic { get; init; }

    /// <summary>True if the cut can hold a part of a transaction.</summary>
    public bool MayTearTransactions { get; init; }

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
internal sealed class ClusterCutReader(RetryingClient retrying, TimeProvider time, Action<string> note)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan SilentWait = TimeSpan.FromSeconds(2);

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
        return cluster.Level >= FormatLevel.Three.Value
            ? await retrying.RetryAsync(client => ReadAtomicAsync(client, cluster, native, cancellationToken), cancellationToken)
            : await ReadByTopicAsync(positions, cancellationToken);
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
        return new ClusterCut(cluster, PositionsDocument.Concat(shards), topics) { Time = began, IsAtomic = true };
    }

    private async Task<ClusterCut> ReadByTopicAsync(PositionsDocument positions, CancellationToken cancellationToken)
    {
        var began = time.GetUtcNow();
        var cluster = await retrying.RetryAsync(client => client.SaveAsync(cancellationToken), cancellationToken);
        var topics = new Dictionary<long, IReadOnlyList<PartitionCutDocument>>();
        var hasTransactions = false;
        foreach (var topic in cluster.Topics)
        {
            if (await WaitUntilStableAsync(topic, cancellationToken) is { } state)
            {
                hasTransactions |= state.HasTransactions;
                topics[topic.Id] =
                [
                    .. from partition in state.Partitions
                       let end = Math.Max(partition.ReadableEnd!.Value, partition.StartOffset)
                       select new PartitionCutDocument(partition.StartOffset, end, end),
                ];
            }
        }

        return new ClusterCut(cluster, positions, topics) { Time = began, MayTearTransactions = hasTransactions };
    }

    private async Task<TimeSpan> FindLongestTimeoutAsync(SavedTopicDocument topic, CancellationToken cancellationToken)
    {
        var open = await retrying.RetryAsync(client => client.ListTransactionsAsync(request: null, cancellationToken), cancellationToken);
        var timeouts = from transaction in open
                       where transaction.Topics.Any(written => written.Topic == topic.Name)
                       select transaction.TimeoutMs;
        return TimeSpan.FromMilliseconds(timeouts.DefaultIfEmpty().Max());
    }

    /// <summary>Waits until no open transaction hides a record that the topic has now. Returns null if the topic is deleted.</summary>
    private async Task<TopicState?> WaitUntilStableAsync(SavedTopicDocument topic, CancellationToken cancellationToken)
    {
        var (began, isReported, timeout) = (time.GetTimestamp(), false, ProducerLimits.TransactionAbandonedAfter);
        for (TopicState? first = null; await FindAsync(topic, cancellationToken) is { } state;)
        {
            first ??= state;
            var (open, _) = state.Partitions.Zip(first.Partitions).FirstOrDefault(static at => at.First.StableOffset < at.Second.EndOffset);
            if (open is null)
            {
                return state;
            }

            var subject = $"the open transaction at offset {open.StableOffset} of partition {open.Partition} of topic '{topic.Name}'";
            if (time.GetElapsedTime(began) > timeout)
            {
                timeout = await FindLongestTimeoutAsync(topic, cancellationToken) + ProducerLimits.TransactionAbandonedAfter;
            }

            if (time.GetElapsedTime(began) > timeout)
            {
                throw new BackupException($"{subject} did not end: see `transactions list`; earlier backups are unchanged");
            }

            if (!isReported && time.GetElapsedTime(began) >= SilentWait)
            {
                isReported = true;
                note($"waiting for {subject}");
            }

            await Task.Delay(PollInterval, time, cancellationToken);
        }

        return null;
    }

    private async Task<TopicState?> FindAsync(SavedTopicDocument topic, CancellationToken cancellationToken)
    {
        try
        {
            var state = await retrying.RetryAsync(client => client.KnownStateAsync(topic.Name, cancellationToken), cancellationToken);
            return state.Id.Value == topic.Id ? state : null;
        }
        catch (UnknownTopicException)
        {
            return null;
        }
    }
}
