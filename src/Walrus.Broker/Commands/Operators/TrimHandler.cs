using System.Text;
using Walrus.Cluster;
using Walrus.Protocol;

namespace Walrus.Broker.Commands.Operators;

/// <summary>
/// <c>TRIM topic segment [partition [index]]</c>: what lies before the segment, or before that entry of it, is given up in the whole cluster; before a segment
/// also what cannot be read any more.
/// </summary>
internal sealed class TrimHandler(TopicLookup topics, CommittedEnds ends, MetadataChanges changes) : ICommandHandler
{
    public RequestKind Kind => RequestKind.Trim;

    public ValueTask<Reply> HandleAsync(in Request request) => TrimAsync(request.Topic, request.Partition, request.Segment, request.Index);

    private async ValueTask<Reply> TrimAsync(TopicName name, int number, SegmentNumber first, long index)
    {
        TopicSearch search = await topics.FindAsync(name, TopicId.None, number, first);
        if (search.Topic is not { } topic)
        {
            return search.NotFound;
        }

        if (number >= topic.Partitions.Length)
        {
            return Reply.Error(ErrorTexts.UnknownPartition(name, number));
        }

        // It is gone already: a repeated request succeeds.
        PartitionMetadata partition = topic.Partitions[number];
        SegmentMetadata? segment = partition.Find(first);
        if (segment is null && !(first.Value >= SegmentNumber.First.Value && first.Value < partition.First.Number.Value))
        {
            return Reply.Error(ErrorTexts.UnknownSegment(name, first));
        }

        if (segment is null || (index == 0 && first == partition.First.Number))
        {
            return NothingFreed(name, partition, number);
        }

        return index > 0
            ? await TrimAsync(topic.PartitionId(number), segment, index)
            : await changes.ChangeAsync(
                new TrimSegments(topic.PartitionId(number), new SegmentNumber(first.Value - 1)),
                _ => segment.Base > partition.Start ? Reply.Ok : NothingFreed(name, partition, number));
    }

    /// <summary>On a full disk a plain OK would be taken for room that was made.</summary>
    private static Reply NothingFreed(TopicName name, PartitionMetadata partition, int number)
    {
        string later = partition.Last.Base > partition.Start ? $"TRIM {name} {partition.Last.Number} {number} frees all sealed segments; " : "";
        return Reply.Entry(Encoding.UTF8.GetBytes(
            $"nothing was freed: nothing lies before that segment. {later}CONFIGURE {name} {{\"retention_bytes\":1073741824}} frees what is beyond so many bytes, also of the open segment, and DELETE {name} all of it"));
    }

    /// <summary>Never beyond what readers see: what lies there is not known yet.</summary>
    private async ValueTask<Reply> TrimAsync(PartitionId partition, SegmentMetadata segment, long index)
    {
        if ((segment.SealedEnd ?? await ends.FindAsync(partition, CancellationToken.None)) is not { } end)
        {
            return Reply.Error(ErrorTexts.EndUnavailable);
        }

        return index > end - segment.Base
            ? Reply.Error(ErrorTexts.TrimBeyondEnd)
            : await changes.ChangeAsync(new AdvanceStarts([new PartitionStart(partition, segment.Base + index)]));
    }
}
