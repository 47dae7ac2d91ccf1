using Walrus.Broker.Configuration;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Kafka;
using Walrus.Storage;

namespace Walrus.Broker.Frontends.Kafka.Records;

/// <summary>ListOffsets and OffsetForLeaderEpoch: finds offsets by timestamp and by leader epoch.</summary>
internal sealed class ListOffsetsHandler(KafkaContext context) : IKafkaHandler
{
    private const short MaxTimestampFrom = 7;
    private const short EarliestLocalFrom = 8;
    private const short LatestTieredFrom = 9;
    private const short EarliestPendingUploadFrom = 11;

    /// <inheritdoc/>
    public IEnumerable<ApiKey> Keys => [ApiKey.ListOffsets, ApiKey.OffsetForLeaderEpoch];

    /// <inheritdoc/>
    public async ValueTask<KafkaReply> HandleAsync(KafkaCall call) => new(call.Fields is ListOffsetsRequest list
        ? await ListAsync(list, call)
        : new OffsetForLeaderEpochResponse(await EachAsync(
            ((OffsetForLeaderEpochRequest)call.Fields).Topics,
            static query => (query.Partition, query.CurrentEpoch),
            (query, id, confirmed) => ValueTask.FromResult(FindEpochEnd(query, id, confirmed, call)),
            static (partition, error) => new EpochEnd(partition, error),
            call)));

    /// <summary>
    /// As Kafka does, rejects a partition that the request names more than once. That bounds a request's searches by the number of
    /// partitions.
    /// </summary>
    private async Task<ListOffsetsResponse> ListAsync(ListOffsetsRequest request, KafkaCall call)
    {
        List<TopicItems<OffsetQuery>> accepted = [];
        List<FoundOffset[]> rejected = [];
        foreach (IGrouping<string, TopicItems<OffsetQuery>> topic in request.Topics.GroupBy(static at => at.Topic, StringComparer.Ordinal))
        {
            IGrouping<int, OffsetQuery>[] partitions = [.. topic.SelectMany(static at => at.Partitions).GroupBy(static at => at.Partition)];
            accepted.Add(new(topic.Key, [.. from same in partitions where same.Count() == 1 select same.First()]));
            rejected.Add([.. from same in partitions where same.Count() > 1 select new FoundOffset(same.Key, KafkaError.InvalidRequest)]);
        }

        TopicItems<FoundOffset>[] found = await EachAsync(
            accepted,
            static query => (query.Partition, query.LeaderEpoch),
            (query, id, confirmed) => FindOffsetAsync(query, id, confirmed, call),
            static (partition, error) => new FoundOffset(partition, error),
            call);
        return new ListOffsetsResponse([.. found.Select((topic, i) => topic with { Partitions = [.. topic.Partitions, .. rejected[i]] })]);
    }

    /// <summary>
    /// Runs a lookup for each requested partition. The partition's offsets are first confirmed with its leader, because a stale result
    /// would make a consumer reset its position.
    /// </summary>
    private async Task<TopicItems<TResult>[]> EachAsync<TQuery, TResult>(
        IReadOnlyList<TopicItems<TQuery>> topics,
        Func<TQuery, (int Partition, int Epoch)> targetOf,
        Func<TQuery, PartitionId, ConfirmedPartition, ValueTask<TResult>> find,
        Func<int, KafkaError, TResult> reject,
        KafkaCall call)
    {
        bool needsStable = call.Fields is ListOffsetsRequest { IsReadCommitted: true };
        bool fencesStale = Epochs.FencesStale(context.View.Health);
        TopicFinder finder = new(context);
        TopicItems<TResult>[] results = new TopicItems<TResult>[topics.Count];
        for (int i = 0; i < results.Length; i++)
        {
            (string name, IReadOnlyList<TQuery> queries) = topics[i];
            (TopicMetadata? topic, KafkaError error) = await finder.FindAsync(
                new TopicReference(Guid.Empty, name), KafkaError.NotLeader, queries.Select(query => targetOf(query).Partition));
            results[i] = new TopicItems<TResult>(name, await Task.WhenAll(queries.Select(query => OneAsync(topic, error, query))));
        }

        return results;

        async Task<TResult> OneAsync(TopicMetadata? topic, KafkaError topicError, TQuery query)
        {
            (int partition, int epoch) = targetOf(query);
            if (topic?.Find(new PartitionNumber(partition)) is null)
            {
                return reject(partition, topic is null ? topicError : KafkaError.UnknownTopicOrPartition);
            }

            PartitionId id = topic.PartitionId(partition);
            return await context.Services.Fetch.ConfirmAsync(id, call.Left, needsStable) is not { } confirmed
                ? reject(partition, KafkaError.NotLeader)
                : Epochs.Check(confirmed.Metadata, epoch, fencesStale) is var error and not KafkaError.None ? reject(partition, error)
                : await find(query, id, confirmed);
        }
    }

    private async ValueTask<FoundOffset> FindOffsetAsync(OffsetQuery query, PartitionId id, ConfirmedPartition confirmed, KafkaCall call)
    {
        PartitionMetadata metadata = confirmed.Metadata;
        Offset? stable = ((ListOffsetsRequest)call.Fields).IsReadCommitted ? confirmed.StableEnd : null;
        switch (query.Time)
        {
            case OffsetQuery.Latest:
                Offset end = stable ?? confirmed.HighWatermark;
                return new FoundOffset(query.Partition, KafkaError.None, -1, end.Value, Epochs.NumberOf(metadata.At(end) ?? metadata.Last));
            case OffsetQuery.Earliest:
                return new FoundOffset(query.Partition, KafkaError.None, -1, metadata.Start.Value, Epochs.NumberOf(metadata.First));
            case OffsetQuery.EarliestLocal when call.Header.Version >= EarliestLocalFrom:
                SegmentMetadata local = metadata.Segments.Find(static segment => !segment.IsRemote)!;
                return new FoundOffset(
                    query.Partition, KafkaError.None, -1, Offset.Max(local.Base, metadata.Start).Value, Epochs.NumberOf(local));
            case OffsetQuery.LatestTiered when call.Header.Version >= LatestTieredFrom:
                return TierPolicy.LastUploaded(metadata) is { SealedEnd: { } uploaded } tiered
                    ? new FoundOffset(query.Partition, KafkaError.None, -1, uploaded.Value - 1, Epochs.NumberOf(tiered))
                    : new FoundOffset(query.Partition, KafkaError.None);
            case OffsetQuery.EarliestPendingUpload when call.Header.Version >= EarliestPendingUploadFrom:
                return FindPendingUpload(id, metadata);
            case OffsetQuery.MaxTimestamp when call.Header.Version >= MaxTimestampFrom:
                return Respond(id, await FindNewestAsync(id, call.Left), stable);
            case < 0:
                return new FoundOffset(query.Partition, KafkaError.UnsupportedVersion);
            default:
                return Respond(id, await context.Services.Fetch.FindTimeAsync(id, new EntryTimestamp(query.Time), call.Left), stable);
        }
    }

    private FoundOffset FindPendingUpload(PartitionId id, PartitionMetadata metadata)
    {
        if (TierPolicy.SettingsOf(context.View.State.FindTopic(id.Topic)) is null)
        {
            return new FoundOffset(id.Number.Value, KafkaError.None);
        }

        Offset first = Offset.Max(TierPolicy.LastUploaded(metadata)?.SealedEnd ?? metadata.Start, metadata.Start);
        return new FoundOffset(id.Number.Value, KafkaError.None, -1, first.Value, Epochs.NumberOf(metadata.At(first) ?? metadata.Last));
    }

    private FoundOffset Respond(PartitionId id, TimeSearch search, Offset? stableEnd) => search.Status switch
    {
        PartitionReadStatus.Entries when search.Offset >= stableEnd => new FoundOffset(id.Number.Value, KafkaError.None),
        PartitionReadStatus.Entries when context.View.State.FindPartition(id)?.At(search.Offset) is { } segment =>
            new FoundOffset(id.Number.Value, KafkaError.None, search.Time.UnixMilliseconds, search.Offset.Value, Epochs.NumberOf(segment)),
        PartitionReadStatus.AtEnd => new FoundOffset(id.Number.Value, KafkaError.None),
        PartitionReadStatus.Gone => new FoundOffset(id.Number.Value, KafkaError.UnknownTopicOrPartition),
        _ => new FoundOffset(id.Number.Value, KafkaError.NotLeader),
    };

    /// <summary>Finds the first record with the largest timestamp by a binary search over timestamps.</summary>
    private async ValueTask<TimeSearch> FindNewestAsync(PartitionId id, CancellationToken cancellationToken)
    {
        TimeSearch best = await context.Services.Fetch.FindTimeAsync(id, new EntryTimestamp(0), cancellationToken);
        long above = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();
        while (best.Status == PartitionReadStatus.Entries && best.Time.UnixMilliseconds < above - 1)
        {
            long middle = best.Time.UnixMilliseconds + ((above - best.Time.UnixMilliseconds) / 2);
            TimeSearch newer = await context.Services.Fetch.FindTimeAsync(id, new EntryTimestamp(middle), cancellationToken);
            if (newer.Status == PartitionReadStatus.AtEnd)
            {
                above = middle;
            }
            else
            {
                best = newer;
            }
        }

        return best;
    }

    private static EpochEnd FindEpochEnd(EpochQuery query, PartitionId id, ConfirmedPartition confirmed, KafkaCall call)
    {
        if (Epochs.FindEnd(confirmed.Metadata, query.Epoch, confirmed.LogEnd) is not var (epoch, end))
        {
            return new EpochEnd(query.Partition, KafkaError.None);
        }

        // Only a consumer sends its current epoch.
        EpochEnd exact = new(query.Partition, KafkaError.None, epoch, end.Value);
        if (query.CurrentEpoch < 0 || !call.Needs(Workarounds.EpochEnd))
        {
            return exact;
        }

        // librdkafka rewinds to the end offset if its position is larger when the response arrives. A Fetch in flight can cause that.
        if (!Epochs.MayBeTruncated(confirmed.Metadata, query.Epoch))
        {
            call.Librdkafka!.EpochGuard.Forget(id);
            return new EpochEnd(query.Partition, KafkaError.None, epoch, long.MaxValue);
        }

        return end < confirmed.HighWatermark
            && call.Librdkafka!.EpochGuard.Reject(id, query.Epoch, Epochs.NumberOf(confirmed.Metadata.Last))
            ? new EpochEnd(query.Partition, KafkaError.FencedLeaderEpoch)
            : exact;
    }
}
