using Walrus.Broker.Configuration;
using Walrus.Broker.Results;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka;
using Walrus.Storage;

namespace Walrus.Broker.Frontends.Kafka.Records;

/// <summary>Handles Produce: validates each batch and routes it to the partition leader without re-encoding it.</summary>
internal sealed class ProduceHandler(KafkaContext context, ProduceService produce) : IKafkaHandler
{
    private const short AcksAll = -1;
    private const short AcksLeader = 1;
    private const short AcksNone = 0;

    // The position and mask of the compression codec in a batch header, and the first Produce version that supports zstd.
    private const int CompressionAt = 22;
    private const byte CompressionBits = 0b111;
    private const byte Zstd = 4;
    private const short ZstdFrom = 7;

    // The first Produce version with TRANSACTION_ABORTABLE, and the first that implicitly adds the partition to the transaction.
    private const short AbortableFrom = 11;
    private const short AddsFrom = 12;

    /// <inheritdoc/>
    public IEnumerable<ApiKey> Keys => [ApiKey.Produce];

    /// <summary>Submits all batches before the first await. This preserves their order and lets the connection reuse its buffer.</summary>
    public ValueTask<KafkaReply> HandleAsync(KafkaCall call)
    {
        ProduceRequest request = (ProduceRequest)call.Fields;
        Task<ProducedPartition>[][] stored = new Task<ProducedPartition>[request.Topics.Count][];
        for (int i = 0; i < stored.Length; i++)
        {
            TopicItems<ProducePartition> topic = request.Topics[i];
            stored[i] = [.. topic.Partitions.Select(partition => Store(call, request, topic.Topic, partition))];
        }

        return RespondAsync(request, stored);
    }

    private async ValueTask<KafkaReply> RespondAsync(ProduceRequest request, Task<ProducedPartition>[][] stored)
    {
        TopicItems<ProducedPartition>[] topics = new TopicItems<ProducedPartition>[stored.Length];
        for (int i = 0; i < topics.Length; i++)
        {
            topics[i] = new TopicItems<ProducedPartition>(request.Topics[i].Topic, await Task.WhenAll(stored[i]));
        }

        return request.Acks != AcksNone
            ? new KafkaReply(new ProduceResponse(topics)) { EndsConnection = MayBeStaleLeader(topics) }
            : new KafkaReply(null)
            {
                EndsConnection = topics.Any(static topic => topic.Partitions.Any(static partition => partition.Error != KafkaError.None)),
            };
    }

    /// <summary>
    /// True if this node redirects a partition that its own metadata says it leads. That happens when it has lost only its link to the
    /// metadata leader, and so has missed a failover. librdkafka sends its metadata request to another node only if the connection closes.
    /// Closing interrupts the other partitions too, so a node that is in touch with the metadata leader does not.
    /// </summary>
    private bool MayBeStaleLeader(TopicItems<ProducedPartition>[] topics)
    {
        IClusterView view = context.View;
        foreach (TopicItems<ProducedPartition> topic in topics)
        {
            foreach (ProducedPartition partition in topic.Partitions)
            {
                if (partition.Error == KafkaError.NotLeader && view.HasMajority && !view.ReachesAllNodes()
                    && TopicName.TryParse(topic.Topic, out TopicName name)
                    && view.State.FindTopic(name)?.Find(new PartitionNumber(partition.Partition))?.Last.Leader.Node == view.Own.Node)
                {
                    return !context.Services.Fetch.Lease.Check();
                }
            }
        }

        return false;
    }

    private Task<ProducedPartition> Store(KafkaCall call, ProduceRequest request, string topicName, ProducePartition partition)
    {
        Result<TopicMetadata>? resolved = TopicName.TryParse(topicName, out TopicName name) ? produce.TryResolve(name) : null;
        if (resolved?.Error is { } error)
        {
            return Reject(partition, error.KafkaCode ?? KafkaError.NotLeader);
        }

        if (resolved?.Value is not { } topic || topic.Find(new PartitionNumber(partition.Partition)) is not { } metadata)
        {
            return Reject(partition, context.View.HasMajority ? KafkaError.UnknownTopicOrPartition : KafkaError.NotLeader);
        }

        if (topic.IsInternal)
        {
            return Reject(partition, KafkaError.InvalidTopic);
        }

        if (call.Header.Version < ZstdFrom
            && partition.Records is { Length: > CompressionAt } packed
            && (packed.Span[CompressionAt] & CompressionBits) == Zstd)
        {
            return Reject(partition, KafkaError.UnsupportedCompression, "zstd requires Produce version 7 or later");
        }

        if (partition.Records is not { } records)
        {
            return Reject(partition, KafkaError.InvalidRecord, "the request has no record batch for this partition");
        }

        if (request.Acks is not (AcksAll or AcksLeader or AcksNone))
        {
            return Reject(partition, KafkaError.InvalidRequiredAcks);
        }

        BatchValidation validation = produce.Validate(topic, records, context.Options.BatchBytesMax, isFromKafka: true);
        if (validation.Reason is { } reason)
        {
            return Task.FromResult(new ProducedPartition(partition.Partition, ErrorOf(validation.Fault))
            {
                Reason = reason,
                Rejected = [.. validation.RejectedRecords.Select(index => new RejectedRecord(index, reason))],
            });
        }

        if (validation.Batch.Kind == BatchKind.Transactional && request.TransactionalId is null)
        {
            return Reject(partition, KafkaError.TransactionalIdAuthorizationFailed, "a transactional batch requires a transactional ID");
        }

        if (topic.IsMirror)
        {
            return RejectReadOnlyAsync(topic, partition.Partition, validation.Batch, call.InFlightBatches);
        }

        if (validation.SchemaIds is { Problem: not null } failed)
        {
            return RejectAsync(topic.PartitionId(partition.Partition), validation.Batch, failed, call.InFlightBatches);
        }

        BatchAppend append =
            new(validation.Batch with { Memory = call.Memory }, request.Acks == AcksAll ? AckPolicy.Quorum : AckPolicy.Leader);
        Sender sender = new(call.InFlightBatches, request.TransactionalId, call.Header.Version, call.Needs(Workarounds.FirstBatch));
        return AppendAsync(topic.PartitionId(partition.Partition), append, sender, metadata, validation.AppendTime?.UnixMilliseconds ?? -1);
    }

    private async Task<ProducedPartition> RejectAsync(PartitionId partition, ReadyBatch batch, SchemaIdCheck failed, InFlightBatches? open)
    {
        if (failed.Revision is not null && batch.Producer is { } stamp)
        {
            _ = open?.Add(partition, stamp, batch.Count); // The producer may retry this batch, so its next one must not overtake it.
        }

        return await produce.RejectAsync(failed) is { Outcome: RoutingOutcome.Unavailable } stale
            ? new ProducedPartition(partition.Number.Value, KafkaError.NotEnoughReplicas) { Reason = stale.Reason }
            : new ProducedPartition(partition.Number.Value, KafkaError.InvalidRecord)
            {
                Reason = failed.Problem,
                Rejected = [.. failed.Rejected.Select(index => new RejectedRecord(index, failed.Problem!))],
            };
    }

    private async Task<ProducedPartition> RejectReadOnlyAsync(TopicMetadata topic, int partition, ReadyBatch batch, InFlightBatches? open)
    {
        if (batch.Producer is { } stamp)
        {
            _ = open?.Add(topic.PartitionId(partition), stamp, batch.Count); // The next batch must not overtake a retry of this one.
        }

        RoutedAppend rejection = await produce.RejectReadOnlyAsync(topic);
        KafkaError error = rejection.Outcome == RoutingOutcome.Failed ? KafkaError.PolicyViolation : KafkaError.NotEnoughReplicas;
        return new ProducedPartition(partition, error) { Reason = rejection.Reason };
    }

    private async Task<ProducedPartition> AppendAsync(
        PartitionId partition, BatchAppend append, Sender sender, PartitionMetadata metadata, long appendTime)
    {
        InFlightBatches? open = sender.InFlight;
        (ProducerStamp? stamp, int count) = (append.Batch.Producer, append.Batch.Count);
        BatchAttempt? attempt = stamp is null ? null : open?.Add(partition, stamp.Value, count);
        bool mayOvertake =
            attempt == BatchAttempt.FollowsUnacknowledged || (attempt == BatchAttempt.First && MayHaveEarlierBatch(sender, metadata));
        append = append with
        {
            IsFromKafka = true,
            TakesUnknownProducers = !mayOvertake && attempt != BatchAttempt.AfterGap, // It implies a wait for the predecessor.
            WaitsForPredecessor = attempt == BatchAttempt.First && !sender.IsLibrdkafka, // librdkafka retries in order.
        };

        // Reject the batch if this node is isolated from the majority. As a leader it could still acknowledge with acks=1, but the majority
        // would later discard those records.
        (RoutedAppend end, KafkaError rejection) = context.View.IsCutOffFrom(metadata)
            ? new TransactionalAppend(new RoutedAppend(RoutingOutcome.Unavailable, default, Reachability.CutOffReason))
            : append.Batch.Kind == BatchKind.Transactional
                ? await context.Services.Transactional.AppendAsync(sender.TransactionalId!, partition, append, sender.Version >= AddsFrom)
            : new TransactionalAppend(await produce.AppendUnlessCutOffAsync(partition, append));
        rejection = end.Outcome == RoutingOutcome.TransactionEnded ? KafkaError.InvalidTxnState : rejection;
        if (rejection != KafkaError.None)
        {
            // If this node only forwards the batch, its leader may reach the coordinator. NOT_LEADER_OR_FOLLOWER sends librdkafka there.
            bool mayWorkOnLeader = metadata.Last.Leader.Node != context.View.Own.Node
                && rejection is KafkaError.CoordinatorNotAvailable or KafkaError.NotCoordinator;
            KafkaError error = TransactionErrors.ForParticipant(
                rejection, sender.Version >= AbortableFrom, mayWorkOnLeader ? KafkaError.NotLeader : KafkaError.NotEnoughReplicas);
            return new ProducedPartition(partition.Number.Value, error) { Reason = $"the transaction check failed with {rejection}" };
        }

        // While a peer is unreachable, the client may succeed on another node. Only NOT_LEADER_OR_FOLLOWER makes librdkafka refresh its
        // metadata. It then assumes that the batch was not stored, so the code must not be used when the outcome is unknown.
        bool redirects = end.Outcome == RoutingOutcome.Unavailable && (!context.View.ReachesAllNodes() || produce.IsCutOffFrom(partition));
        if (end.Outcome == RoutingOutcome.OutOfOrder
            && (attempt == BatchAttempt.FollowsUnacknowledged
                || (OvertakingBatches.IsAhead(stamp!.Value, end.Number) && (mayOvertake || HasNewLeader(partition, metadata)))))
        {
            end = new RoutedAppend(RoutingOutcome.Unavailable, default,
                "the producer's previous batch is not stored yet; retry this batch after it");
        }

        if (end.Outcome != RoutingOutcome.Acknowledged)
        {
            if (stamp is not null)
            {
                open?.Fail(partition, stamp.Value, isGap: end.Outcome == RoutingOutcome.OutOfOrder);
            }

            return new ProducedPartition(
                partition.Number.Value, redirects ? KafkaError.NotLeader : ErrorOf(end.Outcome)) { Reason = end.Reason };
        }

        if (stamp is not null)
        {
            open?.Acknowledge(partition, stamp.Value, count);
        }

        return new ProducedPartition(partition.Number.Value, KafkaError.None)
        {
            BaseOffset = end.Offset.Value,
            LogStart = metadata.Start.Value,
            AppendTime = appendTime,
        };
    }

    /// <summary>
    /// True if only a retry proves that a producer has no earlier batch, in flight or failed, on another connection. That needs a Metadata
    /// response that named another node, which a healthy cluster sends only if the leader has changed. librdkafka can also skip a failed
    /// batch that its thread for the old leader has not queued again yet.
    /// </summary>
    private bool MayHaveEarlierBatch(Sender sender, PartitionMetadata metadata) => sender.IsLibrdkafka
        || (context.View.State.Nodes.Count > 1 && (metadata.Last.LeaderEpoch > LeaderEpoch.First || !context.View.Health.IsAllHealthy));

    private bool HasNewLeader(PartitionId partition, PartitionMetadata before) =>
        context.Data.Router.LeaderEpochOf(partition) != before.Last.LeaderEpoch;

    private static Task<ProducedPartition> Reject(ProducePartition partition, KafkaError error, string? reason = null) =>
        Task.FromResult(new ProducedPartition(partition.Partition, error) { Reason = reason });

    /// <summary>
    /// Maps an append failure to a Kafka error. Transient failures get retriable codes, and idempotence deduplicates the retries.
    /// </summary>
    private static KafkaError ErrorOf(RoutingOutcome outcome) => outcome switch
    {
        RoutingOutcome.Unavailable => KafkaError.NotEnoughReplicas,
        RoutingOutcome.Unknown => KafkaError.RequestTimedOut,
        RoutingOutcome.TopicGone => KafkaError.UnknownTopicOrPartition,
        RoutingOutcome.OutOfOrder => KafkaError.OutOfOrderSequence,
        RoutingOutcome.Fenced => KafkaError.InvalidProducerEpoch,
        RoutingOutcome.TooManyProducers => KafkaError.NotEnoughReplicas,
        // Retriable: the leader does not know the producer yet, because its previous batch is still in flight to another leader.
        RoutingOutcome.UnknownProducer => KafkaError.NotEnoughReplicas,
        _ => KafkaError.StorageError,
    };

    private static KafkaError ErrorOf(IntakeFault fault) => fault switch
    {
        IntakeFault.Checksum => KafkaError.CorruptMessage,
        IntakeFault.TooLarge => KafkaError.MessageTooLarge,
        IntakeFault.Time => KafkaError.InvalidTimestamp,
        _ => KafkaError.InvalidRecord,
    };

    private readonly record struct Sender(InFlightBatches? InFlight, string? TransactionalId, short Version, bool IsLibrdkafka);
}
