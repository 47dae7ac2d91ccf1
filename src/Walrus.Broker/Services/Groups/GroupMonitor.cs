using Microsoft.Extensions.Logging;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Coordinators;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;

namespace Walrus.Broker.Services;

/// <summary>What a group has left to do in one topic.</summary>
/// <param name="Topic">The topic.</param>
/// <param name="Group">The group's name.</param>
/// <param name="IsKafka">True for a Kafka consumer group, and false for a native or share group.</param>
/// <param name="Oldest">The oldest unfinished record, or null if there is none.</param>
/// <param name="Letters">Null if the group has no dead-letter topic.</param>
internal sealed record GroupBacklog(TopicMetadata Topic, string Group, bool IsKafka, OldestRecord? Oldest, OpenLetters? Letters);

/// <summary>
/// Finds the backlog of the groups that this node coordinates, for metrics, <c>cluster status</c> and the console. It runs only when one of
/// them asks. What cannot be read keeps its previous value, because a missing value would end an alert. Thread-safe.
/// </summary>
internal sealed partial class GroupMonitor(
    IClusterView view, DataPlane data, QueueOperations queues, OldestRecords oldest, TimeProvider time, ILogger logger)
{
    private const double WarningFrom = 0.75;
    private const int WarningsMax = 5;

    private static readonly TimeSpan AgeMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LossShownFor = TimeSpan.FromHours(1);

    private readonly Lock _gate = new();
    private volatile Dictionary<(TopicId, string, bool), GroupBacklog> _backlogs = [];
    private Task _refreshing = Task.CompletedTask;
    private long? _refreshedAt;

    /// <summary>The result of the last refresh.</summary>
    public IReadOnlyCollection<GroupBacklog> Backlogs => _backlogs.Values;

    public OpenLetters? LettersOf(TopicId topic, string group) => _backlogs.GetValueOrDefault((topic, group, false))?.Letters;

    public UnfinishedStats UnfinishedOf(TopicId topic, string name, bool isKafka)
    {
        OldestRecord? first = _backlogs.GetValueOrDefault((topic, name, isKafka))?.Oldest;
        IEnumerable<long> lost =
            from loss in data.QueueLosses.Recent
            where !isKafka && loss.Queue.Topic == topic && loss.Queue.Name.Value == name && time.GetUtcNow() - loss.Time < LossShownFor
            select loss.Count;
        return new UnfinishedStats(first?.Time, first?.RetentionUsed >= WarningFrom, lost.Sum());
    }

    /// <summary>Starts a refresh unless the last one is recent. Concurrent callers share one.</summary>
    public Task RefreshAsync()
    {
        lock (_gate)
        {
            if (_refreshing.IsCompleted && !(_refreshedAt is { } at && time.GetElapsedTime(at) < AgeMax))
            {
                _refreshing = BackgroundWork.Start(FindAllAsync);
            }

            return _refreshing;
        }
    }

    /// <summary>Any node may notice the loss, but only the queue's coordinator counts it.</summary>
    public void ReportLostLetters(LetterQueue queue, long count)
    {
        if (data.OwnedGroups.Any(group => group.Topic == queue.Source.Id && group.Name.Value == queue.Group))
        {
            QueueKey letters = new(queue.Letters.Id, new CursorName(queue.Group));
            data.QueueLosses.AddDeleted(new QueueLoss(letters, count, time.GetUtcNow(), AreLetters: true));
            LogLettersLost(queue.Group, count, queue.Letters.Name);
        }
    }

    /// <summary>Each text continues the name of this node.</summary>
    public IEnumerable<string> FindWarnings()
    {
        IEnumerable<string> lost =
            from loss in data.QueueLosses.Recent
            let topic = view.State.FindTopic(loss.Queue.Topic)
            where topic is not null && time.GetUtcNow() - loss.Time < LossShownFor
            select Describe(loss, topic.Name);
        IEnumerable<string> records =
            from backlog in Backlogs
            where backlog.Oldest?.RetentionUsed >= WarningFrom
            orderby backlog.Oldest?.RetentionUsed descending
            select $"reports that retention will soon delete unfinished records of group {backlog.Group} in {backlog.Topic.Name}: "
                + "start or scale its consumers, raise the topic's retention, or delete the group if it is unused";
        IEnumerable<string> letters =
            from backlog in Backlogs
            where backlog.Letters?.Oldest?.RetentionUsed >= WarningFrom
            let topic = backlog.Letters!.Topic.Name
            select $"reports that retention will soon delete open dead letters of group {backlog.Group} in {topic}: retry or discard "
                + $"them, or run `walrus-cli topics configure {topic} retention.ms=-1 retention.bytes=-1`";
        IEnumerable<string> paused =
            from name in Backlogs.Where(static one => !one.IsKafka).Select(static one => one.Group).Distinct(StringComparer.Ordinal)
            where view.State.Queues.Of(name).IsPaused
            select $"reports that group {name} is paused: run `walrus-cli groups resume {name}` to continue its deliveries";
        return [.. lost, .. records.Take(WarningsMax), .. letters.Take(WarningsMax), .. paused.Take(WarningsMax)];
    }

    private static string Describe(QueueLoss loss, TopicName topic)
    {
        string what = loss.AreLetters ? "open dead letter" : "unfinished record";
        string plural = loss.Count == 1 ? "" : "s";
        string fix = loss.AreLetters ? "Close letters sooner" : "Keep its consumers running";
        return $"reports that group {loss.Queue.Name} has lost {loss.Count} {what}{plural} of {topic}: the cause is retention or "
            + $"DeleteRecords. {fix}, or raise the topic's retention";
    }

    private async Task FindAllAsync()
    {
        ClusterMetadata state = view.State;
        Dictionary<(TopicId, string, bool), GroupBacklog> found = [];
        foreach (QueueProgressSummary group in data.CoordinatedGroups)
        {
            if (state.FindTopic(group.Topic) is { } topic)
            {
                Dictionary<int, Offset> positions = group.Places.ToDictionary(static at => at.Partition.Value, static at => at.Position);
                IEnumerable<GroupPartitionProgress> all = Enumerable.Range(0, topic.Partitions.Length)
                    .Select(number => new GroupPartitionProgress(new PartitionNumber(number), positions.GetValueOrDefault(number), 0, 0));
                found[(topic.Id, group.Name.Value, false)] = await FindAsync(topic, group.Name.Value, isKafka: false, all);
            }
        }

        foreach (KafkaGroupProgress group in data.KafkaGroups.Serving.SelectMany(one => KafkaGroupProgress.Of(one.Records(), state)))
        {
            if (state.FindTopic(group.Topic) is { } topic)
            {
                found[(topic.Id, group.Group, true)] = await FindAsync(topic, group.Group, isKafka: true, group.Partitions);
            }
        }

        _backlogs = found;
        lock (_gate)
        {
            _refreshedAt = time.GetTimestamp();
        }
    }

    private async Task<GroupBacklog> FindAsync(TopicMetadata topic, string group, bool isKafka, IEnumerable<GroupPartitionProgress> places)
    {
        GroupBacklog? before = _backlogs.GetValueOrDefault((topic.Id, group, isKafka));
        OldestRecord? first = null;
        foreach (GroupPartitionProgress place in places)
        {
            Result<OldestRecord?> record = await oldest.FindAsync(topic, place.Partition, place.Position, isKafka ? null : group);
            first = OldestRecord.Older(first, record.Error is null ? record.Value : before?.Oldest);
        }

        if (isKafka)
        {
            return new GroupBacklog(topic, group, isKafka, first, Letters: null);
        }

        Result<OpenLetters?> letters = await queues.FindOpenLettersAsync(topic, group);
        return new GroupBacklog(topic, group, isKafka, first, letters.Error is null ? letters.Value : before?.Letters);
    }

    [LoggerMessage(
        2316,
        LogLevel.Warning,
        "Group {Group} has lost {Count} open dead letters of {Topic}, which retention or DeleteRecords has deleted. Remove the topic's "
            + "retention limits, or close letters sooner")]
    private partial void LogLettersLost(string group, long count, TopicName topic);
}
