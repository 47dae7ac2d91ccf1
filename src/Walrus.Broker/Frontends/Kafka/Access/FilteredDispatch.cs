using System.Buffers;
using Walrus.Broker.Security;
using Walrus.Kafka;

namespace Walrus.Broker.Frontends.Kafka.Access;

/// <summary>
/// Executes the authorized items of a Kafka request. The caller can then add errors for the denied items to the response.
/// </summary>
internal sealed class FilteredDispatch(KafkaDispatcher requests, bool createsTopics, AuditLog audit)
{
    /// <summary>
    /// The lowest OffsetFetch version that <see cref="OffsetFetchRequest.Write"/> encodes. It can express requests of all earlier versions.
    /// </summary>
    private const short OffsetFetchVersion = 8;

    /// <summary>Executes <paramref name="allowed"/> in place of the call's own request.</summary>
    public ValueTask<KafkaReply> HandleAsync(KafkaCall call, object allowed, KafkaRights may) => allowed switch
    {
        MetadataRequest { MayCreate: true, Topics: { } topics } metadata
            when createsTopics && topics.Any(topic => topic.Name is { } name && !may.CreateTopic(name)) => CreateAsync(call, metadata, may),
        OffsetCommitRequest or TxnOffsetCommitRequest or OffsetDeleteRequest or DeleteGroupsRequest
            when ReferenceEquals(allowed, call.Fields) => requests.HandleAsync(call),
        OffsetCommitRequest { Topics: [] } => Respond(new OffsetCommitResponse([])),
        OffsetDeleteRequest { Topics: [] } => Respond(new OffsetDeleteResponse(KafkaError.None, [])),
        OffsetFetchRequest { Groups: [] } => Respond(new OffsetFetchResponse([])),
        DescribeGroupsRequest { Groups: [] } => Respond(new DescribeGroupsResponse([])),
        DeleteGroupsRequest { Groups: [] } => Respond(new DeleteGroupsResponse([])),
        TxnOffsetCommitRequest { Topics: [] } => Respond(new PartitionErrorsResponse([])),
        TxnOffsetCommitRequest commit => CoordinateAsync(call, commit, PartitionErrorsResponse.Read),
        DescribeTransactionsRequest describe => CoordinateAsync(call, describe, DescribeTransactionsResponse.Read),
        OffsetCommitRequest commit => CoordinateAsync(call, commit, OffsetCommitResponse.Read),
        OffsetDeleteRequest delete => CoordinateAsync(call, delete, OffsetDeleteResponse.Read),
        OffsetFetchRequest fetch => CoordinateAsync(call, fetch, OffsetFetchResponse.Read, OffsetFetchVersion),
        DescribeGroupsRequest describe => CoordinateAsync(call, describe, DescribeGroupsResponse.Read),
        ConsumerGroupDescribeRequest describe => CoordinateAsync(call, describe, ConsumerGroupDescribeResponse.Read),
        ShareGroupDescribeRequest describe => CoordinateAsync(call, describe, ShareGroupDescribeResponse.Read),
        DeleteGroupsRequest delete => CoordinateAsync(call, delete, DeleteGroupsResponse.Read),
        _ => requests.HandleAsync(call with { Fields = allowed }),
    };

    private static ValueTask<KafkaReply> Respond(IKafkaResponse response) => ValueTask.FromResult(new KafkaReply(response));

    /// <summary>
    /// Executes the authorized part of a group request. The request may be relayed as bytes to a coordinator that does not authorize it
    /// again, so this method encodes a new frame with only the allowed items. It also decodes a relayed response.
    /// </summary>
    private async ValueTask<KafkaReply> CoordinateAsync<T>(KafkaCall call, IKafkaRequest request, ReadItem<T> read, short minVersion = 0)
        where T : IKafkaResponse
    {
        RequestHeader header = call.Header with { Version = Math.Max(call.Header.Version, minVersion) };
        bool isFlexible = header.Range.IsFlexible(header.Version);
        ArrayBufferWriter<byte> frame = new();
        header.Write(frame);
        request.Write(new KafkaWriter(frame, header.Version, isFlexible));
        KafkaReply reply = await requests.HandleAsync(call with { Header = header, Fields = request, Frame = frame.WrittenMemory });
        if (reply.Answer is null or T)
        {
            return reply;
        }

        ArrayBufferWriter<byte> relayed = new();
        reply.Answer.Write(new KafkaWriter(relayed, header.Version, isFlexible));
        KafkaReader from = new(relayed.WrittenMemory, header.Version, isFlexible);
        T response = read(ref from);
        return from.IsBroken ? throw new InvalidDataException($"The coordinator's {header.Range.Key} response cannot be decoded.")
            : reply with { Answer = response };
    }

    /// <summary>
    /// Handles a Metadata request with automatic topic creation, when the client is not authorized to create all of the topics.
    /// </summary>
    private async ValueTask<KafkaReply> CreateAsync(KafkaCall call, MetadataRequest request, KafkaRights may)
    {
        ILookup<bool, TopicReference> creatable = request.Topics!.ToLookup(topic => topic.Name is { } name && may.CreateTopic(name));
        KafkaReply created = creatable[true].Any() ? await DescribeAsync(mayCreate: true) : default;
        KafkaReply reply = created.EndsConnection ? created : await DescribeAsync(mayCreate: false);
        if (reply.EndsConnection || reply.Answer is not MetadataResponse response)
        {
            return reply;
        }

        if (response.Topics.FirstOrDefault(static topic => topic.Error == KafkaError.UnknownTopicOrPartition) is { Name: { } missing })
        {
            audit.Rejected(call.Session, $"create topic {missing} (Metadata request)");
        }

        IEnumerable<MetadataTopic> others = response.Topics.Select(static topic =>
            topic.Error == KafkaError.UnknownTopicOrPartition ? topic with { Error = KafkaError.TopicAuthorizationFailed } : topic);
        return reply with { Answer = response with { Topics = [.. (created.Answer as MetadataResponse)?.Topics ?? [], .. others] } };

        ValueTask<KafkaReply> DescribeAsync(bool mayCreate) =>
            requests.HandleAsync(call with { Fields = request with { Topics = [.. creatable[mayCreate]], MayCreate = mayCreate } });
    }
}
