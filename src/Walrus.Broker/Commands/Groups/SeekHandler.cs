using Walrus.Cluster;
using Walrus.Protocol;

namespace Walrus.Broker.Commands.Groups;

/// <summary><c>SEEK topic group place [partition]</c>: puts a group somewhere, in one partition or in all, one after the other.</summary>
internal sealed class SeekHandler(TopicLookup topics, ConsumerGroups groups, CommittedEnds ends) : ICommandHandler
{
    public RequestKind Kind => RequestKind.Seek;

    public ValueTask<Reply> HandleAsync(in Request request) => SeekAsync(request.Topic, request.Group!);

    private async ValueTask<Reply> SeekAsync(TopicName name, GroupRequest group)
    {
        TopicSearch search = await topics.FindAsync(name, TopicId.None, group.Partition ?? 0);
        if (search.Topic is not { } topic)
        {
            return search.NotFound;
        }

        int partitions = topic.Partitions.Length;
        if (group.Partition >= partitions)
        {
            return Reply.Error(ErrorTexts.UnknownPartition(name, group.Partition.Value));
        }

        if (group is { Place: SeekPlace.Offset, Partition: null } && partitions > 1)
        {
            return Reply.Error(GroupErrors.SeekRequiresPartition);
        }

        // All places first: "unavailable" says that nothing was done.
        int first = group.Partition ?? 0;
        Offset[] positions = new Offset[group.Partition is null ? partitions : 1];
        for (int index = 0; index < positions.Length; index++)
        {
            Offset start = topic.Partitions[first + index].Start;
            Offset? found = group.Place == SeekPlace.Start ? start : await ends.FindAsync(topic.PartitionId(first + index), CancellationToken.None);
            if (found is not { } end)
            {
                return Reply.Error(ErrorTexts.EndUnavailable);
            }

            if (group.Place == SeekPlace.Offset && group.Offset > end.Value)
            {
                return Reply.Error(GroupErrors.BeyondEnd(name, first + index, group.Offset, end.Value));
            }

            positions[index] = group.Place switch
            {
                SeekPlace.Start => start,
                SeekPlace.End => end,
                _ => Offset.Max(start, new Offset(group.Offset)),
            };
        }

        return await MoveAsync(topic, first, positions, group.Group);
    }

    private async ValueTask<Reply> MoveAsync(TopicMetadata topic, int first, Offset[] positions, CursorName group)
    {
        for (int index = 0; index < positions.Length; index++)
        {
            GroupAnswer change = await groups.SeekAsync(topic.PartitionId(first + index), group, positions[index], CancellationToken.None);
            if (change.Fate != CursorFate.Done)
            {
                bool isPartDone = index > 0 && change.Fate == CursorFate.Unavailable;
                return GroupReplies.Of(isPartDone ? change with { Fate = CursorFate.Unknown } : change, topic.Name);
            }
        }

        return Reply.Ok;
    }
}
