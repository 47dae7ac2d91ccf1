using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using Walrus.Broker.Node.Clustering;
using Walrus.Cluster;
using Walrus.Cluster.Coordinators;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Cluster.Schedules;
using Walrus.Protocol;

namespace Walrus.Broker.Telemetry;

/// <summary>
/// Exports topic end offsets, consumer lag and transaction age. Each node reports only the partitions that it leads and the groups and
/// transactions that it coordinates, so the values can be combined across nodes. Computing lag requires queries to other nodes, so the
/// exported lag is the value cached by the last <see cref="RefreshAsync"/>.
/// </summary>
internal sealed class ConsumerProbe
{
    /// <summary>
    /// Maximum number of topics, and of consumer groups, that get their own label value in <c>/metrics</c>. The oldest topics and the
    /// groups with the most lag are chosen.
    /// </summary>
    public const int NamesInMetricsMax = 1_000;

    /// <summary>Timeout for collecting consumer lag during a scrape, after which cached values are used.</summary>
    public static readonly TimeSpan MetricsPatience = TimeSpan.FromSeconds(2);

    /// <summary>The label for all topics beyond the cardinality limit. It is not a valid topic name.</summary>
    private const string Others = "(other topics)";

    private readonly Lock _gate = new();
    private readonly ClusterNodeHandle _cluster;
    private readonly TimeProvider _time;
    private volatile IReadOnlyList<Measurement<long>> _lags = [];
    private Dictionary<PartitionId, (Offset Offset, bool IsCurrent)> _ends = [];
    private Task _refreshing = Task.CompletedTask;
    private long? _refreshedAt;

    public ConsumerProbe(Meter meter, ClusterNodeHandle cluster, TimeProvider time)
    {
        _cluster = cluster;
        _time = time;
        meter.CreateObservableGauge(
            "walrus.topic.end.offset", Ends, "{entries}", "Sum of the log end offsets of the partitions that this node leads, by topic.");
        meter.CreateObservableCounter(
            "walrus.topic.records", Records, "{entries}", "Records committed while this node led their partition, by topic.");
        meter.CreateObservableGauge(
            "walrus.group.lag", Lags, "{entries}", "Consumer lag in records, by group and topic, reported by the group's coordinator.");
        meter.CreateObservableCounter(
            "walrus.dead.letters", DeadLetters, "{entries}", "Rejected and exhausted records of work queues, by outcome.");
        meter.CreateObservableGauge(
            "walrus.transaction.oldest.age", OldestAge, "s", "Age of the oldest unfinished transaction that this node coordinates, or 0.");
        meter.CreateObservableGauge(
            "walrus.schedule.pending", () => Schedules(static one => one.Pending), "{entries}", "Undelivered records, by schedule topic.");
        meter.CreateObservableGauge(
            "walrus.schedule.overdue", () => Schedules(static one => one.OverdueMs / 1000.0), "s", "Age of the most overdue record, or 0.");
    }

    /// <summary>Recomputes the lag of the local groups. Concurrent callers share one refresh.</summary>
    public Task RefreshAsync()
    {
        lock (_gate)
        {
            return _refreshing = _refreshing.IsCompleted ? LookAsync() : _refreshing;
        }
    }

    private IEnumerable<Measurement<long>> DeadLetters()
    {
        DeadLetterCounts counts = _cluster.Part?.Data.DeadLetters ?? new();
        return [Of("written", counts.Written), Of("dropped", counts.Dropped), Of("failed", counts.Failed)];

        static Measurement<long> Of(string outcome, long count) => new(count, KeyValuePair.Create<string, object?>("outcome", outcome));
    }

    /// <summary>Keeps the highest values, so that the limit on labels cannot hide an overdue topic.</summary>
    private IEnumerable<Measurement<double>> Schedules(Func<ScheduleDocument, double> valueOf) => _cluster.Part is not { } runtime ? [] : (
        from schedulers in runtime.Data.Schedulers.ByTopic()
        let name = runtime.View.State.FindTopic(schedulers.Key)?.Name.Value
        where name is not null
        let value = valueOf(ScheduleQueries.Sum([.. schedulers.Select(runtime.Data.Schedulers.Describe)]))
        orderby value descending
        select new Measurement<double>(value, KeyValuePair.Create<string, object?>("topic", name))).Take(NamesInMetricsMax);

    private double OldestAge()
    {
        long now = _time.GetUtcNow().ToUnixTimeMilliseconds();
        long oldest = _cluster.Part?.Data.Transactions.Coordinators.Unfinished.Min(static state => (long?)state.StartTime) ?? now;
        return Math.Max(0, now - oldest) / 1000.0;
    }

    private IEnumerable<Measurement<long>> Ends()
    {
        if (_cluster.Part is not { } runtime)
        {
            return [];
        }

        ClusterMetadata state = runtime.View.State;
        return runtime.Data.Segments.LedEnds
            .GroupBy(static led => led.Partition.Topic, static led => led.End.Value)
            .OrderBy(static topic => topic.Key)
            .Select(topic => (state.FindTopic(topic.Key)?.Name, End: topic.Sum()))
            .Where(static topic => topic.Name is { IsReserved: false })
            .Select(static (topic, index) => (Name: index < NamesInMetricsMax ? topic.Name!.Value.Value : Others, topic.End))
            .GroupBy(static topic => topic.Name, static topic => topic.End, StringComparer.Ordinal)
            .Select(static topic => new Measurement<long>(topic.Sum(), KeyValuePair.Create<string, object?>("topic", topic.Key)));
    }

    /// <summary>Has no series for <see cref="Others"/>, because a sum over a changing set of topics can decrease.</summary>
    private IEnumerable<Measurement<long>> Records()
    {
        if (_cluster.Part is not { } runtime)
        {
            return [];
        }

        IReadOnlyDictionary<TopicId, long> counts = runtime.Data.Segments.CountCommitted();
        return runtime.View.State.Topics.Values
            .Where(static topic => !topic.Name.IsReserved)
            .Take(NamesInMetricsMax)
            .Select(topic =>
                new Measurement<long>(counts.GetValueOrDefault(topic.Id), KeyValuePair.Create<string, object?>("topic", topic.Name.Value)));
    }

    private IReadOnlyList<Measurement<long>> Lags()
    {
        if (_refreshedAt is not { } at || _time.GetElapsedTime(at) > MetricsPatience)
        {
            _ = RefreshAsync();
        }

        return _lags;
    }

    private async Task LookAsync()
    {
        if (_cluster.Part is not { } runtime)
        {
            return;
        }

        ClusterMetadata state = runtime.View.State;
        Dictionary<PartitionId, (Offset Offset, bool IsCurrent)> ends = [];
        List<(string Group, string Topic, long Lag)> found = [];
        foreach (QueueProgressSummary group in runtime.Data.CoordinatedGroups)
        {
            if (state.FindTopic(group.Topic) is { } topic)
            {
                ImmutableDictionary<PartitionNumber, GroupPartitionProgress> places =
                    group.Places.ToImmutableDictionary(static place => place.Partition);
                IEnumerable<GroupPartitionProgress> all = topic.Partitions.Select(static (_, index) => new PartitionNumber(index))
                    .Select(number => places.GetValueOrDefault(number, new GroupPartitionProgress(number, Offset.Zero, 0, 0)));
                await AddAsync(group.Name.Value, queue: group.Name.Value, topic, all);
            }
        }

        foreach (KafkaGroupProgress group in
            runtime.Data.KafkaGroups.Serving.SelectMany(coordinator => KafkaGroupProgress.Of(coordinator.Records(), state)))
        {
            if (state.FindTopic(group.Topic) is { } topic)
            {
                await AddAsync(group.Group, queue: null, topic, group.Partitions);
            }
        }

        _lags = [.. LargestLags(found)];
        _ends = ends;
        _refreshedAt = _time.GetTimestamp();

        async Task AddAsync(string group, string? queue, TopicMetadata topic, IEnumerable<GroupPartitionProgress> places)
        {
            long lag = 0;
            foreach (GroupPartitionProgress place in places)
            {
                if (topic.Find(place.Partition) is not { } partition)
                {
                    continue;
                }

                PartitionId id = topic.PartitionId(place.Partition.Value);
                if (!ends.TryGetValue(id, out (Offset Offset, bool IsCurrent) end))
                {
                    ends[id] = end = await FindEndAsync(runtime, id, partition);
                }

                Offset position = Offset.Max(place.Position, partition.Start);
                Offset next = end.IsCurrent ? await runtime.Data.Committed.SkipHiddenAsync(id, position, end.Offset, queue) : position;
                lag += Math.Max(0, Math.Min(end.Offset - next, end.Offset - position - place.DoneAbove));
            }

            found.Add((group, topic.Name.Value, lag));
        }
    }

    /// <summary>
    /// Falls back to the highest end that this node knows. A missing series would read as no lag, on which an autoscaler stops the workers.
    /// </summary>
    private async Task<(Offset Offset, bool IsCurrent)> FindEndAsync(ClusterNode runtime, PartitionId id, PartitionMetadata partition) =>
        !PartitionReplicas.IsOffline(runtime.View, partition) && await runtime.Data.Ends.FindAsync(id, CancellationToken.None) is { } end
            ? (end, true)
            : (Offset.Max(_ends.GetValueOrDefault(id).Offset, partition.Last.Base), false);

    private static IEnumerable<Measurement<long>> LargestLags(List<(string Group, string Topic, long Lag)> lags) =>
        lags.GroupBy(static group => (group.Group, group.Topic), static group => group.Lag)
            .Select(static group => (group.Key, Lag: group.Sum()))
            .OrderByDescending(static group => group.Lag)
            .Take(NamesInMetricsMax)
            .Select(static group => new Measurement<long>(
                group.Lag,
                KeyValuePair.Create<string, object?>("group", group.Key.Group),
                KeyValuePair.Create<string, object?>("topic", group.Key.Topic)));
}
