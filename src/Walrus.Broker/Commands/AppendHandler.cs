using System.Buffers;
using System.Globalization;
using System.Text;
using Walrus.Broker.Kafka.Configs;
using Walrus.Cluster;
using Walrus.Kafka;
using Walrus.Protocol;
using Walrus.Storage;

namespace Walrus.Broker.Commands;

/// <summary>
/// <c>APPEND topic partition batch</c>: appends a record batch as it is, as Kafka's Produce does: to the partition that it names, or to that of its first key,
/// or to the one whose turn it is.
/// </summary>
internal sealed class AppendHandler(TopicLookup topics, PartitionRouter router, PartitionRotation rotation, BatchIntake intake, TimeProvider time) : ICommandHandler
{
    private readonly PutQueue _unknown = new();

    public RequestKind Kind => RequestKind.Append;

    public ValueTask<Reply> HandleAsync(in Request request)
    {
        // As with PUT: order is decided here.
        if (!_unknown.IsLooking(request.Topic) && topics.Find(request.Topic) is { } topic)
        {
            return Append(topic, request.Partition, request.Payload.IsSingleSegment ? request.Payload.First : request.Payload.ToArray());
        }

        return LookAndAppendAsync(request.Topic, request.Partition, request.Payload.ToArray());
    }

    private ValueTask<Reply> LookAndAppendAsync(TopicName name, int partition, byte[] batch) =>
        _unknown.RunAsync(name, () => topics.FindAsync(name), search => topics.Find(name) is { } topic ? Append(topic, partition, batch) : new ValueTask<Reply>(search.NotFound));

    private ValueTask<Reply> Append(TopicMetadata topic, int partition, ReadOnlyMemory<byte> bytes)
    {
        if (partition >= topic.Partitions.Length)
        {
            return new ValueTask<Reply>(Reply.Error(ErrorTexts.UnknownPartition(topic.Name, partition)));
        }

        int bytesMax = TopicConfigs.MessageBytesMax(topic.Configuration, int.MaxValue);
        if (bytes.Length > bytesMax)
        {
            return new ValueTask<Reply>(Reply.Error(BatchTexts.Invalid($"it has {bytes.Length} bytes, and the topic takes {bytesMax} ({TopicConfig.MaxMessageBytes})")));
        }

        IntakeResult taken = intake.Take(bytes, IntakeTexts.RulesOf(topic.Configuration, time.GetUtcNow()));
        if (taken.Fault != IntakeFault.None)
        {
            return new ValueTask<Reply>(Reply.Error(BatchTexts.Invalid(IntakeTexts.Of(taken.Fault))));
        }

        int chosen = partition == Request.AnyPartition ? Choose(topic, taken.Batch.Bytes) : partition;
        return EndAsync(topic.Name, chosen, router.AppendAsync(topic.PartitionId(chosen), new BatchAppend(taken.Batch, AckPolicy.Quorum)));
    }

    /// <summary>Equal keys go to the same partition, the one that <c>PutTarget.ByKey</c> of our client names.</summary>
    private int Choose(TopicMetadata topic, ReadOnlyMemory<byte> batch) =>
        topic.Partitions.Length == 1 ? 0
        : RecordBatchReader.TryRead(batch) is [{ Key: { } key }, ..] ? (int)(Crc32C.Compute(key.Span) % (uint)topic.Partitions.Length)
        : rotation.Next(topic);

    private static async ValueTask<Reply> EndAsync(TopicName name, int partition, ValueTask<RoutedAppend> append)
    {
        RoutedAppend end = await append;
        return end.Fate == RouteFate.Acknowledged
            ? Reply.Entry(Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{partition} {end.Offset}")))
            : ProduceHandler.Failure(name, end);
    }
}
