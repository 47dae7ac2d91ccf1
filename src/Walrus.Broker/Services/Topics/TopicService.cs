using System.Collections.Immutable;
using System.Text;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Schedules;
using Walrus.Kafka;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>Creates, describes, configures, trims and deletes topics.</summary>
internal sealed partial class TopicService(
    IClusterView view, TopicLookup topics, MetadataUpdater metadata, CommittedEnds ends, TimeProvider time)
{
    private static readonly BrokerError TooFewNodes =
        BrokerError.Unavailable("too few nodes are reachable to place the partitions; retry later");

    private static readonly BrokerError SettingsTooLong =
        InvalidConfig(
            $"the topic's settings would exceed {ExtraTopicSettings.KeptSettingsCharsMax} characters with its partitioner: shorten them");

    private readonly TopicPlacer _placer = new(view, time);

    /// <summary>Saves deletions in the object store. Null if this node has none.</summary>
    public TierController? Tiering { get; init; }

    public StateBudget Budget { get; init; } = StateBudget.Unlimited;

    public ILogger Log { get; set; } = NullLogger.Instance;

    /// <summary>Returns an error if another topic's protection covers this one.</summary>
    public Func<TopicMetadata, ValueTask<BrokerError?>> CheckDependents { get; set; } = static _ => default;

    /// <summary>Returns why a client may not change a topic's settings in this way, or null. Restores skip this check.</summary>
    public string? FindConfigProblem(TopicConfiguration before, TopicConfiguration after)
    {
        if (after.Extra.IsCompacted && after.Extra.Find(QueueConfig.AcceptsDeadLetters) == "true")
        {
            return $"compaction would remove dead letters: set cleanup.policy=delete or {QueueConfig.AcceptsDeadLetters}=false";
        }

        if (MinInSyncRule.FindProblem(before, after, view.State) is { } unmet)
        {
            return unmet;
        }

        return ScheduleConfigRules.FindProblem(before, after)
            ?? TierConfigRules.FindProblem(before, after, view.State.Configuration.TopicDefaults, hasStore: Tiering is not null);
    }

    /// <summary>Returns an error if a client gives a topic a schedule target that does not fit it.</summary>
    public async ValueTask<BrokerError?> CheckTargetAsync(TopicName name, int partitions, TopicConfiguration after)
    {
        if (after.Extra.ScheduleTarget is not { } target || target == topics.Find(name)?.Configuration.Extra.ScheduleTarget)
        {
            return null;
        }

        if (await topics.CatchUpAsync() is { } stale)
        {
            return stale;
        }

        string? problem = ScheduleConfigRules.FindTargetProblem(view.State, name, partitions, after);
        return problem is null ? null : InvalidConfig(problem);
    }

    /// <summary>Lists the non-internal topics, sorted by name.</summary>
    public async ValueTask<Result<TopicMetadata[]>> ListAsync()
    {
        if (await topics.CatchUpAsync() is { } stale)
        {
            return stale;
        }

        return view.State.Topics.Values
            .Where(static topic => !topic.IsInternal)
            .OrderBy(static topic => topic.Name.Value, StringComparer.Ordinal)
            .ToArray();
    }

    /// <summary>
    /// Returns a topic's metadata and each partition's end offsets. A partition's entry is null if its leader is unavailable.
    /// </summary>
    public async ValueTask<Result<(TopicMetadata Topic, PartitionEnd?[] Ends)>> DescribeAsync(TopicName name)
    {
        TopicSearch search = await topics.FindAsync(name);
        if (search.Topic is not { } topic)
        {
            return search.Error;
        }

        return await topics.FindEndsAsync(topic, ends);
    }

    /// <summary>Creates a topic with default settings, unless it exists.</summary>
    public async ValueTask<BrokerError?> EnsureAsync(TopicName name, int partitions)
    {
        // The local metadata may still contain a topic that was deleted through another node.
        if (topics.Find(name) is not null && (await topics.CatchUpAndFindAsync(name)).Topic is not null)
        {
            return null;
        }

        if (CheckName(name) is { } reserved)
        {
            return reserved;
        }

        Result<TopicCreationResult> created = await CreateAsync(new TopicDefinition(name, partitions));
        return created.Error;
    }

    /// <summary>Creates a topic with settings. Fails if the topic exists.</summary>
    public async ValueTask<BrokerError?> CreateAsync(TopicName name, int partitions, SettingsPatch settings)
    {
        BrokerError exists = BrokerError.Invalid($"{ErrorTexts.TopicExists}: {name}");
        int nodes = view.State.Nodes.Values.Count(static node => node.Status == NodeStatus.Alive);
        Result<TopicConfiguration> configuration = Apply(settings, TopicConfiguration.Default);
        if (partitions is < 1 or > PartitionNumber.PartitionsMax)
        {
            return BrokerError.Invalid(ErrorTexts.InvalidPartitionCount);
        }

        if (settings.ReplicationFactor.Value > nodes)
        {
            return BrokerError.Invalid(
                ErrorTexts.InvalidSettings($"the replication factor must not exceed the number of active nodes, which is {nodes}"));
        }

        TopicSearch search = await topics.CatchUpAndFindAsync(name);
        if (search.Topic is not null)
        {
            return exists;
        }

        if ((CheckName(name) ?? configuration.Error) is { } invalid)
        {
            return invalid;
        }

        Result<TopicCreationResult> created = await CreateAsync(
            new TopicDefinition(name, partitions) { Configuration = configuration.Value, IsDryRun = settings.IsDryRun });
        if (created.Error is { } error)
        {
            return error;
        }

        return created.Value.AlreadyExisted ? exists : null;
    }

    /// <summary>Raises a topic's partition count to <paramref name="total"/>.</summary>
    public async ValueTask<BrokerError?> GrowAsync(TopicName name, int total)
    {
        TopicSearch search = await topics.CatchUpAndFindAsync(name);
        if (search.Topic is not { } topic)
        {
            return search.Error;
        }

        if (total <= topic.Partitions.Length || total > PartitionNumber.PartitionsMax)
        {
            return BrokerError.Invalid(
                $"{ErrorTexts.InvalidPartitionCount}: topic {name} has {topic.Partitions.Length} partitions; the new total must be higher, "
                    + $"and at most {PartitionNumber.PartitionsMax}");
        }

        return await AddPartitionsAsync(topic, total - topic.Partitions.Length, requested: null);
    }

    public async ValueTask<Result<TopicCreationResult>> CreateAsync(TopicDefinition topic)
    {
        if (topic.Starts is null && await CheckTargetAsync(topic) is { } unfit)
        {
            return unfit;
        }

        // A restored or mirrored topic keeps the hash of its original.
        bool isNew = topic.Starts is null && !topic.Name.IsReserved;
        if ((isNew ? view.State.WithPartitioner(topic.Configuration) : topic.Configuration) is not { } configuration)
        {
            return SettingsTooLong;
        }

        ImmutableArray<SegmentAssignment>? placed = topic.Assignments;
        if (placed is null)
        {
            placed = await _placer.BeginAsync(topic.Partitions, topic.Configuration.ReplicationFactor);
        }

        if (placed is not { } assignments)
        {
            return TooFewNodes;
        }

        try
        {
            bool isRestored = topic.Starts is not null && topic.Configuration.Extra.Mirror is null;
            bool isExempt = isRestored || topic.Name.IsReserved || view.State.FindTopic(topic.Name) is not null;
            if (!isExempt && CheckMemory(topic.Name, topic.Assignments) is { } full)
            {
                return full;
            }

            if (topic.IsDryRun)
            {
                return new TopicCreationResult(TopicUuid.None, assignments, AlreadyExisted: false);
            }

            CreateTopic command = new()
            {
                Uuid = topic.Uuid ?? TopicUuid.Of(Guid.NewGuid()),
                FirstSegments = topic.FirstSegments,
                Name = topic.Name,
                Partitions = assignments,
                AcceptsAnyCount = topic.AcceptsAnyCount,
                Configuration = configuration,
            };
            Result<MetadataResult> result = await metadata.ProposeAsync(command with { Starts = topic.Starts ?? command.Starts });
            return result.Error is { } error
                ? error
                : new TopicCreationResult(command.Uuid, assignments, result.Value.Outcome == MetadataOutcome.AlreadyApplied);
        }
        finally
        {
            _placer.End(assignments);
        }
    }

    /// <summary>Adds partitions to a topic, and then to its schedule topics.</summary>
    public async ValueTask<BrokerError?> AddPartitionsAsync(
        TopicMetadata topic, int count, ImmutableArray<SegmentAssignment>? requested, bool isMirrored = false)
    {
        if (topic.IsMirror && !isMirrored)
        {
            return BrokerError.Invalid(MirrorTexts.ReadOnly(topic.Name)) with { KafkaCode = KafkaError.PolicyViolation };
        }

        int total = topic.Partitions.Length + count;
        if (!isMirrored && topic.Configuration.Extra.ScheduleTarget is { } target && topics.Find(target)?.Partitions.Length < total)
        {
            string problem = $"{ErrorTexts.InvalidPartitionCount}: {topic.Name} is a schedule topic; add the partitions to {target}";
            return BrokerError.Invalid(problem) with { KafkaCode = KafkaError.InvalidPartitions };
        }

        if ((await MarkGrowthAsync(topic) ?? await PlacePartitionsAsync(topic, count, requested)) is { } error)
        {
            return error;
        }

        foreach (TopicMetadata schedule in ScheduleConfigRules.SchedulesOf(view.State, topic.Name).Where(static one => !one.IsMirror))
        {
            int missing = total - schedule.Partitions.Length;
            if (missing > 0 && await PlacePartitionsAsync(schedule, missing, requested: null) is { } scheduleError)
            {
                return scheduleError;
            }
        }

        return null;
    }

    /// <summary>Tells the topic's ordered queues that its keys are about to move.</summary>
    private async Task<BrokerError?> MarkGrowthAsync(TopicMetadata growing)
    {
        // A mirror's partitions lag by different amounts, so their ends do not separate older records from newer ones.
        PartitionEnd?[] found = [];
        if (!growing.IsMirror)
        {
            (_, found) = await topics.FindEndsAsync(growing, ends);
        }

        ImmutableArray<long> known = found.Contains(null) ? [] : [.. found.Select(static end => end!.Value.HighWatermark.Value)];
        ConditionalUpdater updater = new(view, metadata, _ => topics.TryCatchUpAsync(), MetadataError.ConfigurationChanged);
        return await updater.UpdateAsync(Mark);

        Result<MetadataCommand?> Mark(ClusterMetadata state)
        {
            if (state.FindTopic(growing.Id) is not { Configuration: var before } topic)
            {
                return default(MetadataCommand); // Adding the partitions reports that.
            }

            long now = Math.Max(time.GetUtcNow().ToUnixTimeMilliseconds(), before.Extra.Growth?.TimeMs ?? 0);
            return before.Extra.With(ExtraTopicSettings.PartitionsAdded, new TopicGrowth(now, known).ToString()) is { } extra
                ? new ConfigureTopic(topic.Id, topic.ConfigurationVersion, before with { Extra = extra })
                : SettingsTooLong;
        }
    }

    private async ValueTask<BrokerError?> PlacePartitionsAsync(TopicMetadata topic, int count, ImmutableArray<SegmentAssignment>? requested)
    {
        ImmutableArray<SegmentAssignment>? placed = requested;
        if (placed is null)
        {
            placed = await _placer.BeginAsync(count, view.State.SettingsOf(topic).ReplicationFactor);
        }

        if (placed is not { } assignments)
        {
            return TooFewNodes;
        }

        try
        {
            if (CheckMemory(topic.Name, requested) is { } full)
            {
                return full;
            }

            return await metadata.ChangeAsync(new AddPartitions(topic.Id, topic.Partitions.Length, assignments));
        }
        finally
        {
            _placer.End(assignments);
        }
    }

    public async ValueTask<BrokerError?> ConfigureAsync(TopicName name, SettingsPatch patch)
    {
        TopicSearch search = await topics.FindAsync(name);
        if (search.Topic is not { } topic)
        {
            return search.Error;
        }

        Result<TopicConfiguration> configuration = Apply(patch, topic.Configuration);
        if (configuration.Error is { } invalid)
        {
            return invalid;
        }

        if (await CheckTargetAsync(name, topic.Partitions.Length, configuration.Value) is { } unfit)
        {
            return unfit;
        }

        if (patch.IsDryRun)
        {
            return null;
        }

        return await ConfigureAsync(topic, configuration.Value);
    }

    /// <summary>Replaces a topic's configuration. Fails if the configuration has changed since <paramref name="topic"/> was read.</summary>
    public ValueTask<BrokerError?> ConfigureAsync(TopicMetadata topic, TopicConfiguration configuration) =>
        metadata.ChangeAsync(new ConfigureTopic(topic.Id, topic.ConfigurationVersion, configuration));

    /// <inheritdoc cref="ReassignPartitions"/>
    public async ValueTask<BrokerError?> ReassignAsync(
        TopicMetadata topic, ImmutableArray<PartitionReassignment> partitions, bool setsFactor)
    {
        int factor = partitions.Max(static partition => partition.Nodes.Length);
        TopicConfiguration after = topic.Configuration with { ReplicationFactor = factor };
        if (setsFactor && factor > 0 && MinInSyncRule.FindProblem(topic.Configuration, after, view.State) is { } unmet)
        {
            return BrokerError.Invalid(unmet) with { KafkaCode = KafkaError.InvalidReplicationFactor };
        }

        return await metadata.ChangeAsync(new ReassignPartitions(topic.Id, partitions, setsFactor));
    }

    public async ValueTask<BrokerError?> DeleteAsync(TopicName name)
    {
        TopicSearch search = await topics.FindAsync(name);
        if (search.Topic is not { } topic)
        {
            return search.Error;
        }

        return await DeleteAsync(topic);
    }

    public async ValueTask<BrokerError?> DeleteAsync(TopicMetadata topic)
    {
        if (await CheckDependents(topic) is { } dependent)
        {
            return dependent;
        }

        BrokerError? error = await CommitDeletionAsync(new DeleteTopic(topic.Id));
        if (error is null && view.State.Queues.WithDeadLettersIn(topic.Name).ToArray() is [var group, ..] groups)
        {
            LogDeadLettersDeleted(Log, topic.Name, group, groups.Length - 1);
        }

        return error?.Rejection == MetadataError.TopicProtected
            ? error with { Message = $"invalid request: topic {topic.Name} is protected; set deletion.protection=false to delete it" }
            : error;
    }

    /// <summary>Requests compaction up to each partition's offset in <paramref name="highWatermarks"/>.</summary>
    public ValueTask<BrokerError?> CompactAsync(TopicMetadata topic, IEnumerable<long> highWatermarks) =>
        !topic.Configuration.Extra.IsCompacted
            ? new(BrokerError.Invalid($"invalid request: topic {topic.Name} is not compacted; set cleanup.policy=compact first"))
            : metadata.ChangeAsync(new RequestCompaction(topic.Id, [.. highWatermarks.Select(static end => new Offset(end))]));

    /// <summary>Advances log start offsets. The caller must have checked them against the high watermarks.</summary>
    public ValueTask<BrokerError?> DeleteRecordsAsync(ImmutableArray<PartitionStart> starts) =>
        CommitDeletionAsync(new AdvanceStarts(starts));

    /// <summary>Deletes the records before record <paramref name="index"/> of segment <paramref name="first"/>.</summary>
    public async ValueTask<Result<TrimOutcome>> TrimAsync(TopicName name, int number, SegmentNumber first, long index)
    {
        Result<TopicMetadata> topic = await topics.ResolveAsync(name, TopicId.None, number, first);
        if (topic.Error is { } missing)
        {
            return missing;
        }

        // A segment that is already deleted is not an error, so that a retry succeeds.
        PartitionMetadata partition = topic.Value.Partitions[number];
        SegmentMetadata? segment = partition.Find(first);
        if (segment is null && !(first.Value >= SegmentNumber.First.Value && first.Value < partition.First.Number.Value))
        {
            return BrokerError.UnknownSegment(name, first);
        }

        if (segment is null || (index == 0 && first == partition.First.Number))
        {
            return new TrimOutcome(partition, HasFreed: false);
        }

        PartitionId id = topic.Value.PartitionId(number);
        BrokerError? error;
        if (index > 0)
        {
            error = await TrimAsync(id, segment, index);
        }
        else
        {
            error = await CommitDeletionAsync(new TrimSegments(id, new SegmentNumber(first.Value - 1)));
        }

        if (error is not null)
        {
            return error;
        }

        return new TrimOutcome(partition, HasFreed: index > 0 || segment.Base > partition.Start);
    }

    /// <summary>
    /// Returns an error if the partitions that are being created exceed the budget. The check precedes the proposal, because each node has
    /// its own budget.
    /// </summary>
    private BrokerError? CheckMemory(TopicName name, ImmutableArray<SegmentAssignment>? requested)
    {
        ClusterMetadata state = view.State;
        SegmentAssignment[] added = [.. _placer.ListPending(), .. requested ?? []];
        long bytes = TopicMemory.OfPartitions(state, added.Length, added.Sum(static partition => partition.Replicas.Count));
        string problem = $"invalid request: the node's memory for topics has no room for new partitions of {name}; delete unused topics, "
            + "or raise --state-memory-bytes";
        return Budget.Admits(TopicMemory.Of(state) + bytes)
            ? null
            : BrokerError.Invalid(problem) with { Rejection = MetadataError.TooManyTopics };
    }

    private Result<TopicConfiguration> Apply(SettingsPatch patch, TopicConfiguration before)
    {
        Result<TopicConfiguration> after = SettingsMapper.Apply(patch, before, view.State.Configuration.TopicDefaults);
        if (after.Error is { } error)
        {
            return error;
        }

        if (FindConfigProblem(before, after.Value) is { } problem)
        {
            return BrokerError.Invalid(ErrorTexts.InvalidSettings(problem));
        }

        if (before.Extra.Partitioner is null)
        {
            return after;
        }

        // Without a partitioner, the producers would disagree. Resetting it therefore selects that of a new topic.
        return view.State.WithPartitioner(after.Value) is { } complete ? complete : SettingsTooLong;
    }

    private static BrokerError InvalidConfig(string problem) =>
        BrokerError.Invalid(ErrorTexts.InvalidSettings(problem)) with { KafkaCode = KafkaError.InvalidConfig };

    private async ValueTask<BrokerError?> CheckTargetAsync(TopicDefinition topic)
    {
        if (topic.PlannedTargetPartitions is not { } planned)
        {
            return await CheckTargetAsync(topic.Name, topic.Partitions, topic.Configuration);
        }

        return ScheduleSettings.Of(topic.Configuration)?.FindCountProblem(topic.Partitions, planned) is { } problem
            ? InvalidConfig(problem)
            : null;
    }

    private static BrokerError? CheckName(TopicName name) => KafkaNames.IsReserved(name.Value)
        ? BrokerError.Invalid($"{ErrorTexts.InvalidTopicName(Encoding.UTF8.GetBytes(name.Value))}: {KafkaNames.ReservedReason(name.Value)}")
        : null;

    private async ValueTask<BrokerError?> CommitDeletionAsync(MetadataCommand deletion)
    {
        ClusterMetadata before = view.State;
        BrokerError? error = await metadata.ChangeAsync(deletion);
        if (error is null && Tiering is not null)
        {
            await Tiering.SaveDeletionsAsync(before);
        }

        return error;
    }

    /// <summary>Trims within a segment, but never beyond the high watermark.</summary>
    private async ValueTask<BrokerError?> TrimAsync(PartitionId partition, SegmentMetadata segment, long index)
    {
        Offset? found = segment.SealedEnd;
        if (found is null)
        {
            found = await ends.FindAsync(partition, CancellationToken.None);
        }

        if (found is not { } end)
        {
            return BrokerError.EndUnavailable;
        }

        if (index > end - segment.Base)
        {
            return BrokerError.Invalid(ErrorTexts.TrimBeyondEnd);
        }

        return await DeleteRecordsAsync([new PartitionStart(partition, segment.Base + index)]);
    }

    [LoggerMessage(
        2312,
        LogLevel.Warning,
        "Topic {Topic} was deleted with the dead letters of group {Group} and {Others} other groups. Their queues stop once records fail. "
            + "Create the topic again, or change their errors.deadletterqueue.topic.name")]
    private static partial void LogDeadLettersDeleted(ILogger logger, TopicName topic, string group, int others);
}
