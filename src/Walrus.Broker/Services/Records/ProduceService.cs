using System.Buffers;
using System.Buffers.Binary;
using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Cluster.Schedules;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Broker.Services;

/// <summary>A well-formed native or HTTP batch, with its partition and the result of its schema ID check.</summary>
internal readonly record struct PreparedBatch(PartitionId Partition, BatchAppend Append, SchemaIdCheck? SchemaIds, TopicMetadata Topic);

/// <summary>
/// Appends records. Every append method submits its records to the partition router before its first await, so records are stored in call
/// order.
/// </summary>
internal sealed class ProduceService(
    IClusterView view,
    TopicLookup topics,
    ITopicResolver resolver,
    PartitionRouter router,
    MetadataUpdater metadata,
    TimeProvider time,
    TimeProvider scheduleClock)
{
    /// <summary>
    /// The largest gap that a native APPEND may leave in the offsets. The client passes the gap in the batch's base offset field.
    /// </summary>
    private const long MaxGap = 1L << 40;

    private const string NoQuorumReason = "the leader cannot reach enough followers to commit; check for nodes or links that are down";

    private static readonly TimeSpan CutOffCheckInterval = TimeSpan.FromMilliseconds(500);

    private readonly BatchValidator _validator = new(new BatchIntake(), view, time, scheduleClock);
    private readonly ProducerIds _ids = new(metadata);
    private readonly PendingLookupQueue _lookups = new();
    private readonly PartitionRotation _valueRotation = new();
    private readonly PartitionRotation _batchRotation = new();

    /// <summary>Timestamps by the clock that decides when a record is due, so that this node's own cannot shorten a delay.</summary>
    private BatchValidator ScheduleValidator => field ??= _validator.WithClock(scheduleClock);

    /// <summary>Converts an append that was not acknowledged to an error.</summary>
    public static BrokerError ErrorOf(TopicName name, in RoutedAppend end) => end.Outcome switch
    {
        RoutingOutcome.TopicGone => BrokerError.TopicGone(name),
        RoutingOutcome.Unknown => BrokerError.OutcomeUnknown(end.Reason),
        RoutingOutcome.Failed => BrokerError.Invalid(end.Reason ?? "the store failed"),
        RoutingOutcome.OutOfOrder => BrokerError.Invalid(ProducerTexts.OutOfOrder(end.Number)),
        RoutingOutcome.Fenced => BrokerError.Invalid(ProducerTexts.Fenced(end.Number)),
        RoutingOutcome.UnknownProducer => BrokerError.OutcomeUnknown(ProducerTexts.UnknownProducer),
        RoutingOutcome.TooManyProducers => BrokerError.Invalid(ProducerTexts.TooManyProducers),
        RoutingOutcome.ConditionFailed => BrokerError.Invalid(MirrorTexts.ConditionFailed),
        _ => BrokerError.Unavailable(end.Reason),
    };

    public ValueTask<Result<ProducerId>> AllocateProducerIdAsync() => _ids.TakeAsync();

    /// <summary>Applies back pressure: completes when the router can accept another append.</summary>
    public ValueTask WaitForCapacityAsync() => router.Room.WaitAsync(CancellationToken.None);

    /// <inheritdoc cref="ITopicResolver.TryResolve"/>
    public Result<TopicMetadata>? TryResolve(TopicName name) => resolver.TryResolve(name);

    /// <summary>
    /// Like <see cref="TryResolve"/>, but also returns null while earlier appends wait in <see cref="ResolveInOrderAsync"/>.
    /// </summary>
    public Result<TopicMetadata>? TryResolveInOrder(TopicName name) => _lookups.IsLooking(name) ? null : resolver.TryResolve(name);

    /// <summary>Looks a topic up at the metadata leader, then calls <paramref name="append"/> in request order.</summary>
    public ValueTask<T> ResolveInOrderAsync<T>(TopicName name, Func<Result<TopicMetadata>, ValueTask<T>> append) =>
        _lookups.RunAsync(name, () => topics.FindAsync(name), search => append(resolver.TryResolve(name) ?? search.Error));

    /// <summary>Appends one value to the next partition in round-robin order.</summary>
    public ValueTask<RoutedAppend> AppendValueAsync(TopicMetadata topic, in ReadOnlySequence<byte> value)
    {
        ReadOnlySpan<int> lengths = [(int)value.Length];
        if (TryRejectValues(topic, lengths, value, out ValueTask<RoutedAppend> rejection))
        {
            return rejection;
        }

        int partition = _valueRotation.Next(topic);
        if (topic.IsSchedule)
        {
            return AppendScheduledValuesAsync(topic, partition, producer: null, lengths, value);
        }

        return router.AppendAsync(topic.PartitionId(partition), value);
    }

    /// <summary>Appends the values of an idempotent native producer.</summary>
    public ValueTask<RoutedAppend> AppendValuesAsync(
        TopicMetadata topic, int partition, in ProducerStamp producer, ReadOnlySpan<int> lengths, in ReadOnlySequence<byte> values)
    {
        if (TryRejectValues(topic, lengths, values, out ValueTask<RoutedAppend> rejection))
        {
            return rejection;
        }

        if (topic.IsSchedule)
        {
            return AppendScheduledValuesAsync(topic, partition, producer, lengths, values);
        }

        return router.AppendAsync(topic.PartitionId(partition), producer, lengths, values);
    }

    /// <summary>
    /// Returns the outcome for records that have failed their schema ID check. It is retriable if this node's registry may have been
    /// stale, because a serializer can register its schema at another node a moment before.
    /// </summary>
    public async ValueTask<RoutedAppend> RejectAsync(SchemaIdCheck failed)
    {
        if (failed.Revision is { } revision)
        {
            bool hasCaughtUp = await topics.TryCatchUpAsync();
            if (!hasCaughtUp || view.State.Schemas.Revision != revision)
            {
                return new RoutedAppend(RoutingOutcome.Unavailable, default, "this node does not know the record's schema ID yet; retry");
            }
        }

        return new RoutedAppend(RoutingOutcome.Failed, default, BatchTexts.Invalid(failed.Problem!));
    }

    /// <summary>Returns the outcome of a write to a mirror topic. It is retriable if this node may have missed the promotion.</summary>
    public async ValueTask<RoutedAppend> RejectReadOnlyAsync(TopicMetadata topic)
    {
        bool hasCaughtUp = await topics.TryCatchUpAsync();
        if (hasCaughtUp && view.State.FindTopic(topic.Id) is { IsMirror: true })
        {
            return new RoutedAppend(RoutingOutcome.Failed, default, MirrorTexts.ReadOnly(topic.Name));
        }

        return new RoutedAppend(RoutingOutcome.Unavailable, default, $"this node's metadata of topic {topic.Name} may be stale; retry");
    }

    /// <summary>Validates one batch. <paramref name="defaultBytesMax"/> applies if the topic does not set max.message.bytes.</summary>
    public BatchValidation Validate(TopicMetadata topic, ReadOnlyMemory<byte> batch, int defaultBytesMax, bool isFromKafka)
    {
        BatchValidator validator = topic.IsSchedule ? ScheduleValidator : _validator;
        BatchKind allowed = isFromKafka ? BatchKind.Transactional : BatchKind.Placeholder;
        return validator.Validate(topic, batch, defaultBytesMax, allowed, StartSchemaIdCheck(topic), StartScheduleCheck(topic));
    }

    /// <summary>Validates a native or HTTP batch, and chooses its partition if the client did not.</summary>
    public Result<PreparedBatch> Prepare(TopicMetadata topic, int partition, ReadOnlyMemory<byte> batch, AppendCondition? condition = null)
    {
        if (condition is not null && CheckCondition(topic, condition) is { } unmet)
        {
            return unmet;
        }

        if (partition != Request.AnyPartition && (uint)partition >= topic.Partitions.Length)
        {
            return BrokerError.UnknownPartition(topic.Name, partition);
        }

        long gap = batch.Length >= sizeof(long) ? BinaryPrimitives.ReadInt64BigEndian(batch.Span) : 0;
        if (gap is > 0 and <= MaxGap)
        {
            // Clear the base offset field, which holds the gap, because validation requires it to be 0.
            batch = (byte[])[.. new byte[sizeof(long)], .. batch.Span[sizeof(long)..]];
        }

        int? chosen = partition == Request.AnyPartition ? Choose(topic, batch) : partition;
        if (chosen is null)
        {
            return BrokerError.Invalid(BatchTexts.Invalid(
                $"its keys belong to different partitions of {topic.Name}; send one batch for each key, or name the partition"));
        }

        // No default size limit is passed, because the front end has already enforced the frame size limit.
        bool isMirrored = condition?.IsMirrored == true;
        BatchValidation validation = condition switch
        {
            null => Validate(topic, batch, int.MaxValue, isFromKafka: false),
            { IsMirrored: true } => _validator.ValidateMirrored(batch),
            _ => _validator.ValidateRestored(topic.Configuration, batch),
        };
        if (validation.Reason is { } reason)
        {
            return BrokerError.Invalid(BatchTexts.Invalid(reason));
        }

        BatchAppend append =
            new(validation.Batch with { Gap = gap, ExpectedEnd = condition?.End }, AckPolicy.Quorum) { IsMirrored = isMirrored };
        return new PreparedBatch(topic.PartitionId(chosen.Value), append, validation.SchemaIds, topic);
    }

    /// <summary>Validates a batch of records that the broker has read from its own log.</summary>
    public Result<PreparedBatch> PrepareCopy(TopicMetadata topic, int partition, ReadOnlyMemory<byte> batch) =>
        ToPrepared(topic, partition, _validator.ValidateCopy(topic.Configuration, batch));

    /// <summary>Like <see cref="PrepareCopy"/>, for records with timestamps of <see cref="ScheduleClock"/>.</summary>
    public Result<PreparedBatch> PrepareScheduled(TopicMetadata topic, int partition, ReadOnlyMemory<byte> batch) =>
        ToPrepared(topic, partition, ScheduleValidator.ValidateCopy(topic.Configuration, batch));

    public ValueTask<RoutedAppend> AppendBatchAsync(in PreparedBatch batch)
    {
        if (CheckSuspension() is { } suspended)
        {
            return new(suspended);
        }

        if (batch.Topic.IsMirror && !batch.Append.IsMirrored)
        {
            return RejectReadOnlyAsync(batch.Topic);
        }

        if (batch.SchemaIds is { Problem: not null } failed)
        {
            return RejectAsync(failed);
        }

        return router.AppendAsync(batch.Partition, batch.Append);
    }

    /// <summary>
    /// Appends a batch. If this node loses the cluster or its followers meanwhile, returns an unknown outcome at once. The client can then
    /// switch to another node, and the responses for its other partitions are not delayed.
    /// </summary>
    public async ValueTask<RoutedAppend> AppendUnlessCutOffAsync(PartitionId partition, BatchAppend append)
    {
        if (CheckSuspension() is { } suspended)
        {
            return suspended;
        }

        if (LacksFollowers(partition, append.Acks))
        {
            return new RoutedAppend(RoutingOutcome.Unavailable, default, NoQuorumReason);
        }

        Task<RoutedAppend> routed = router.AppendAsync(partition, append).AsTask();
        while (!routed.IsCompleted)
        {
            await routed.WaitAsync(CutOffCheckInterval, time, CancellationToken.None).Quietly();
            if (!routed.IsCompleted && IsCutOffFrom(partition))
            {
                return new RoutedAppend(RoutingOutcome.Unknown, default, Reachability.CutOffReason);
            }

            if (!routed.IsCompleted && LacksFollowers(partition, append.Acks))
            {
                return new RoutedAppend(RoutingOutcome.Unknown, default, NoQuorumReason);
            }
        }

        return await routed;
    }

    /// <summary>Whether clients of the partition should use another node; see <see cref="Reachability.IsCutOffFrom"/>.</summary>
    public bool IsCutOffFrom(PartitionId partition) => view.State.FindPartition(partition) is { } metadata && view.IsCutOffFrom(metadata);

    private static Result<PreparedBatch> ToPrepared(TopicMetadata topic, int partition, BatchValidation validation) =>
        validation.Reason is { } reason
            ? BrokerError.Invalid(BatchTexts.Invalid(reason))
            : new PreparedBatch(topic.PartitionId(partition), new(validation.Batch, AckPolicy.Quorum), SchemaIds: null, topic);

    /// <summary>Encodes the values as a batch, because the leader would timestamp plain values by its own clock.</summary>
    private ValueTask<RoutedAppend> AppendScheduledValuesAsync(
        TopicMetadata topic, int partition, ProducerStamp? producer, ReadOnlySpan<int> lengths, in ReadOnlySequence<byte> values)
    {
        EntryTimestamp now = EntryTimestamp.From(scheduleClock.GetUtcNow());
        ReadOnlyMemory<byte> rest = values.IsSingleSegment ? values.First : values.ToArray();
        List<BatchRecord> records = new(lengths.Length);
        foreach (int length in lengths)
        {
            records.Add(new BatchRecord(rest[..length]) { Timestamp = now });
            rest = rest[length..];
        }

        Result<PreparedBatch> batch = PrepareScheduled(topic, partition, RecordBatchWriter.Write(records, producer));
        return batch.Error is { } error
            ? new(new RoutedAppend(RoutingOutcome.Failed, default, error.Message))
            : AppendBatchAsync(batch.Value);
    }

    private bool TryRejectValues(
        TopicMetadata topic, ReadOnlySpan<int> lengths, in ReadOnlySequence<byte> values, out ValueTask<RoutedAppend> rejection)
    {
        if (CheckSuspension() is { } suspended)
        {
            rejection = new(suspended);
            return true;
        }

        if (topic.IsMirror)
        {
            rejection = RejectReadOnlyAsync(topic);
            return true;
        }

        if (CheckScheduledValues(topic) is { } rejected)
        {
            rejection = new(rejected);
            return true;
        }

        if (CheckValues(topic, lengths, values) is { Problem: not null } failed)
        {
            rejection = RejectAsync(failed);
            return true;
        }

        rejection = default;
        return false;
    }

    private static BrokerError? CheckCondition(TopicMetadata topic, AppendCondition condition)
    {
        if (condition.Topic == topic.Id)
        {
            return null;
        }

        if (condition.Topic < topic.Id)
        {
            return BrokerError.Invalid(MirrorTexts.ConditionFailed);
        }

        return BrokerError.Unavailable($"this node does not know ID {condition.Topic} of topic {topic.Name} yet; retry");
    }

    private RoutedAppend? CheckSuspension() =>
        metadata.FindSuspension() is { } reason ? new RoutedAppend(RoutingOutcome.Unavailable, default, reason) : null;

    /// <summary>A schedule topic applies its target's check.</summary>
    private SchemaIdCheck? StartSchemaIdCheck(TopicMetadata topic)
    {
        TopicMetadata? target = topic.Configuration.Extra.ScheduleTarget is { } name ? view.State.FindTopic(name) : topic;
        return target is { Configuration.Extra.ValidatesSchemaIds: true } ? new SchemaIdCheck(target, view.State.Schemas) : null;
    }

    private ScheduleCheck? StartScheduleCheck(TopicMetadata topic) =>
        ScheduleSettings.Of(topic.Configuration) is { } settings && !topic.IsMirror
            ? new ScheduleCheck(settings, view.State, scheduleClock.GetUtcNow().ToUnixTimeMilliseconds())
            : null;

    private RoutedAppend? CheckScheduledValues(TopicMetadata topic) =>
        StartScheduleCheck(topic) is { } check && (check.Problem ?? check.KeyProblem) is { } problem
            ? new RoutedAppend(RoutingOutcome.Failed, default, BatchTexts.Invalid(problem))
            : null;

    private SchemaIdCheck? CheckValues(TopicMetadata topic, ReadOnlySpan<int> lengths, in ReadOnlySequence<byte> values)
    {
        if (StartSchemaIdCheck(topic) is not { } check)
        {
            return null;
        }

        ReadOnlySpan<byte> rest = values.IsSingleSegment ? values.FirstSpan : values.ToArray();
        foreach (int length in lengths)
        {
            check.Add(rest[..length]);
            rest = rest[length..];
        }

        return check;
    }

    private bool LacksFollowers(PartitionId partition, AckPolicy acks) =>
        acks == AckPolicy.Quorum && view.State.FindPartition(partition)?.Last is { } last
        && last.Leader.Node == view.Own.Node && !view.ReachesAckQuorum(last)
        && view.State.FindTopic(partition.Topic) is { } topic && view.State.SettingsOf(topic).Acks == AckPolicy.Quorum;

    /// <summary>Hashes the keys with the topic's partitioner, and returns null if they disagree. Without a key, uses round-robin.</summary>
    private int? Choose(TopicMetadata topic, ReadOnlyMemory<byte> batch)
    {
        if (topic.Partitions.Length == 1)
        {
            return 0;
        }

        KeyPartitions keys = new(view.State.SettingsOf(topic).Partitioner, topic.Partitions.Length);
        _validator.Visit(batch, keys.Add);
        if (keys.AreMixed)
        {
            return null;
        }

        return keys.First ?? _batchRotation.Next(topic);
    }
}
