using Walrus.Cluster;
using Walrus.Protocol;

namespace Walrus.Broker.Commands;

/// <summary>
/// <c>READ topic partition segment index bytes [id]</c>: committed record batches from a place on, from any node with a copy; moves no cursor and leaves
/// nothing behind.
/// </summary>
internal sealed class ReadHandler(TopicLookup topics, PartitionReader reader) : ICommandHandler
{
    public RequestKind Kind => RequestKind.Read;

    public ValueTask<Reply> HandleAsync(in Request request) =>
        ReadAsync(request.Topic, request.TopicId, request.Partition, request.Segment, request.Index, Math.Min(request.BytesMax, Limits.SegmentPieceBytesMax));

    private async ValueTask<Reply> ReadAsync(TopicName name, TopicId id, int number, SegmentNumber segmentNumber, long index, int bytesMax)
    {
        TopicSearch search = await topics.FindAsync(name, id, number, segmentNumber);
        if (search.Topic is not { } topic)
        {
            return search.NotFound;
        }

        if (number >= topic.Partitions.Length)
        {
            return Reply.Error(ErrorTexts.UnknownPartition(name, number));
        }

        PartitionId partition = topic.PartitionId(number);
        if (segmentNumber.Value == 0)
        {
            return index > Limits.MetadataNumberMax
                ? Reply.Empty
                : Answer(name, topic, segmentNumber, Offset.Zero, bytesMax, await reader.ReadBatchesAsync(partition, new Offset(index), bytesMax, areStored: false, CancellationToken.None));
        }

        if (topic.Partitions[number].Find(segmentNumber) is not { } segment)
        {
            return Reply.Error(ErrorTexts.UnknownSegment(name, segmentNumber));
        }

        if (index > Limits.MetadataNumberMax - segment.Base.Value)
        {
            return Reply.Empty; // As with FETCH: beyond every end.
        }

        Offset at = segment.Base + index;
        return at < topic.Partitions[number].Start
            ? Reply.Error(ErrorTexts.UnknownSegment(name, segmentNumber)) // Given up, though the rest of the segment is there.
            : Answer(name, topic, segmentNumber, segment.Base, bytesMax, await reader.ReadSegmentBatchesAsync(new SegmentId(partition, segmentNumber), at, bytesMax, CancellationToken.None));
    }

    private Reply Answer(TopicName name, TopicMetadata topic, SegmentNumber segment, Offset segmentBase, int bytesMax, in PartitionRead read) => read.Fate switch
    {
        ReadFate.Entries => Reply.Batches(segmentBase, Storage.RecordBatches.Within(read.Batches, bytesMax, hasFirst: true), read.Lent),
        ReadFate.AtEnd => Reply.Empty,
        ReadFate.Gone when topics.Find(name)?.Id != topic.Id => Reply.TopicGone(name),
        ReadFate.Unavailable => Reply.Error(ErrorTexts.Unavailable(read.Reason)),
        _ => Reply.Error(ErrorTexts.UnknownSegment(name, segment)),
    };
}
