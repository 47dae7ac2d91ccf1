using System.Buffers;
using System.Globalization;
using System.Text;
using Walrus.Cluster;
using Walrus.Protocol;

namespace Walrus.Broker.Commands;

/// <summary>
/// <c>PRODUCE topic partition producer epoch sequence lengths payload</c>: appends a producer's batch to the partition that it names, wherever that is led,
/// unless it is there already. Answered with the first entry's offset.
/// </summary>
internal sealed class ProduceHandler(TopicLookup topics, PartitionRouter router) : ICommandHandler
{
    private readonly PutQueue _unknown = new();

    public RequestKind Kind => RequestKind.Produce;

    /// <summary>As with PUT, order is decided here. The router has its own copy of the values when it returns.</summary>
    public ValueTask<Reply> HandleAsync(in Request request) => !_unknown.IsLooking(request.Topic) && topics.Find(request.Topic) is { } topic
        ? AppendAsync(topic, request)
        : LookAndAppendAsync(request with { Payload = new ReadOnlySequence<byte>(request.Payload.ToArray()) });

    private ValueTask<Reply> LookAndAppendAsync(Request request) => _unknown.RunAsync(
        request.Topic, () => topics.FindAsync(request.Topic), search => topics.Find(request.Topic) is { } topic ? AppendAsync(topic, request) : new ValueTask<Reply>(search.NotFound));

    private ValueTask<Reply> AppendAsync(TopicMetadata topic, in Request request) => request.Partition < topic.Partitions.Length
        ? CompleteAsync(topic.Name, router.AppendAsync(topic.PartitionId(request.Partition), request.Producer, request.Lengths.Span, request.Payload))
        : new ValueTask<Reply>(Reply.Error(ErrorTexts.UnknownPartition(topic.Name, request.Partition)));

    private static async ValueTask<Reply> CompleteAsync(TopicName name, ValueTask<RoutedAppend> append)
    {
        RoutedAppend end = await append;
        return end.Fate == RouteFate.Acknowledged ? Reply.Entry(Encoding.ASCII.GetBytes(end.Offset.Value.ToString(CultureInfo.InvariantCulture))) : Failure(name, end);
    }

    /// <summary>What a batch that was not acknowledged is answered with.</summary>
    public static Reply Failure(TopicName name, in RoutedAppend end) => end.Fate switch
    {
        RouteFate.TopicGone => Reply.TopicGone(name),
        RouteFate.Unknown => Reply.Error(ErrorTexts.OutcomeUnknown(end.Reason)),
        RouteFate.Failed => Reply.Error(end.Reason ?? "the store failed"),
        RouteFate.OutOfOrder => Reply.Error(ProducerTexts.OutOfOrder(end.Number)),
        RouteFate.Fenced => Reply.Error(ProducerTexts.Fenced(end.Number)),
        RouteFate.UnknownProducer => Reply.Error(ErrorTexts.OutcomeUnknown(ProducerTexts.UnknownProducer)),
        RouteFate.TooManyProducers => Reply.Error(ProducerTexts.TooManyProducers),
        _ => Reply.Error(ErrorTexts.Unavailable(end.Reason)),
    };
}
