using Walrus.Cluster;
using Walrus.Kafka;
using Walrus.Storage;

namespace Walrus.Broker.Kafka.Records;

/// <summary>ListOffsets and OffsetForLeaderEpoch: places in partitions, by time and by epoch.</summary>
internal sealed class OffsetsHandler(KafkaContext context) : IKafkaHandler
{
    private const short MaxTimestampFrom = 7;
    private const short EarliestLocalFrom = 8;

    /// <inheritdoc/>
    public IEnumerable<ApiKey> Keys => [ApiKey.ListOffsets, ApiKey.OffsetForLeaderEpoch];

    /// <inheritdoc/>
    public async ValueTask<KafkaReply> HandleAsync(KafkaCall call) => new(call.Fields is ListOffsetsRequest list
        ? new ListOffsetsAnswer(await EachAsync(list.Topics, (topic, query) => FindAsync(topic, query, call)))
        : new OffsetForLeaderEpochAnswer(await EachAsync(((OffsetForLeaderEpochRequest)call.Fields).Topics, (topic, query) => FindEndAsync(topic, query, call))));

    private async Task<TopicItems<TAnswer>[]> EachAsync<TQuery, TAnswer>(IReadOnlyList<TopicItems<TQuery>> topics, Func<TopicMetadata?, TQuery, Task<TAnswer>> answer)
    {
        TopicItems<TAnswer>[] answers = new TopicItems<TAnswer>[topics.Count];
        for (int i = 0; i < answers.Length; i++)
        {
            (TopicMetadata? topic, _) = await context.FindAsync(new TopicReference(Guid.Empty, topics[i].Topic));
            answers[i] = new TopicItems<TAnswer>(topics[i].Topic, await Task.WhenAll(topics[i].Partitions.Select(query => answer(topic, query))));
        }

        return answers;
    }

    private async Task<FoundOffset> FindAsync(TopicMetadata? topic, OffsetQuery query, KafkaCall call)
    {
        if (topic?.Find(new PartitionNumber(query.Partition)) is not { } known)
        {
            return new FoundOffset(query.Partition, KafkaError.UnknownTopicOrPartition);
        }

        PartitionId partition = topic.PartitionId(query.Partition);
        if (await context.CatchUpAsync(partition, known, query.LeaderEpoch, call.Left) is not { } chain)
        {
            return new FoundOffset(query.Partition, KafkaError.LeaderNotAvailable);
        }

        if (Epochs.Check(chain, query.LeaderEpoch) is var stale and not KafkaError.None)
        {
            return new FoundOffset(query.Partition, stale);
        }

        switch (query.Time)
        {
            case OffsetQuery.Latest:
                return await context.FindEndAsync(partition, call.Left) is var (after, end)
                    ? new FoundOffset(query.Partition, KafkaError.None, -1, end.Value, Epochs.NumberOf(after.Last))
                    : new FoundOffset(query.Partition, KafkaError.LeaderNotAvailable);
            case OffsetQuery.Earliest:
            case OffsetQuery.EarliestLocal when call.Header.Version >= EarliestLocalFrom:
                return new FoundOffset(query.Partition, KafkaError.None, -1, chain.Start.Value, Epochs.NumberOf(chain.First));
            case OffsetQuery.MaxTimestamp when call.Header.Version >= MaxTimestampFrom:
                return Answer(query, await FindNewestAsync(partition, call.Left));
            case < 0:
                return new FoundOffset(query.Partition, KafkaError.UnsupportedVersion);
            default:
                return Answer(query, await context.Data.Reader.FindTimeAsync(partition, new EntryTimestamp(query.Time), call.Left));
        }

        FoundOffset Answer(OffsetQuery asked, (Offset Offset, EntryTimestamp Time)? found) => found is { } entry
            ? new FoundOffset(asked.Partition, KafkaError.None, entry.Time.UnixMilliseconds, entry.Offset.Value, Epochs.NumberOf(chain.At(entry.Offset) ?? chain.Last))
            : new FoundOffset(asked.Partition, KafkaError.None);
    }

    /// <summary>
    /// The first of the entries with the largest time: halves the times that may be it, for the search goes by the first entry that is not older.
    /// </summary>
    private async ValueTask<(Offset Offset, EntryTimestamp Time)?> FindNewestAsync(PartitionId partition, CancellationToken cancellationToken)
    {
        (Offset Offset, EntryTimestamp Time)? best = await context.Data.Reader.FindTimeAsync(partition, new EntryTimestamp(0), cancellationToken);
        long above = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();
        while (best is { } found && found.Time.UnixMilliseconds + 1 < above)
        {
            long middle = found.Time.UnixMilliseconds + ((above - found.Time.UnixMilliseconds) / 2);
            if (await context.Data.Reader.FindTimeAsync(partition, new EntryTimestamp(middle), cancellationToken) is { } newer)
            {
                best = newer;
            }
            else
            {
                above = middle;
            }
        }

        return best;
    }

    private async Task<EpochEnd> FindEndAsync(TopicMetadata? topic, EpochQuery query, KafkaCall call)
    {
        if (topic?.Find(new PartitionNumber(query.Partition)) is null)
        {
            return new EpochEnd(query.Partition, KafkaError.UnknownTopicOrPartition);
        }

        // First, because "no such epoch" makes a consumer give up its position, and this node may have missed a rollover.
        PartitionId partition = topic.PartitionId(query.Partition);
        if (await context.FindEndAsync(partition, call.Left) is not var (chain, end))
        {
            return new EpochEnd(query.Partition, KafkaError.LeaderNotAvailable);
        }

        if (Epochs.Check(chain, query.CurrentEpoch) is var stale and not KafkaError.None)
        {
            return new EpochEnd(query.Partition, stale);
        }

        if (Epochs.FindEnd(chain, query.Epoch, end) is not { } found)
        {
            return new EpochEnd(query.Partition, KafkaError.None);
        }

        // Consumers name the current epoch, and answer "fenced" by asking again. A Fetch can only have overtaken the question with entries behind that end.
        return query.CurrentEpoch >= 0 && found.End < end && call.EpochQuestions?.Refuse(partition, query.Epoch, Epochs.NumberOf(chain.Last)) == true
            ? new EpochEnd(query.Partition, KafkaError.FencedLeaderEpoch)
            : new EpochEnd(query.Partition, KafkaError.None, found.Epoch, found.End.Value);
    }
}
