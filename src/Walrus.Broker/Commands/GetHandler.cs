using System.Runtime.CompilerServices;
using Walrus.Cluster;
using Walrus.Protocol;

namespace Walrus.Broker.Commands;

/// <summary>
/// <c>GET topic</c>: the next entry of the topic's shared cursor, whose move is committed before the answer leaves: no entry is given out twice, and one that
/// is given out to a client that dies is not given out again. With several partitions, each call begins with the next one, so that all drain alike.
/// </summary>
internal sealed class GetHandler(TopicLookup topics, SharedCursors cursors, PartitionRotation rotation) : ICommandHandler
{
    public RequestKind Kind => RequestKind.Get;

    public ValueTask<Reply> HandleAsync(in Request request) => topics.Find(request.Topic) is { } topic
        ? ReadAsync(topic, rotation.Next(topic))
        : FindAndReadAsync(request.Topic);

    private async ValueTask<Reply> FindAndReadAsync(TopicName name)
    {
        TopicSearch search = await topics.FindAsync(name);
        return search.Topic is { } topic ? await ReadAsync(topic, rotation.Next(topic)) : search.NotFound;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<Reply> ReadAsync(TopicMetadata topic, int first)
    {
        CursorAnswer read = await cursors.NextOfAnyAsync(topic, first, CursorName.Shared);
        return read.Fate switch
        {
            CursorFate.Done => Reply.Entry(read.Entry!.Value),
            CursorFate.Empty => Reply.Empty,
            CursorFate.TopicGone => Reply.TopicGone(topic.Name),
            CursorFate.Unknown => Reply.Error(ErrorTexts.OutcomeUnknown(read.Reason)),
            _ => Reply.Error(ErrorTexts.Unavailable(read.Reason)),
        };
    }
}
