using Walrus.Broker.Results;
using Walrus.Broker.Services;
using Walrus.Cluster.Coordinators;
using Walrus.Kafka;
using Walrus.Kafka.Transactions;

namespace Walrus.Broker.Frontends.Kafka.Transactions;

/// <summary>Handles InitProducerId, AddPartitionsToTxn, AddOffsetsToTxn and EndTxn.</summary>
internal sealed class TransactionsHandler(KafkaContext context) : IKafkaHandler
{
    private ProducerTransactionService Transactions => context.Services.Transactions;

    /// <inheritdoc/>
    public IEnumerable<ApiKey> Keys => [ApiKey.InitProducerId, ApiKey.AddPartitionsToTxn, ApiKey.AddOffsetsToTxn, ApiKey.EndTxn];

    /// <inheritdoc/>
    public async ValueTask<KafkaReply> HandleAsync(KafkaCall call) => call.Fields switch
    {
        InitProducerIdRequest { TransactionalId: null } => await InitializeIdempotentAsync(),
        InitProducerIdRequest { TransactionalId: "" } => new(new InitProducerIdResponse(KafkaError.InvalidRequest)),
        InitProducerIdRequest { TransactionalId: { } id } init => new(await InitializeAsync(id, init, call)),
        AddPartitionsToTxnRequest add => new(await AddPartitionsAsync(add, call)),
        AddOffsetsToTxnRequest add => new(new AddOffsetsToTxnResponse(await AddOffsetsAsync(add, call))),
        EndTxnRequest end => new(await EndAsync(end, call)),
        _ => throw new InvalidOperationException($"{call.Fields} is not a transaction request."),
    };

    private async Task<KafkaReply> InitializeIdempotentAsync()
    {
        Result<ProducerId> id = await context.Services.Produce.AllocateProducerIdAsync();
        if (id.Error is null)
        {
            return new KafkaReply(new InitProducerIdResponse(KafkaError.None, id.Value.Value, 0));
        }

        // Return COORDINATOR_LOAD_IN_PROGRESS. After COORDINATOR_NOT_AVAILABLE, the Java client would look up a transaction coordinator,
        // which a non-transactional producer does not have. Also close the connection, so that the client retries on another node, which
        // may be able to reach the majority.
        return new KafkaReply(new InitProducerIdResponse(KafkaError.CoordinatorLoading)) { EndsConnection = true };
    }

    private async Task<InitProducerIdResponse> InitializeAsync(string id, InitProducerIdRequest request, KafkaCall call)
    {
        TransactionResult result =
            ForVersion(call, await Transactions.InitializeAsync(id, request, call.Client.Connection, call.StopWaiting));
        return new InitProducerIdResponse(result.Error, result.Producer.Id, result.Producer.Epoch);
    }

    private async Task<PartitionErrorsResponse> AddPartitionsAsync(AddPartitionsToTxnRequest request, KafkaCall call)
    {
        if (!Resolve().All(static found => found is not null) && !await context.Topics.TryCatchUpAsync())
        {
            return request.Respond(static (_, _) => KafkaError.CoordinatorNotAvailable);
        }

        Participant?[] participants = Resolve();
        if (participants.Contains(null))
        {
            return request.Respond((topic, partition) =>
                Find(topic, partition) is not null ? KafkaError.OperationNotAttempted
                : context.FindLocally(new TopicReference(Guid.Empty, topic)) is { IsMirror: true } ? KafkaError.PolicyViolation
                : KafkaError.UnknownTopicOrPartition);
        }

        KafkaError error = await AddAsync(request.TransactionalId, request.Producer, participants.OfType<Participant>(), call);
        return request.Respond((_, _) => error);

        Participant?[] Resolve() =>
            [.. request.Topics.SelectMany(static topic => topic.Partitions, (topic, number) => Find(topic.Topic, number))];
    }

    /// <summary>A mirror topic cannot join a transaction, because even an abort marker would take an offset.</summary>
    private Participant? Find(string topic, int partition) =>
        context.FindLocally(new TopicReference(Guid.Empty, topic)) is { IsInternal: false, IsMirror: false } known
            && (uint)partition < known.Partitions.Length
            ? new Participant(known.Id, partition)
            : null;

    private async Task<KafkaError> AddOffsetsAsync(AddOffsetsToTxnRequest request, KafkaCall call) =>
        !await context.EnsureCoordinatorsAsync(GroupTopic.Name) ? KafkaError.CoordinatorNotAvailable
        : await AddAsync(request.TransactionalId, request.Producer, [Participant.OfGroup(request.Group)], call);

    private async Task<EndTxnResponse> EndAsync(EndTxnRequest request, KafkaCall call)
    {
        TransactionResult result = ForVersion(call, await Transactions.EndAsync(request, call.Client.Connection, call.StopWaiting));
        return new EndTxnResponse(result.Error, result.Producer);
    }

    private async Task<KafkaError> AddAsync(string id, ProducerIdentity producer, IEnumerable<Participant> participants, KafkaCall call) =>
        ForVersion(call, await Transactions.AddAsync(id, producer, participants, call.Client.Connection, call.StopWaiting)).Error;

    /// <summary>Request versions from before KIP-588 do not support PRODUCER_FENCED and get INVALID_PRODUCER_EPOCH instead.</summary>
    private static TransactionResult ForVersion(KafkaCall call, TransactionResult result)
    {
        bool knowsFenced = call.Header.Version >= (call.Fields is InitProducerIdRequest ? 4 : 2);
        return result.Error == KafkaError.ProducerFenced && !knowsFenced ? new TransactionResult(KafkaError.InvalidProducerEpoch) : result;
    }
}
