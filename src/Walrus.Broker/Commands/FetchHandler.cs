using Walrus.Cluster;
using Walrus.Protocol;

namespace Walrus.Broker.Commands;

/// <summary>
/// <c>FETCH topic segment index [partition [id]]</c>: one committed entry by its place, from any node with a copy; moves no cursor and leaves nothing behind.
/// </summary>
internal sealed class FetchHandler(TopicLookup topics, EntryLookup entries) : ICommandHandler
{
    public RequestKind Kind => RequestKind.Fetch;

    public ValueTask<Reply> HandleAsync(in Request request) => FetchAsync(request.Topic, request.TopicId, request.Partition, request.Segment, request.Index);

    private async ValueTask<Reply> FetchAsync(TopicName name, TopicId id, int number, SegmentNumber segmentNumber, long index)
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

        if (topic.Partitions[number].Find(segmentNumber) is not { } segment)
        {
            return Reply.Error(ErrorTexts.UnknownSegment(name, segmentNumber));
        }

        if (index > Limits.MetadataNumberMax - segment.Base.Value)
        {
            return Reply.Empty; // Beyond every end, and beyond what one node asks another for.
        }

        Offset at = segment.Base + index;
        if (at < topic.Partitions[number].Start)
        {
            return Reply.Error(ErrorTexts.UnknownSegment(name, segmentNumber)); // Given up, though the rest of the segment is there.
        }

        EntryRead read = await entries.FindAsync(topic.PartitionId(number), segment, at, CancellationToken.None);
        return read.Fate switch
        {
            ReadFate.Entries => Reply.Fetched(read.Entry!.Offset.Next - segment.Base, read.Entry.Value),
            ReadFate.AtEnd => Reply.Empty,
            ReadFate.Gone when topics.Find(name)?.Id != topic.Id => Reply.TopicGone(name),
            ReadFate.Unavailable => Reply.Error(ErrorTexts.Unavailable(read.Reason)),
            _ => Reply.Error(ErrorTexts.UnknownSegment(name, segmentNumber)),
        };
    }
}
