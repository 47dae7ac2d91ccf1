using System.Buffers;
using Walrus.Cluster;
using Walrus.Protocol;

namespace Walrus.Broker.Commands;

/// <summary>
/// <c>PUT topic payload</c>: appends to the topic's partitions in turn, wherever they are led. Answered when the entry is acknowledged as the topic's
/// configuration says.
/// </summary>
internal sealed class PutHandler(TopicLookup topics, PartitionRouter router, PartitionRotation rotation) : ICommandHandler
{
    private readonly PutQueue _unknown = new();
    private readonly TaskMap<RoutedAppend, TopicName, Reply> _answers = new(Answer, Limits.PooledRequestsMax);

    public RequestKind Kind => RequestKind.Put;

    public ValueTask<Reply> HandleAsync(in Request request)
    {
        // While an earlier PUT still looks for its topic, later ones stay behind it: order is decided here.
        if (!_unknown.IsLooking(request.Topic) && topics.Find(request.Topic) is { } topic)
        {
            return _answers.Apply(Append(topic, request.Payload), topic.Name);
        }

        return LookAndAppendAsync(request.Topic, new ReadOnlySequence<byte>(request.Payload.ToArray()));
    }

    /// <summary>By itself because what a lambda sees is an object that is made when its method begins.</summary>
    private ValueTask<Reply> LookAndAppendAsync(TopicName name, ReadOnlySequence<byte> payload) =>
        _unknown.RunAsync(name, () => topics.FindAsync(name), search => topics.Find(name) is { } topic
            ? _answers.Apply(Append(topic, payload), name)
            : new ValueTask<Reply>(search.NotFound));

    private static Reply Answer(RoutedAppend end, TopicName name) => end.Fate switch
    {
        RouteFate.Acknowledged => Reply.Ok,
        RouteFate.TopicGone => Reply.TopicGone(name),
        RouteFate.Unknown => Reply.Error(ErrorTexts.OutcomeUnknown(end.Reason)),
        RouteFate.Failed => Reply.Error(end.Reason ?? "the store failed"),
        _ => Reply.Error(ErrorTexts.Unavailable(end.Reason)),
    };

    private ValueTask<RoutedAppend> Append(TopicMetadata topic, in ReadOnlySequence<byte> payload) =>
        router.AppendAsync(topic.PartitionId(rotation.Next(topic)), payload);
}
