using Walrus.Broker.Node.Coordinators;
using Walrus.Cluster;
using Walrus.Kafka.Coordination;
using Walrus.Kafka.Transactions;

namespace Walrus.Broker.Node.Transactions;

/// <summary>Writes the markers of a decided transaction, and retries until all are committed.</summary>
/// <exception cref="OperationCanceledException">The token was cancelled.</exception>
internal delegate Task MarkerWriter(TransactionState decided, CancellationToken cancellationToken);

/// <summary>
/// The transaction coordinator for one partition of the transaction topic. It writes a transaction's markers once the decision is
/// committed. A successor writes them again, which has no effect on participants that already have them.
/// </summary>
#pragma warning disable CA1001 // The CancellationTokenSource has no timer or link, so it needs no disposal.
internal sealed class TransactionCoordinator : Coordinator<TransactionTable>
#pragma warning restore CA1001
{
    private readonly MarkerWriter _writeMarkers;
    private readonly CancellationTokenSource _stop = new();

    /// <summary>The transaction marker writes in progress, by transactional ID. Guarded by the coordinator's lock.</summary>
    private readonly Dictionary<string, Task<bool>> _ending = new(StringComparer.Ordinal);

    /// <inheritdoc cref="Coordinator{TTable}(OwnedSegment, CoordinatorLog{TTable}, TimeProvider)"/>
    public TransactionCoordinator(OwnedSegment segment, CoordinatorLog<TransactionTable> log, MarkerWriter writeMarkers, TimeProvider time)
        : base(segment, log, time)
    {
        _writeMarkers = writeMarkers;
        Update((table, _, _) => Array.ForEach([.. table.Unfinished], state => OnAppended(state, Task.CompletedTask)));
    }

    /// <summary>
    /// Waits until all commit or abort markers that are pending for this transactional ID are written. Returns false if the coordinator
    /// stops first.
    /// </summary>
    public Task<bool> WhenEnded(string id) =>
        Read((_, _) => _ending.GetValueOrDefault(id) ?? Task.FromResult(true)) ?? Task.FromResult(false);

    /// <inheritdoc/>
    protected override void OnAppended(ICoordinatorRecord record, Task stored)
    {
        if (record is TransactionState { IsEnding: true } decided)
        {
            _ending[decided.Id] = EndAsync(decided, stored);
        }
    }

    /// <inheritdoc/>
    protected override void OnStopping(TransactionTable table, TimeSpan now) => _ = BackgroundWork.Start(_stop.CancelAsync);

    private async Task<bool> EndAsync(TransactionState decided, Task stored)
    {
        await Task.Yield(); // Leaves the caller's lock.
        await stored.Quietly();
        if (IsBroken)
        {
            return false; // The commit or abort decision may not have been stored, so no markers may be written.
        }

        try
        {
            await _writeMarkers(decided, _stop.Token);
        }
        catch (OperationCanceledException)
        {
            return false;
        }

        Update((table, now, _) =>
        {
            table.Complete(decided.Id, decided.Number, now);
            _ending.Remove(decided.Id);
        });
        return true;
    }
}
