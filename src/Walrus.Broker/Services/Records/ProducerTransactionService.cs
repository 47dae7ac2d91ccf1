using Walrus.Broker.Faults;
using Walrus.Broker.Node.Clustering;
using Walrus.Broker.Security;
using Walrus.Kafka;
using Walrus.Kafka.Transactions;

namespace Walrus.Broker.Services;

/// <summary>Initializes transactional producers, and extends and ends their transactions. This node must be the coordinator.</summary>
internal sealed class ProducerTransactionService(IDataPlane data, ProduceService produce, InjectedErrors? injected)
{
    private delegate TransactionResult Decision(TransactionTable table, TransactionCall call);

    /// <summary>Assigns the producer ID and epoch of a transactional ID, which fences its earlier producers.</summary>
    public Task<TransactionResult> InitializeAsync(
        string id, InitProducerIdRequest request, Guid connection, CancellationToken stopWaiting)
    {
        TransactionState? aborted = null;
        Task<TransactionResult> initializing = RunAsync(id, connection, Initialize, awaitsMarkers: false, stopWaiting);
        return AuditScope.Current is { } scope ? AuditAsync(scope, initializing) : initializing;

        TransactionResult Initialize(TransactionTable table, TransactionCall call)
        {
            TransactionState? before = table.Find(id);
            TransactionResult result = table.Initialize(id, request.Timeout, request.Producer, call);
            aborted ??= before?.Phase == TransactionPhase.Ongoing && table.Find(id)?.Phase != TransactionPhase.Ongoing ? before : null;
            return result;
        }

        // Every front end aborts a transaction by fencing its producer.
        async Task<TransactionResult> AuditAsync(AuditScope audit, Task<TransactionResult> running)
        {
            TransactionResult result = await running;
            if (aborted is { Producer: var producer })
            {
                audit.Record(
                    $"aborted the open transaction of {id}, and fenced producer {producer.Id} with epoch {producer.Epoch}",
                    isConfirmed: result.Error is KafkaError.None or KafkaError.ConcurrentTransactions);
            }

            return result;
        }
    }

    /// <summary>Adds partitions or a consumer group to the producer's transaction.</summary>
    public Task<TransactionResult> AddAsync(
        string id, ProducerIdentity producer, IEnumerable<Participant> participants, Guid connection, CancellationToken stopWaiting) =>
        RunAsync(id, connection, (table, call) => table.Add(id, producer, [.. participants], call), awaitsMarkers: false, stopWaiting);

    /// <summary>Commits or aborts the producer's transaction.</summary>
    public Task<TransactionResult> EndAsync(EndTxnRequest request, Guid connection, CancellationToken stopWaiting) =>
        request.IsCommit && injected?.Take(ClientRequest.Commit, request.TransactionalId) is { } error
            ? Task.FromResult(new TransactionResult(error))
            : RunAsync(request.TransactionalId, connection, (table, call) => table.End(request, call), awaitsMarkers: true, stopWaiting);

    private async Task<TransactionResult> RunAsync(
        string id, Guid connection, Decision decide, bool awaitsMarkers, CancellationToken stopWaiting)
    {
        TransactionResult result = await AttemptAsync(unusedId: null);
        if (ReferenceEquals(result, TransactionResult.NeedsProducerId)
            && await produce.AllocateProducerIdAsync() is { Error: null, Value: var unused })
        {
            result = await AttemptAsync(unused.Value);
        }

        return result;

        Task<TransactionResult> AttemptAsync(long? unusedId) => data.Transactions.Coordinators.RunAsync(
            id,
            (table, now, effects) => decide(table, new TransactionCall(now, effects, connection, unusedId)),
            awaitsMarkers,
            stopWaiting);
    }
}
