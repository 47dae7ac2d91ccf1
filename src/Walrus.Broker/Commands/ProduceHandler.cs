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

    public ValueTask<Reply> HandleAsync(in Request request)
    {
        // As with PUT: order is decided here.
        if (_unknown.IsLooking(request.Topic) || topics.Find(request.Topic) is not { } topic)
        {
            return LookAndAppendAsync(request.Topic, request.Partition, new SequencedEntries(request.Producer, request.Lengths, request.Payload.ToArray()));
        }

        // The router has its own copy when it returns.
        int bytes = (int)request.Payload.Length;
        byte[] values = ArrayPool<byte>.Shared.Rent(bytes);
        request.Payload.CopyTo(values);
        ValueTask<Reply> reply = AppendAsync(topic, request.Partition, new SequencedEntries(request.Producer, request.Lengths, values.AsMemory(0, bytes)));
        ArrayPool<byte>.Shared.Return(values);
        return reply;
    }

    private ValueTask<Reply> LookAndAppendAsync(TopicName name, int partition, SequencedEntries entries) =>
        _unknown.RunAsync(name, () => topics.FindAsync(name), search => topics.Find(name) is { } topic ? AppendAsync(topic, partition, entries) : new ValueTask<Reply>(search.NotFound));

    private ValueTask<Reply> AppendAsync(TopicMetadata topic, int partition, in SequencedEntries entries) => partition < topic.Partitions.Length
        ? CompleteAsync(topic.Name, router.AppendAsync(topic.PartitionId(partition), entries))
        : new ValueTask<Reply>(Reply.Error(ErrorTexts.UnknownPartition(topic.Name, partition)));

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
