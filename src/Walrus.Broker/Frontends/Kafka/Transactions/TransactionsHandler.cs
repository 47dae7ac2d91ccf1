using Walrus.Broker.Node.KafkaGroups;
using Walrus.Broker.Node.Transactions;
using Walrus.Broker.Results;
using Walrus.Cluster;
using Walrus.Kafka;
using Walrus.Kafka.Transactions;

namespace Walrus.Broker.Frontends.Kafka.Transactions;

/// <summary>Handles InitProducerId, AddPartitionsToTxn, AddOffsetsToTxn and EndTxn.</summary>
internal sealed class TransactionsHandler(KafkaContext context) : IKafkaHandler
{
    private delegate TransactionResult Decision(TransactionTable table, TransactionCall call);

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
        TransactionResult result = await RunAsync(id, call, (table, at) => table.Initialize(id, request.Timeout, request.Producer, at));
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
                Find(topic, partition) is null ? KafkaError.UnknownTopicOrPartition : KafkaError.OperationNotAttempted);
        }

        TransactionResult result = await RunAsync(request.TransactionalId, call, (table, at) =>
            table.Add(request.TransactionalId, request.Producer, [.. participants.OfType<Participant>()], at));
        return request.Respond((_, _) => result.Error);

        Participant?[] Resolve() =>
            [.. request.Topics.SelectMany(static topic => topic.Partitions, (topic, number) => Find(topic.Topic, number))];
    }

    private Participant? Find(string topic, int partition) =>
        context.FindLocally(new TopicReference(Guid.Empty, topic)) is { IsInternal: false } known
            && (uint)partition < known.Partitions.Length
            ? new Participant(known.Id, partition)
            : null;

    private async Task<KafkaError> AddOffsetsAsync(AddOffsetsToTxnRequest request, KafkaCall call) =>
        !await context.EnsureCoordinatorsAsync(GroupTopic.Name) ? KafkaError.CoordinatorNotAvailable
        : (await RunAsync(request.TransactionalId, call, (table, at) =>
            table.Add(request.TransactionalId, request.Producer, [Participant.OfGroup(request.Group)], at))).Error;

    private async Task<EndTxnResponse> EndAsync(EndTxnRequest request, KafkaCall call)
    {
        TransactionResult result = request.IsCommit && context.Services.TakeInjectedCommitError(request.TransactionalId) is { } injected
            ? new TransactionResult(injected)
            : await RunAsync(request.TransactionalId, call, (table, at) => table.End(request, at));
        return new EndTxnResponse(result.Error, result.Producer);
    }

    private async Task<TransactionResult> RunAsync(string id, KafkaCall call, Decision decide)
    {
        TransactionHost host = context.Data.Transactions.Coordinators;
        TransactionResult result = await AttemptAsync(unusedId: null);
        if (ReferenceEquals(result, TransactionResult.NeedsProducerId)
            && await context.Services.Produce.AllocateProducerIdAsync() is { Error: null, Value: var unused })
        {
            result = await AttemptAsync(unused.Value);
        }

        // Request versions from before KIP-588 do not support PRODUCER_FENCED and get INVALID_PRODUCER_EPOCH instead.
        bool knowsFenced = call.Header.Version >= (call.Fields is InitProducerIdRequest ? 4 : 2);
        return result.Error == KafkaError.ProducerFenced && !knowsFenced ? new TransactionResult(KafkaError.InvalidProducerEpoch) : result;

        Task<TransactionResult> AttemptAsync(long? unusedId) => host.RunAsync(
            id,
            (table, now, effects) => decide(table, new TransactionCall(now, effects, call.Client.Connection, unusedId)),
            awaitsMarkers: call.Fields is EndTxnRequest,
            call.StopWaiting);
    }
}
