using Walrus.Broker.Results;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Kafka;
using Walrus.Storage;

namespace Walrus.Broker.Frontends.Kafka.Records;

/// <summary>Produce: batches are checked, and handed over as they are, to whichever node leads.</summary>
internal sealed class ProduceHandler(KafkaContext context, ProduceService produce) : IKafkaHandler
{
    private const short AcksAll = -1;
    private const short AcksLeader = 1;
    private const short AcksNone = 0;

    // Where a batch says how it is compressed, and the first version whose readers know zstd.
    private const int CompressionAt = 22;
    private const byte CompressionBits = 0b111;
    private const byte Zstd = 4;
    private const short ZstdFrom = 7;

    /// <inheritdoc/>
    public IEnumerable<ApiKey> Keys => [ApiKey.Produce];

    /// <summary>
    /// Everything is handed over before the first wait, so the request's memory is free then, and batches of one connection keep their order.
    /// </summary>
    public ValueTask<KafkaReply> HandleAsync(KafkaCall call)
    {
        ProduceRequest request = (ProduceRequest)call.Fields;
        Task<ProducedPartition>[][] stored = new Task<ProducedPartition>[request.Topics.Count][];
        for (int i = 0; i < stored.Length; i++)
        {
            TopicItems<ProducePartition> topic = request.Topics[i];
            stored[i] = [.. topic.Partitions.Select(partition => Store(call, request, topic.Topic, partition))];
        }

        return AnswerAsync(request, stored);
    }

    private static async ValueTask<KafkaReply> AnswerAsync(ProduceRequest request, Task<ProducedPartition>[][] stored)
    {
        TopicItems<ProducedPartition>[] topics = new TopicItems<ProducedPartition>[stored.Length];
        for (int i = 0; i < topics.Length; i++)
        {
            topics[i] = new TopicItems<ProducedPartition>(request.Topics[i].Topic, await Task.WhenAll(stored[i]));
        }

        return request.Acks != AcksNone
            ? new KafkaReply(new ProduceAnswer(topics))
            : new KafkaReply(null) { EndsConnection = topics.Any(static topic => topic.Partitions.Any(static partition => partition.Error != KafkaError.None)) };
    }

    private Task<ProducedPartition> Store(KafkaCall call, ProduceRequest request, string topicName, ProducePartition partition)
    {
        Result<TopicMetadata>? resolved = TopicName.TryParse(topicName, out TopicName name) ? produce.TryResolve(name) : null;
        if (resolved?.Error is { } error)
        {
            return Refuse(partition, error.KafkaCode ?? KafkaError.NotLeader);
        }

        if (resolved?.Value is not { } topic || topic.Find(new PartitionNumber(partition.Partition)) is not { } chain)
        {
            return Refuse(partition, context.View.HasMajority ? KafkaError.UnknownTopicOrPartition : KafkaError.NotLeader);
        }

        if (topic.IsInternal)
        {
            return Refuse(partition, KafkaError.InvalidTopic);
        }

        if (call.Header.Version < ZstdFrom && partition.Records is { Length: > CompressionAt } packed && (packed.Span[CompressionAt] & CompressionBits) == Zstd)
        {
            return Refuse(partition, KafkaError.UnsupportedCompression, "zstd needs version 7 of Produce");
        }

        if (partition.Records is not { } records)
        {
            return Refuse(partition, KafkaError.InvalidRecord, "there is no batch");
        }

        if (request.Acks is not (AcksAll or AcksLeader or AcksNone))
        {
            return Refuse(partition, KafkaError.InvalidRequiredAcks);
        }

        BatchValidation validation = produce.Validate(topic, records, context.Options.BatchBytesMax);
        if (validation.Reason is { } reason)
        {
            return Task.FromResult(new ProducedPartition(partition.Partition, ErrorOf(validation.Fault))
            {
                Reason = reason,
                Refused = [.. validation.RejectedRecords.Select(index => new RefusedRecord(index, reason))],
            });
        }

        BatchAppend append = new(validation.Batch with { Memory = call.Memory }, request.Acks == AcksAll ? AckPolicy.Quorum : AckPolicy.Leader);
        return AppendAsync(topic.PartitionId(partition.Partition), append, call.InFlightBatches, chain, validation.AppendTime?.UnixMilliseconds ?? -1);
    }

    private async Task<ProducedPartition> AppendAsync(
        PartitionId partition, BatchAppend append, InFlightBatches? open, PartitionMetadata chain, long appendTime)
    {
        (ProducerStamp? stamp, int count) = (append.Batch.Producer, append.Batch.Count);
        bool followsOpen = stamp is not null && open?.Add(partition, stamp.Value, count) == true;

        // A cut-off leader could still acknowledge acks=1, but the majority would discard those records.
        RoutedAppend end = context.View.IsCutOffFrom(chain)
            ? new RoutedAppend(RouteFate.Unavailable, default, Reachability.CutOffReason)
            : await produce.AppendUnlessCutOffAsync(partition, append with { TakesUnknownProducers = !followsOpen, IsFromKafka = true });
        if (end.Fate == RouteFate.OutOfOrder && followsOpen)
        {
            end = new RoutedAppend(RouteFate.Unavailable, default, "the batch before it is not stored yet");
        }

        if (end.Fate != RouteFate.Acknowledged)
        {
            // NOT_LEADER_OR_FOLLOWER makes clients refresh their metadata. librdkafka also takes it to mean "not stored".
            bool redirects = end.Fate == RouteFate.Unavailable && produce.IsCutOffFrom(partition);
            return new ProducedPartition(partition.Number.Value, redirects ? KafkaError.NotLeader : ErrorOf(end.Fate)) { Reason = end.Reason };
        }

        if (stamp is not null)
        {
            open?.Acknowledge(partition, stamp.Value, count);
        }

        return new ProducedPartition(partition.Number.Value, KafkaError.None)
        {
            BaseOffset = end.Offset.Value,
            LogStart = chain.Start.Value,
            AppendTime = appendTime,
        };
    }

    private static Task<ProducedPartition> Refuse(ProducePartition partition, KafkaError error, string? reason = null) =>
        Task.FromResult(new ProducedPartition(partition.Partition, error) { Reason = reason });

    /// <summary>
    /// What the client does next depends on the number: it repeats what was not stored, and what may have been, and a producer's repeats are recognised.
    /// </summary>
    private static KafkaError ErrorOf(RouteFate fate) => fate switch
    {
        RouteFate.Unavailable => KafkaError.NotEnoughReplicas,
        RouteFate.Unknown => KafkaError.RequestTimedOut,
        RouteFate.TopicGone => KafkaError.UnknownTopicOrPartition,
        RouteFate.OutOfOrder => KafkaError.OutOfOrderSequence,
        RouteFate.Fenced => KafkaError.InvalidProducerEpoch,
        RouteFate.TooManyProducers => KafkaError.NotEnoughReplicas,
        RouteFate.UnknownProducer => KafkaError.NotEnoughReplicas, // Its first batch is still on its way to another leader: when that has ended, any number will do.
        _ => KafkaError.StorageError,
    };

    private static KafkaError ErrorOf(IntakeFault fault) => fault switch
    {
        IntakeFault.Checksum => KafkaError.CorruptMessage,
        IntakeFault.TooLarge => KafkaError.MessageTooLarge,
        IntakeFault.Time => KafkaError.InvalidTimestamp,
        _ => KafkaError.InvalidRecord,
    };
}
