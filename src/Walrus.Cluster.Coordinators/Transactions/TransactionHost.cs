using Walrus.Cluster.Metadata;
using Walrus.Cluster.Queues;
using Walrus.Kafka;
using Walrus.Kafka.Coordination;
using Walrus.Kafka.Transactions;

namespace Walrus.Cluster.Coordinators;

/// <summary>Applies a request to a transaction coordinator's table.</summary>
internal delegate TransactionResult TransactionDecision(TransactionTable table, TimeSpan now, CoordinatorEffects effects);

/// <summary>This node's transaction coordinators: one for each partition of <see cref="TransactionTopic"/> that it leads.</summary>
internal sealed class TransactionHost(CoordinatorDependencies context, LeadershipCheck isLed, MarkerWriter writeMarkers)
    : CoordinatorHost<TransactionTable, TransactionCoordinator>(TransactionTopic.Name, context, isLed)
{
    /// <summary>The longest timeout that a producer may request. Set before the first coordinator starts.</summary>
    public TimeSpan TimeoutMax { get; set; } = ProducerLimits.TransactionTimeoutMax;

    /// <summary>The transactions that this node coordinates and that are open or whose markers are not all written yet.</summary>
    public TransactionState[] Unfinished =>
        [.. Serving.SelectMany(static coordinator => coordinator.Read(static (table, _) => table.Unfinished.ToArray()) ?? [])];

    /// <inheritdoc cref="TransactionTable.AwaitsOffsets"/>
    public bool? AwaitsOffsets(string id) => Find(id)?.Read((table, _) => Tuple.Create(table.AwaitsOffsets(id)))?.Item1;

    /// <summary>
    /// Runs a request on the local coordinator of a transactional ID. If the request must wait for transaction markers, it is retried once
    /// they are written, so clients need no backoff. With <paramref name="awaitsMarkers"/>, a successful request also waits for the markers
    /// that it has caused.
    /// </summary>
    public async Task<TransactionResult> RunAsync(string id, TransactionDecision decide, bool awaitsMarkers, CancellationToken stopWaiting)
    {
        for (long began = Time.GetTimestamp(); ;)
        {
            if (!IsServing(id) && await ConfirmAsync([id], stopWaiting) is var unavailable and not KafkaError.None)
            {
                return new TransactionResult(unavailable);
            }

            if (Find(id) is not { } coordinator)
            {
                return new TransactionResult(KafkaError.NotCoordinator);
            }

            TransactionResult result = (TransactionResult)await AskAsync(
                coordinator, (table, now, effects, _) => decide(table, now, effects), static error => new TransactionResult(error),
                stopWaiting);
            if (result.IsFinalError)
            {
                // This error is fatal to the producer. Return it only if this node is still the coordinator, so its state is not stale.
                return await ConfirmAsync([id], stopWaiting) == KafkaError.None && Find(id) == coordinator
                    ? result
                    : new TransactionResult(KafkaError.NotCoordinator);
            }

            if (result.Error != KafkaError.ConcurrentTransactions && !(awaitsMarkers && result.Error == KafkaError.None))
            {
                return result;
            }

            if (await WaitForMarkersAsync(coordinator.WhenEnded(id), began, stopWaiting) is var error and not KafkaError.None)
            {
                return new TransactionResult(error);
            }

            if (result.Error == KafkaError.None)
            {
                return result;
            }
        }
    }

    /// <inheritdoc/>
    protected override TransactionTable CreateTable() => new(() => Time.GetUtcNow().ToUnixTimeMilliseconds())
    {
        MayGrow = MayGrow,
        IsShortOfMemory = () => Budget.IsHalfFull(Bytes),
        TimeoutMax = TimeoutMax,
    };

    /// <inheritdoc/>
    protected override TransactionCoordinator CreateCoordinator(OwnedSegment segment, CoordinatorLog<TransactionTable> log) =>
        new(segment, log, writeMarkers, Time);

    private async Task<KafkaError> WaitForMarkersAsync(Task<bool> ended, long began, CancellationToken stopWaiting)
    {
        TimeSpan left = ClusterTimeouts.RouteWaitMax - Time.GetElapsedTime(began);
        await ended.WaitAsync(left > TimeSpan.Zero ? left : TimeSpan.Zero, Time, stopWaiting).Quietly();
        return !ended.IsCompleted ? KafkaError.ConcurrentTransactions : await ended ? KafkaError.None : KafkaError.NotCoordinator;
    }
}
