using Walrus.Broker.Node.KafkaGroups;
using Walrus.Broker.Node.Transactions;
using Walrus.Broker.Results;
using Walrus.Cluster;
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

    private static readonly BrokerError NeedsLevel =
        BrokerError.Invalid("consistent backups need format level 3: run `walrus-cli cluster level 3`");

    public async ValueTask<Result<BackupCutDocument>> TakeAsync()
    {
        // The first reading holds no commits. It keeps an unavailable partition from delaying producers, and sizes the lease.
        long began = time.GetTimestamp();
        Result<BackupCutDocument> cut = await ReadEndsAsync();
        if ((cut.Error ?? await CheckLevelAsync()) is { } error)
        {
            return error;
        }

        if (view.State.FindTopic(TransactionTopic.Name) is not { Partitions.Length: var coordinators })
        {
            return cut;
        }

        (Guid id, TimeSpan lease) = (Guid.NewGuid(), LeaseMin + (4 * time.GetElapsedTime(began)));
        cut = await SendToAllAsync(coordinators, partition => new HoldCommits(partition, id, lease)) ?? await ReadEndsAsync();
        BrokerError? interrupted = await SendToAllAsync(coordinators, partition => new ReleaseCommits(partition, id));
        return cut.Error ?? interrupted ?? cut;
    }

    public async ValueTask<BrokerError?> PauseCompactionAsync(int durationMs)
    {
        BrokerError? error = durationMs is < 0 or > CompactionPause.DurationMsMax
            ? BrokerError.Invalid($"invalid request: duration_ms must be from 0 to {CompactionPause.DurationMsMax}")
            : await CheckLevelAsync();
        if (error is null)
        {
            await pause.BroadcastAsync(durationMs);
        }

        return error;
    }

    /// <summary>Catches up with the metadata leader, and checks that all nodes know the requests of this service.</summary>
    private async ValueTask<BrokerError?> CheckLevelAsync() =>
        await log.Lookup.CatchUpAsync() ?? (view.State.Level < FormatLevel.Three ? NeedsLevel : null);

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
        return groupLog.Error ?? (await ReadEndsAsync(static topic => !topic.IsInternal)).Map(topics => new BackupCutDocument(
            [.. groupLog.Value.SelectMany(static topic => topic.Partitions).Select(static partition => partition.End)], topics));
    }

    private async Task<Result<TopicCutDocument[]>> ReadEndsAsync(Func<TopicMetadata, bool> includes)
    {
        if (await log.Lookup.CatchUpAsync() is { } stale)
        {
            return stale;
        }

        List<(TopicId Topic, PartitionCutDocument Cut)> found = [];
        foreach ((TopicMetadata Topic, PartitionId Id)[] chunk in view.State.Topics.Values.Where(includes)
            .SelectMany(static topic => topic.Partitions.Select((_, number) => (topic, topic.PartitionId(number))))
            .GroupBy(static partition => partition.topic.IsSchedule).OrderByDescending(static same => same.Key)
            .SelectMany(static same => same.Chunk(PartitionsAtOnce)))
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
