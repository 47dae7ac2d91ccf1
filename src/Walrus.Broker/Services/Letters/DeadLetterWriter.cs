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
    IClusterView view, TopicLookup topics, Func<RecordMover> newMover, DeadLetterCounts counts, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(10);

    private long _droppedLoggedAt;
    private long _failedLoggedAt;

    /// <summary>Called after letters have been appended.</summary>
    public Action? Written { get; set; }

    /// <inheritdoc cref="DeadLetterSink"/>
    public async Task<IReadOnlyList<Offset>> WriteAsync(QueueKey key, PartitionNumber partition, ImmutableArray<FailedDelivery> failures)
    {
        // With stale configs, records would be dropped although the group has a dead-letter topic.
        bool isCurrent = await topics.TryCatchUpAsync();
        ClusterMetadata state = view.State;
        if (!isCurrent || state.FindTopic(key.Topic) is not { } source)
        {
            return [];
        }

        QueueSettings settings = state.Queues.Of(key.Name.Value);
        if (settings.DeadLetterTopic is not { } target)
        {
            counts.Add(dropped: failures.Length);
            if (IsDue(ref _droppedLoggedAt))
            {
                LogDropped(log, key.Name, failures.Length, source.Name, partition, failures[0].Offset);
            }

            return [.. failures.Select(static failure => failure.Offset)];
        }

        string? problem = target == source.Name ? "the group reads its own dead-letter topic: read it with another group"
            : QueueConfigService.FindDeadLetterProblem(state, target);
        (RecordMover mover, bool copies) = (newMover(), settings.IsOn(QueueConfig.CopiesRecords));
        List<Task<BrokerError?>> appends = [];
        foreach (FailedDelivery failure in failures.TakeWhile(_ => problem is null))
        {
            await mover.WaitForCapacityAsync();
            Result<Entry?> record = await mover.FindAsync(source.PartitionId(partition.Value), failure.Offset);
            problem = record.Error?.Message;
            if (problem is null)
            {
                Entry letter = DeadLetterFormat.LetterOf(source.Name, partition.Value, key.Name, failure, record.Value, copies);
                appends.Add(mover.AppendAsync(state.FindTopic(target)!, partition.Value, letter));
            }
        }

        BrokerError?[] errors = await Task.WhenAll(appends);
        Offset[] written = [.. failures.Zip(errors).Where(static one => one.Second is null).Select(static one => one.First.Offset)];
        counts.Add(written.Length, failed: failures.Length - written.Length);
        if (written.Length > 0)
        {
            Written?.Invoke();
        }

        if ((problem ?? errors.OfType<BrokerError>().FirstOrDefault()?.Message) is { } reason && IsDue(ref _failedLoggedAt))
        {
            LogFailed(log, key.Name, source.Name, target, reason);
        }

        return written;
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
            + "errors.deadletterqueue.topic.name")]
    private static partial void LogDropped(
        ILogger logger, CursorName group, int count, TopicName topic, PartitionNumber partition, Offset offset);
}
