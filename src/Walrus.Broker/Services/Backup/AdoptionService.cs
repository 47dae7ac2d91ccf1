using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.ObjectStorage;
using Walrus.Protocol;

namespace Walrus.Broker.Services;

/// <summary>
/// Recovers a lost cluster from tiered storage ("adoption"): recreates its topics and attaches the segments in its object store. Every step
/// is idempotent, and is accepted only while this cluster is taking over that object store. <paramref name="ownership"/> is null on a node
/// without an object store.
/// </summary>
internal sealed class AdoptionService(IClusterView view, LogServices log, TierOwnership? ownership)
{
    public async ValueTask<BrokerError?> AdoptAsync(AdoptionDocument step) => await CheckStoreAsync()
        ?? (step.Topic is null ? null : await CreateAsync(step.Topic))
        ?? (step.Segments is null ? null : await AttachAsync(step.Segments));

    private static BrokerError Invalid(string problem) => BrokerError.Invalid(SavingErrors.Invalid(problem));

    private static bool AreOffsets(params IEnumerable<long> numbers) => numbers.All(static n => n is >= 0 and <= Offset.NumberMax);

    private static AttachedSegment? SegmentOf(AdoptedSegmentDocument? item)
    {
        if (item is not { Segment: > 0 and < SegmentNumber.ValueMax }
            || new SegmentObject(item.Generation, item.Id, item.Length, item.Chunks, new(item.Latest)) is not { IsValid: true } stored
            || !AreOffsets(item.First, item.End, item.Records, item.End - item.First - item.Records, item.FirstArrival, item.LastArrival))
        {
            return null;
        }

        SealedSegmentStats facts =
            new(item.Length - SegmentIndex.BytesOf(item.Chunks), new SegmentTimes(new(item.FirstArrival), new(item.LastArrival)));
        return facts.IsValid
            ? new AttachedSegment(new(item.Segment), new(item.First), new(item.End), item.End - item.First - item.Records, facts, stored)
            : null;
    }

    private async ValueTask<BrokerError?> CheckStoreAsync()
    {
        using CancellationTokenSource timeout = log.Metadata.StartTimeout();
        try
        {
            return ownership is null ? Invalid("this node has no object store: start all nodes with --tier")
                : await ownership.BeginAdoptionAsync(timeout.Token) is { IsSuccess: false } failed ? Invalid(failed.Reason)
                : null;
        }
        catch (Exception failure) when (failure is ObjectStoreException or OperationCanceledException)
        {
            return BrokerError.Unavailable(
                failure is ObjectStoreException ? failure.Message : "the object store or the metadata leader did not respond in time");
        }
    }

    private async ValueTask<BrokerError?> CreateAsync(AdoptedTopicDocument topic)
    {
        if (!TopicName.TryParse(topic.Name, out TopicName name) || name.IsReserved
            || topic.Ends.Count is 0 or > PartitionNumber.PartitionsMax || topic.NextSegments.Count != topic.Ends.Count
                || !AreOffsets(topic.Ends)
            || topic.NextSegments.Any(static number => number is < 1 or >= SegmentNumber.ValueMax))
        {
            return Invalid($"topic {topic.Name} has an invalid name or invalid partitions");
        }

        Result<TopicConfiguration> configuration = RestoreService.ConfigurationOf(name, topic.Settings, extraText: "", view.State);
        Result<TopicCreationResult> created =
            configuration.Error ?? await log.Topics.CreateAsync(new TopicDefinition(name, topic.Ends.Count)
        {
            Uuid = TopicUuid.Of(topic.Uuid),
            Starts = [.. topic.Ends.Select(static end => new Offset(end))],
            FirstSegments = [.. topic.NextSegments.Select(static number => new SegmentNumber(number))],
            Configuration = configuration.Value,
        });
        return created.Error
            ?? (view.State.FindTopic(name)?.Uuid.Value == topic.Uuid ? null : BrokerError.Invalid(SavingErrors.TopicIsThere(name)));
    }

    private async ValueTask<BrokerError?> AttachAsync(AdoptedSegmentsDocument adopted)
    {
        AttachedSegment[] segments = [.. adopted.Segments.Select(SegmentOf).OfType<AttachedSegment>()];
        if (!TopicName.TryParse(adopted.Topic, out TopicName name) || adopted.Partition < 0 || !AreOffsets(adopted.Start)
            || segments.Length != adopted.Segments.Count || segments.Length > AttachSegments.CountMax)
        {
            return Invalid(
                $"the request to attach tiered segments to topic {adopted.Topic} has an invalid name, partition, offset or segment list");
        }

        TopicSearch search = await log.Lookup.FindAsync(name);
        return search.Topic is not { } topic
            ? search.Error
            : await log.Metadata.ChangeAsync(
                new AttachSegments(topic.PartitionId(adopted.Partition), [.. segments], new Offset(adopted.Start)));
    }
}
