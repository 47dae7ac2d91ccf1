using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>Writes the dead letters of the queues that this node coordinates.</summary>
internal sealed partial class DeadLetterWriter(
    IClusterView view, LogServices services, Func<RecordMover> newMover, DeadLetterCounts counts, TimeProvider time, ILogger log)
    : ILetterSink
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(10);

    private long _droppedLoggedAt;
    private long _failedLoggedAt;

    /// <summary>Called after letters have been appended.</summary>
    public Action? Written { get; set; }

    public required LetterTopics Topics { get; init; }

    public required LetterRepublisher Republisher { get; init; }

    public async ValueTask<ProducerId?> AllocateProducerAsync()
    {
        Result<ProducerId> allocated = await services.Produce.AllocateProducerIdAsync();
        return allocated.Error is null ? allocated.Value : null;
    }

    public async Task<LetterBatch?> PrepareAsync(QueueKey group, PartitionNumber partition, ImmutableArray<FailedDelivery> records)
    {
        // With stale configs, records would be dropped although the group keeps them.
        if (!await services.Lookup.TryCatchUpAsync() || view.State.FindTopic(group.Topic) is not { } source)
        {
            return null;
        }

        if (LetterGroups.Contains(group.Name))
        {
            return await Republisher.PrepareAsync(new PartitionId(group.Topic, partition), group.Name, records);
        }

        if (view.State.Queues.Of(group.Name.Value).DropsFailed)
        {
            counts.Add(dropped: records.Length);
            if (IsDue(ref _droppedLoggedAt))
            {
                LogDropped(log, group.Name, records.Length, source.Name, partition, records[0].Offset);
            }

            return new LettersToDrop([.. records.Select(static record => record.Offset)]);
        }

        Result<TopicMetadata> target = await FindTargetAsync(source, group.Name.Value);
        Result<List<Entry>> letters = target.Error ?? await ReadAsync(source, partition, group.Name, records);
        if (letters.Error is { } error)
        {
            ReportFailure(source, group.Name, records.Length, error);
            return null;
        }

        return new LettersToWrite([.. records.Take(letters.Value.Count).Select(static record => record.Offset)], AppendAsync);

        async Task<bool> AppendAsync(LetterStamp? stamp)
        {
            int number = partition.Value % target.Value.Partitions.Length;
            if (await newMover().AppendAsync(target.Value, number, letters.Value, stamp) is { Error: { } unwritten })
            {
                ReportFailure(source, group.Name, letters.Value.Count, unwritten);
                return false;
            }

            counts.Add(letters.Value.Count);
            Written?.Invoke();
            return true;
        }
    }

    /// <summary>Creates the default topic, also again after its deletion.</summary>
    private async ValueTask<Result<TopicMetadata>> FindTargetAsync(TopicMetadata source, string group)
    {
        QueueSettings settings = view.State.Queues.Of(group);
        TopicName name = LetterTopics.NameOf(settings, group);
        if (name == source.Name)
        {
            return BrokerError.Invalid("the group reads its own dead-letter topic: read it with another group");
        }

        string? problem = QueueConfigService.FindDeadLetterProblem(view.State, name);
        if (problem is not null && name != LetterTopics.DefaultOf(group))
        {
            return BrokerError.Invalid(problem);
        }

        if ((problem is not null || settings.DeadLetterTopic is null) && await Topics.UseDefaultAsync(group) is { } error)
        {
            return error;
        }

        // An operator may have named another topic meanwhile.
        bool isCurrent = view.State.Queues.Of(group).DeadLetterTopic == name;
        return isCurrent && view.State.FindTopic(name) is { } topic ? topic : BrokerError.Unavailable("the group's configs have changed");
    }

    /// <summary>Returns the letters of the first records.</summary>
    private async Task<Result<List<Entry>>> ReadAsync(
        TopicMetadata source, PartitionNumber partition, CursorName group, ImmutableArray<FailedDelivery> failures)
    {
        RecordMover mover = newMover();
        bool copies = view.State.Queues.Of(group.Value).IsOn(QueueConfig.CopiesRecords);
        List<Entry> letters = [];
        long bytes = 0;
        foreach (FailedDelivery failure in failures)
        {
            Result<Entry?> record = await mover.FindAsync(source.PartitionId(partition.Value), failure.Offset, group.Value);
            if (record.Error is not null)
            {
                return record.Error;
            }

            // A batch is measured with its copies, so that it still fits if it is repeated after a change of the configs.
            Entry whole = DeadLetterFormat.LetterOf(source.Name, partition.Value, group, failure, record.Value, copies: true);
            bytes += RecordMover.SizeOf(whole);
            if (bytes > RecordMover.BatchBytes && letters.Count > 0 && failure.Stamp is null)
            {
                break;
            }

            letters.Add(copies ? whole : DeadLetterFormat.LetterOf(source.Name, partition.Value, group, failure, record.Value, copies));
        }

        return letters;
    }

    private void ReportFailure(TopicMetadata source, CursorName group, int records, BrokerError error)
    {
        counts.Add(failed: records);
        if (IsDue(ref _failedLoggedAt))
        {
            LogFailed(log, group, source.Name, LetterTopics.NameOf(view.State.Queues.Of(group.Value), group.Value), error.Message);
        }
    }

    private bool IsDue(ref long loggedAt)
    {
        long last = Volatile.Read(ref loggedAt);
        return (last == 0 || time.GetElapsedTime(last) >= LogInterval)
            && Interlocked.CompareExchange(ref loggedAt, time.GetTimestamp(), last) == last;
    }

    [LoggerMessage(
        2310, LogLevel.Warning, "Group {Group} cannot write the dead letters of topic {Topic} to {Target}, and retries: {Reason}")]
    private static partial void LogFailed(ILogger logger, CursorName group, TopicName topic, TopicName target, string reason);

    [LoggerMessage(
        2311,
        LogLevel.Warning,
        "Group {Group} dropped {Count} failed records of {Topic}/{Partition}, the first at offset {Offset}. To keep such records, set "
            + "walrus.share.failed.records=keep")]
    private static partial void LogDropped(
        ILogger logger, CursorName group, int count, TopicName topic, PartitionNumber partition, Offset offset);
}
