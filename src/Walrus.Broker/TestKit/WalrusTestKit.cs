using Microsoft.Extensions.DependencyInjection;
using Walrus.Broker.Hosting;
using Walrus.Broker.Results;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Protocol;

namespace Walrus.Broker;

/// <summary>Arranges and observes the data of an in-process broker or cluster. It needs no client and no grants.</summary>
public sealed class WalrusTestKit
{
    private const int AppendsInFlightMax = 500;

    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private readonly Func<NodeHost> _host;
    private readonly int _defaultPartitions;

    internal WalrusTestKit(Func<NodeHost> host, int defaultPartitions) => (_host, _defaultPartitions) = (host, defaultPartitions);

    private BrokerServices Services => _host().Services.GetRequiredService<Lazy<BrokerServices>>().Value;

    /// <summary>Produces text values without keys, like <see cref="SeedAsync(string, IEnumerable{WalrusRecord})"/>.</summary>
    public Task<IReadOnlyList<WalrusRecord>> SeedAsync(string topic, params IEnumerable<string> values) =>
        SeedAsync(topic, values.Select(static value => new WalrusRecord(null, value)));

    /// <summary>Produces records in order, and returns them with their partitions and offsets. Creates a missing topic.</summary>
    /// <exception cref="InvalidOperationException">A record was not acknowledged. Others may have been stored.</exception>
    public async Task<IReadOnlyList<WalrusRecord>> SeedAsync(string topic, params IEnumerable<WalrusRecord> records)
    {
        (BrokerServices services, TopicName name, string action) = (Services, new(topic), $"seed topic '{topic}'");
        Check(action, await services.Log.Topics.EnsureAsync(name, _defaultPartitions));
        TopicMetadata found = ValueOf(action, await services.Offsets.SelectAsync(name, partitions: null)).Topic;
        TestRecords writer = new(services);
        List<WalrusRecord> stored = [];
        foreach (WalrusRecord[] chunk in records.Chunk(AppendsInFlightMax))
        {
            List<PreparedBatch> batches = [];
            foreach (WalrusRecord record in chunk)
            {
                batches.Add(ValueOf(action, await writer.PrepareAsync(found, record)));
            }

            stored.AddRange(await Task.WhenAll(chunk.Zip(batches, AppendAsync)));
        }

        return stored;

        async Task<WalrusRecord> AppendAsync(WalrusRecord record, PreparedBatch batch)
        {
            RoutedAppend result = await services.Log.Produce.AppendBatchAsync(batch);
            Check(action, result.Outcome == RoutingOutcome.Acknowledged ? null : ProduceService.ErrorOf(name, result));
            return record with { Partition = batch.Partition.Number.Value, Offset = result.Offset.Value };
        }
    }

    /// <summary>Waits for committed records, and returns all that match so far, ordered by partition and offset.</summary>
    /// <param name="topic">The topic, which is read from its start. It need not exist yet.</param>
    /// <param name="predicate">Selects the records. Null selects all.</param>
    /// <param name="count">The least number of matching records.</param>
    /// <param name="timeout">The default is 30 seconds.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="TimeoutException">Too few records match. The message shows the last records.</exception>
    public async Task<IReadOnlyList<WalrusRecord>> WaitForRecordsAsync(
        string topic,
        Func<WalrusRecord, bool>? predicate = null,
        int count = 1,
        TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(count);
        RecordWatch watch = new(new TopicName(topic), predicate ?? (static _ => true));
        await PollAsync($"{count} matching record{(count == 1 ? "" : "s")}", topic, FindObstacleAsync, timeout, cancellationToken);
        return [.. watch.Matches.OrderBy(static record => record.Partition)];

        async Task<string?> FindObstacleAsync(BrokerServices services, TopicMetadata found)
        {
            string seen = await watch.ReadAsync(services, found, cancellationToken);
            return watch.Matches.Count >= count ? null : seen;
        }
    }

    /// <summary>Waits until a Kafka group or a native group has committed the offsets of all records in a topic.</summary>
    /// <param name="group">The group. It need not exist yet.</param>
    /// <param name="topic">The topic.</param>
    /// <param name="timeout">The default is 30 seconds.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="TimeoutException">The group still has lag. The message shows its offsets.</exception>
    public Task WaitForGroupAsync(string group, string topic, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        PollAsync(
            $"group '{group}' to catch up",
            topic,
            (services, found) => GroupWatch.FindLagAsync(services, group, found),
            timeout,
            cancellationToken);

    /// <summary>Delivers the pending scheduled records now, in the order of their due times, and waits until they are stored.</summary>
    /// <param name="topic">A schedule topic, or the target of some.</param>
    /// <param name="timeout">The default is 30 seconds.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="InvalidOperationException">The topic has no schedule.</exception>
    /// <exception cref="TimeoutException">Some records cannot be delivered. The message gives the reason.</exception>
    public async Task DeliverScheduledAsync(string topic, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        string action = $"deliver the scheduled records of topic '{topic}'";
        TopicMetadata[] schedules = Array.FindAll(
            ValueOf(action, await Services.Log.Topics.ListAsync()),
            one => one.Configuration.Extra.ScheduleTarget is { } target && (one.Name.Value == topic || target.Value == topic));
        Check(action, schedules is [] ? BrokerError.Invalid($"it has no schedule; create a topic with {ScheduleNames.Target}") : null);
        await Task.WhenAll(schedules.Select(schedule => PollAsync(
            "the pending records", schedule.Name.Value, static (node, one) => node.Schedules.FlushAsync(one), timeout, cancellationToken)));
    }

    /// <summary>
    /// Aborts open transactions, deletes all records, and deletes the Kafka groups without members. Topics, schemas and users stay, and
    /// offsets do not restart at 0, so running producers and consumers keep working.
    /// </summary>
    /// <exception cref="InvalidOperationException">A partition or a coordinator is unavailable.</exception>
    public async Task ResetAsync(CancellationToken cancellationToken = default)
    {
        const string Action = "reset the broker";
        BrokerServices services = Services;

        // The records go first, because an abort would release those behind the transaction to running consumers.
        foreach (TopicMetadata listed in ValueOf(Action, await services.Log.Topics.ListAsync()))
        {
            cancellationToken.ThrowIfCancellationRequested();
            (TopicMetadata topic, PartitionEnd?[] ends) = ValueOf(Action, await services.Log.Topics.DescribeAsync(listed.Name));
            Check(Action, ends.Contains(null)
                ? BrokerError.EndUnavailable
                : await services.RecordDeletion.DeleteAsync(topic, ends.Select(static end => end!.Value.HighWatermark.Value).Index()));
        }

        foreach (TransactionDocument open in
            ValueOf(Action, await services.Transactions.ListAsync(new(), static _ => true, static _ => false)).Transactions)
        {
            Check(Action, UnlessGone(await services.Transactions.AbortAsync(open.TransactionalId)));
        }

        foreach (GroupSummaryDocument group in ValueOf(Action, await services.ConsumerGroups.ListAsync(only: null, static _ => false)))
        {
            // A consumer may join meanwhile, which makes the request invalid.
            BrokerError? error = group.Members == 0 ? await services.ConsumerGroups.DeleteKafkaGroupAsync(group.Group) : null;
            Check(Action, error?.Code == BrokerErrorCode.Invalid ? null : UnlessGone(error));
        }

        static BrokerError? UnlessGone(BrokerError? error) => error?.Code == BrokerErrorCode.NotFound ? null : error;
    }

    private static T ValueOf<T>(string action, Result<T> result)
    {
        Check(action, result.Error);
        return result.Value;
    }

    private static void Check(string action, BrokerError? error)
    {
        if (error is not null)
        {
            throw new InvalidOperationException($"Cannot {action}: {error.Message}");
        }
    }

    /// <summary>Repeats a check until it returns no obstacle. The check runs at least once, so that a timeout has its result.</summary>
    private async Task PollAsync(
        string goal,
        string topic,
        Func<BrokerServices, TopicMetadata, Task<string?>> findObstacle,
        TimeSpan? timeout,
        CancellationToken cancellationToken)
    {
        (long start, TimeSpan limit) = (TimeProvider.System.GetTimestamp(), timeout ?? DefaultTimeout);
        while (await CheckAsync(Services) is { } obstacle)
        {
            if (limit != Timeout.InfiniteTimeSpan && TimeProvider.System.GetElapsedTime(start) >= limit)
            {
                throw new TimeoutException($"Waited {limit.TotalSeconds:0.###} s for {goal} in topic '{topic}'. {obstacle}");
            }

            await Task.Delay(PollInterval, TimeProvider.System, cancellationToken);
        }

        async Task<string?> CheckAsync(BrokerServices services)
        {
            Result<TopicMetadata[]> all = await services.Log.Topics.ListAsync();
            return all.Error?.Message ?? (all.Value.FirstOrDefault(one => one.Name.Value == topic) is { } found
                ? await findObstacle(services, found)
                : $"The topic does not exist. The topics are: {string.Join(", ", all.Value.Take(20).Select(static one => one.Name))}");
        }
    }
}
