using System.Buffers;
using System.Diagnostics;
using System.Globalization;
using System.Text;
using Walrus.Broker.Results;
using Walrus.Broker.Security;
using Walrus.Broker.Services;
using Walrus.Cluster;
using Walrus.Cluster.Metadata;
using Walrus.Protocol;

namespace Walrus.Broker.Frontends.Native.Commands;

/// <summary>The commands that append records, and PRODUCER, which allocates a producer ID.</summary>
internal sealed class ProduceCommands(ProduceService produce) : ICommandHandler
{
    private const int PooledTasksMax = 4_096;

    private readonly TaskMap<RoutedAppend, TopicName, Reply> _putReplies = new(EncodePut, PooledTasksMax);

    public IEnumerable<RequestKind> Kinds =>
        [RequestKind.Put, RequestKind.Produce, RequestKind.Append, RequestKind.AppendAt, RequestKind.Producer];

    public ValueTask<Reply> HandleAsync(ClientSession session, in Request request, CancellationToken left) => request.Kind switch
    {
        RequestKind.Put or RequestKind.Produce or RequestKind.Append or RequestKind.AppendAt =>
            produce.TryResolveInOrder(request.Topic) is { } topic ? AppendAsync(topic, request) : ResolveAndAppendAsync(request),
        RequestKind.Producer =>
            Reply.OfAsync(
                produce.AllocateProducerIdAsync(), static id => Reply.Entry(new ProducerGrant(id, new ProducerEpoch(0)).ToBytes())),
        _ => throw new UnreachableException(),
    };

    private ValueTask<Reply> ResolveAndAppendAsync(in Request request)
    {
        Request copy = request with { Payload = new ReadOnlySequence<byte>(request.Payload.ToArray()) };
        return produce.ResolveInOrderAsync(copy.Topic, topic => AppendAsync(topic, copy));
    }

    private ValueTask<Reply> AppendAsync(Result<TopicMetadata> topic, in Request request) =>
        topic.Error is { } error ? new(Reply.Of(error))
        : request.Kind == RequestKind.Put ? _putReplies.Apply(produce.AppendValueAsync(topic.Value, request.Payload), request.Topic)
        : request.Kind == RequestKind.Produce ? AppendValuesAsync(topic.Value, request)
        : AppendBatchAsync(topic.Value, request);

    private ValueTask<Reply> AppendValuesAsync(TopicMetadata topic, in Request request)
    {
        if (request.Partition >= topic.Partitions.Length)
        {
            return new(Reply.Of(BrokerError.UnknownPartition(topic.Name, request.Partition)));
        }

        return EncodeAsync(
            topic.Name, null, produce.AppendValuesAsync(topic, request.Partition, request.Producer, request.Lengths.Span, request.Payload));
    }

    private ValueTask<Reply> AppendBatchAsync(TopicMetadata topic, in Request request)
    {
        ReadOnlyMemory<byte> bytes = request.Payload.IsSingleSegment ? request.Payload.First : request.Payload.ToArray();
        Result<PreparedBatch> batch = produce.Prepare(topic, request.Partition, bytes, request.Condition);
        return batch.Error is { } error
            ? new(Reply.Of(error))
            : EncodeAsync(topic.Name, batch.Value.Partition.Number.Value, produce.AppendBatchAsync(batch.Value));
    }

    private static Reply EncodePut(RoutedAppend result, TopicName topic) =>
        result.Outcome == RoutingOutcome.Acknowledged ? Reply.Ok : Reply.Of(ProduceService.ErrorOf(topic, result));

    private static async ValueTask<Reply> EncodeAsync(TopicName topic, int? partition, ValueTask<RoutedAppend> append)
    {
        RoutedAppend result = await append;
        if (result.Outcome != RoutingOutcome.Acknowledged)
        {
            return Reply.Of(ProduceService.ErrorOf(topic, result));
        }

        return Reply.Entry(Encoding.ASCII.GetBytes(partition is { } number
            ? string.Create(CultureInfo.InvariantCulture, $"{number} {result.Offset.Value}")
            : result.Offset.Value.ToString(CultureInfo.InvariantCulture)));
    }
}
