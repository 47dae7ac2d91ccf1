using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Coordinators;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;
using Walrus.Kafka.Transactions;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>Finds a consistent cut through all logs (docs/internals/decisions/0037-consistent-backups.md).</summary>
internal sealed class BackupCutService(
    IClusterView view, LogServices log, Func<TransactionPeerRequest, Task<TransactionResult>> send, CompactionPause pause,
    TimeProvider time)
{
    private const int PartitionsAtOnce = 256;

    private static readonly TimeSpan LeaseMin = TimeSpan.FromSeconds(3);

    public async ValueTask<Result<BackupCutDocument>> TakeAsync()
    {
        // The first reading holds no commits. It keeps an unavailable partition from delaying producers, and sizes the lease.
        long began = time.GetTimestamp();
        Result<BackupCutDocument> cut = await ReadEndsAsync();
        if (cut.Error is not null)
        {
            return cut.Error;
        }

        if (await log.Lookup.CatchUpAsync() is { } error)
        {
            return error;
        }

        if (view.State.FindTopic(TransactionTopic.Name) is not { Partitions.Length: var coordinators })
        {
            return cut;
        }

        Guid id = Guid.NewGuid();
        TimeSpan lease = LeaseMin + (4 * time.GetElapsedTime(began));
        BrokerError? notHeld = await SendToAllAsync(coordinators, partition => new HoldCommits(partition, id, lease));
        if (notHeld is null)
        {
            cut = await ReadEndsAsync();
        }

        // Release after a failure too, because some coordinators may hold their commits.
        BrokerError? interrupted = await SendToAllAsync(coordinators, partition => new ReleaseCommits(partition, id));
        BrokerError? failure = notHeld ?? cut.Error ?? interrupted;
        return failure is null ? cut : failure;
    }

    public async ValueTask<BrokerError?> PauseCompactionAsync(int durationMs)
    {
        if (durationMs is < 0 or > CompactionPause.DurationMsMax)
        {
            return BrokerError.Invalid($"invalid request: duration_ms must be from 0 to {CompactionPause.DurationMsMax}");
        }

        if (await log.Lookup.CatchUpAsync() is { } error)
        {
            return error;
        }

        await pause.BroadcastAsync(durationMs);
        return null;
    }

    private async Task<BrokerError?> SendToAllAsync(int coordinators, Func<int, PartitionRequest> request)
    {
        TransactionResult[] results = await Task.WhenAll(Enumerable.Range(0, coordinators).Select(partition => send(request(partition))));
        return results.FirstOrDefault(static result => result.Error != KafkaError.None)?.Error switch
        {
            null => null,
            KafkaError.ConcurrentTransactions => BrokerError.Unavailable("another backup is recording the end offsets; retry later"),
            KafkaError.RequestTimedOut => BrokerError.Unavailable("recording the end offsets took too long; retry later"),
            _ => BrokerError.Unavailable("a transaction coordinator is unavailable or has moved; retry later"),
        };
    }

    /// <summary>
    /// Reads the group log first, so that the cut has every record that was written before an offset commit in the cut. Schedule topics
    /// precede their targets for the same reason: a checkpoint follows the records that it marks as delivered.
    /// </summary>
    private async Task<Result<BackupCutDocument>> ReadEndsAsync()
    {
        Result<TopicCutDocument[]> groupLog = await ReadEndsAsync(static topic => topic.Name == GroupTopic.Name);
        if (groupLog.Error is not null)
        {
            return groupLog.Error;
        }

        Result<TopicCutDocument[]> topics = await ReadEndsAsync(static topic => !topic.IsInternal);
        if (topics.Error is not null)
        {
            return topics.Error;
        }

        return new BackupCutDocument(
            [.. groupLog.Value.SelectMany(static topic => topic.Partitions).Select(static partition => partition.End)], topics.Value);
    }

    private async Task<Result<TopicCutDocument[]>> ReadEndsAsync(Func<TopicMetadata, bool> includes)
    {
        if (await log.Lookup.CatchUpAsync() is { } stale)
        {
            return stale;
        }

        List<(TopicId Topic, PartitionCutDocument Cut)> found = [];
        IEnumerable<(TopicMetadata Topic, PartitionId Id)[]> chunks = view.State.Topics.Values
            .Where(includes)
            .SelectMany(static topic => topic.Partitions.Select((_, number) => (topic, topic.PartitionId(number))))
            .GroupBy(static partition => partition.topic.IsSchedule)
            .OrderByDescending(static same => same.Key)
            .SelectMany(static same => same.Chunk(PartitionsAtOnce));
        foreach ((TopicMetadata Topic, PartitionId Id)[] chunk in chunks)
        {
            ConfirmedPartition?[] ends = await Task.WhenAll(chunk.Select(partition =>
                log.Fetch.ConfirmAsync(partition.Id, CancellationToken.None, needsStable: !partition.Topic.IsInternal).AsTask()));
            foreach (((_, PartitionId id), ConfirmedPartition? confirmed) in chunk.Zip(ends))
            {
                if (confirmed is { Metadata.Start: var start, HighWatermark: var end, StableEnd: var stable })
                {
                    found.Add((id.Topic, new PartitionCutDocument(start.Value, (stable ?? start).Value, Offset.Max(start, end).Value)));
                }
                else if (view.State.FindTopic(id.Topic) is not null)
                {
                    return BrokerError.Unavailable($"{view.State.NameOf(id)} has no leader that confirms its end offset; retry later");
                }
            }
        }

        return found.GroupBy(static partition => partition.Topic, static partition => partition.Cut)
            .Where(topic => view.State.FindTopic(topic.Key) is not null)
            .Select(static topic => new TopicCutDocument(topic.Key.Value, [.. topic]))
            .ToArray();
    }
}
